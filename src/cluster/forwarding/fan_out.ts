/** Keyless commands that all shards run, with one reply for the client. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { Random } from "../../base/interfaces.ts";
import { isError, ReplyError } from "../../base/resp/replies.ts";
import type { ClusterMap } from "./cluster_map.ts";
import type { Subrequests } from "./subrequests.ts";
import { errorReply, join, numberOf } from "./joined_replies.ts";
import { type FanOutPlan, UNSERVED } from "./plan.ts";
import { listKeys, runInAll, scanSlots } from "./slot_scan.ts";

/** The cluster's catalog, for the commands that change functions and scripts. */
export interface CodeCatalog {
  readonly isOn: boolean;
  /** Whether the catalog takes a command's change from one shard to all nodes. */
  spreads(command: readonly Uint8Array[]): boolean;
}

/**
 * Resolves to the joined reply. Rejects with `OutcomeUnknown` if nobody knows what has become of a
 * command that may have changed something.
 * @param command its arguments, beginning with the name
 */
export async function fanOut(
  plan: FanOutPlan,
  command: readonly Uint8Array[],
  map: ClusterMap,
  subrequests: Pick<Subrequests, "run">,
  random: Random,
  catalog?: CodeCatalog,
): Promise<Uint8Array> {
  if (map.shardCount === 0) return errorReply(UNSERVED);
  try {
    if (plan.kind === "scan") {
      const { isBlessed } = plan;
      return await scanSlots(
        command.slice(isBlessed ? 2 : 1),
        map,
        subrequests,
        isBlessed,
      );
    }
    if (plan.kind === "random") {
      return await randomKey(command, map, subrequests, random);
    }
    if (plan.changesCode && catalog?.isOn) {
      return await changeCode(command, plan.at, map, subrequests, catalog);
    }
    if (plan.joining === "elements") {
      return await listKeys(command, map, subrequests);
    }
    if (plan.at === "nodes") tellReplicas(map, subrequests, command);
    return join(await runInAll(map, subrequests, command), plan.joining);
  } catch (error) {
    if (!(error instanceof ReplyError)) throw error;
    return errorReply(
      `ERR Cannot merge the replies of the shards: ${error.message}`,
    );
  }
}

/** They are not waited for: one may be down. */
function tellReplicas(
  map: ClusterMap,
  subrequests: Pick<Subrequests, "run">,
  command: readonly Uint8Array[],
): void {
  for (const node of map.replicas()) {
    subrequests.run(node, command).catch(() => {});
  }
}

/** The nearest shard checks and runs the command, and the catalog takes it to the others. */
async function changeCode(
  command: readonly Uint8Array[],
  at: "shards" | "nodes",
  map: ClusterMap,
  subrequests: Pick<Subrequests, "run">,
  catalog: CodeCatalog,
): Promise<Uint8Array> {
  const [first, ...others] = map.shards()
    .toSorted((a, b) => a.distance - b.distance);
  const isSpread = catalog.spreads(command);
  const reply = await subrequests.run(first.slot, command);
  if (isError(reply) || isSpread && catalog.spreads(command)) return reply;
  if (at === "nodes") tellReplicas(map, subrequests, command);
  // The catalog may have brought the other shards all or a part of the change.
  const again = at === "nodes" ? command : replacing(command);
  const replies = await Promise.all(
    others.map(({ slot }) => subrequests.run(slot, again)),
  );
  return replies.find((one) =>
    isError(one) && !fromBytes(one).startsWith("-ERR Library not found")
  ) ?? reply;
}

/** The form of a `FUNCTION` command that does not mind libraries that exist. */
function replacing(command: readonly Uint8Array[]): readonly Uint8Array[] {
  const [container, name, payload, policy] = command;
  const replace = toBytes("REPLACE");
  if (/^load$/i.test(fromBytes(name))) {
    return [container, name, replace, command.at(-1)!];
  }
  const isAppending = /^restore$/i.test(fromBytes(name)) &&
    (policy === undefined || /^append$/i.test(fromBytes(policy)));
  return isAppending ? [container, name, payload, replace] : command;
}

/** A key of any shard, each shard as likely as it has keys. */
async function randomKey(
  command: readonly Uint8Array[],
  map: ClusterMap,
  subrequests: Pick<Subrequests, "run">,
  random: Random,
): Promise<Uint8Array> {
  const shards = map.shards();
  const sizes = await runInAll(map, subrequests, [toBytes("DBSIZE")]);
  const error = sizes.find(isError);
  if (error !== undefined) return error;
  const counts = sizes.map(numberOf);
  let left = random.fraction() * counts.reduce((sum, count) => sum + count, 0);
  const chosen = counts.findIndex((count) => (left -= count) < 0);
  return await subrequests.run(shards[Math.max(0, chosen)].slot, command);
}
