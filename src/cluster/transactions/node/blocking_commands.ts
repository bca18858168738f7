/** A blocking command over several shards, as a series of transactions (../waiters.ts). */

import type { Client } from "../../../framework/client.ts";
import type { DetachedExecutor } from "../../../scripting/node/detached_executor.ts";
import type { Server } from "../../../server/server.ts";
import { BLOCKED, HAS_WAITER, Refusal, TOO_SLOW } from "../errors.ts";
import { MAY_BLOCK, type Statement } from "../statement.ts";
import type { Context, Outcome } from "../statements/context.ts";
import { execute, probe } from "../statements/execute.ts";
import { narrowed } from "../statements/pops.ts";
import type { Waiter } from "../waiters.ts";
import type { Unit } from "./batches.ts";

const UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

/** Clients whose last blocking command did not have to wait. Their next one skips the probe. */
const busyWorkers = new WeakSet<Client>();

/** Commits one transaction. */
export type Runner = (
  body: (one: Context) => Promise<Outcome>,
) => Promise<Outcome>;

/** Resolves to the reply of a unit's one command. Rejects as `run` does. */
export async function serveBlocking(
  { access, clock, whenSettled }: Server,
  detached: DetachedExecutor,
  { client, queue, untilMs }: Unit,
  waiter: Waiter,
  run: Runner,
): Promise<string> {
  let statement = queue[0] as Statement;
  statement = { ...statement, flags: statement.flags | MAY_BLOCK };
  const entry = detached.entryOf(statement.name)!;
  const startMs = clock.monotonicMs();
  let checkedVersion = access.version;
  let mayBeIdle = !busyWorkers.has(client);
  const attempt = async (context: Context): Promise<Outcome> => {
    // Its user may have lost a permission while it was blocked.
    if (access.version !== checkedVersion) {
      await new Promise<void>(whenSettled);
      checkedVersion = access.version;
      const refusal = !client.isClosed && detached.inFrame(() => {
        detached.load(statement.args);
        return access.refusal(client, entry);
      });
      if (refusal) throw new Refusal(refusal);
    }
    const { hasTurn } = waiter;
    const idle = mayBeIdle && !hasTurn && await probe(context, statement);
    if (idle) return idle;
    mayBeIdle = false;
    const own = hasTurn
      ? await narrowed(context, statement, waiter)
      : statement;
    const [{ reply, wait }] = await execute(context, [own]);
    if (wait === undefined || own === statement) return { reply, wait };
    // The turn has come to nothing, and the other keys have not been looked at.
    waiter.end("woken");
    return { reply, wait: { ...wait, statement } };
  };
  busyWorkers.add(client);
  for (;;) {
    let outcome: Outcome;
    try {
      outcome = await run(attempt);
    } catch (error) {
      // A wait for locks may last as long as the wait for elements.
      const isSlow = error instanceof Refusal &&
        [BLOCKED, HAS_WAITER, TOO_SLOW].includes(error.message);
      if (!isSlow) throw error;
      const timeoutMs = entry.traits.timeoutMs?.(statement.args) ?? 0;
      const end = await waiter.wait(untilMs ?? startMs + timeoutMs, 0);
      if (end === "woken") continue;
      throw end === "error" ? new Refusal(UNBLOCKED) : error;
    }
    const { reply, wait } = outcome;
    if (wait === undefined) {
      await waiter.endTurn(entry.traits.spanning.endsWith("move"));
      return reply;
    }
    busyWorkers.delete(client);
    ({ statement } = wait);
    untilMs ??= wait.timeoutMs === 0 ? Infinity : startMs + wait.timeoutMs;
    const againAtMs = clock.monotonicMs() + (wait.againMs ?? Infinity);
    const end = await waiter.wait(untilMs, againAtMs);
    if (end === "timeout") return reply;
    if (end === "error") throw new Refusal(UNBLOCKED);
    mayBeIdle = false;
  }
}
