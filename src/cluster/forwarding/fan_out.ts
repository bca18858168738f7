/** Keyless commands that all shards run, with one reply for the client. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { Random } from "../../base/interfaces.ts";
import { isError, ReplyError } from "../../base/resp/replies.ts";
import type { Shards } from "./subrequests.ts";
import { errorReply, join, numberOf } from "./joined_replies.ts";
import type { FanOutPlan } from "./plan.ts";
import { UNSERVED } from "./unavailable.ts";
import { listKeys, runInAll, scanSlots, type Words } from "./slot_scan.ts";

/** The cluster's catalog, for the commands that change functions and scripts. */
export interface CodeCatalog {
  readonly isOn: boolean;
  /** Whether the catalog takes a command's change from one shard to all nodes. */
  spreads(command: Words): boolean;
}

/**
 * Resolves to the joined reply. Rejects with `OutcomeUnknown` if nobody knows what has become of a
 * command that may have changed something.
 * @param command its arguments, beginning with the name
 */
export async function fanOut(
  plan: FanOutPlan,
  command: Words,
  shards: Shards,
  random: Random,
  catalog?: CodeCatalog,
): Promise<Uint8Array> {
  if (shards.map.shardCount === 0) return errorReply(UNSERVED);
  try {
    if (plan.kind === "scan") {
      const words = command.slice(plan.isBlessed ? 2 : 1);
      return await scanSlots(words, shards, plan.isBlessed);
    }
    if (plan.kind === "random") return await randomKey(command, shards, random);
    if (plan.changesCode && catalog?.isOn) {
      return await changeCode(command, plan.at, shards, catalog);
    }
    if (plan.joining === "elements") return await listKeys(command, shards);
    if (plan.at === "nodes") tellReplicas(shards, command);
    return join(await runInAll(shards, command), plan.joining);
  } catch (error) {
    if (!(error instanceof ReplyError)) throw error;
    const problem = "ERR Cannot merge the replies of the shards";
    return errorReply(`${problem}: ${error.message}`);
  }
}

/** They are not waited for: one may be down. */
function tellReplicas({ map, run }: Shards, command: Words): void {
  const leaders = new Set(map.places.map(({ slot }) => map.leaderOf(slot)));
  for (const node of map.nodes.difference(leaders)) {
    run(node, command).catch(() => {});
  }
}

/** The nearest shard checks and runs the command, and the catalog takes it to the others. */
async function changeCode(
  command: Words,
  at: "shards" | "nodes",
  shards: Shards,
  catalog: CodeCatalog,
): Promise<Uint8Array> {
  const [first, ...others] = shards.map.places
    .toSorted((a, b) => a.distance - b.distance);
  const isSpread = catalog.spreads(command);
  const reply = await shards.run(first.slot, command);
  if (isError(reply) || isSpread && catalog.spreads(command)) return reply;
  if (at === "nodes") tellReplicas(shards, command);
  // The catalog may have brought the other shards all or a part of the change.
  const again = at === "nodes" ? command : replacing(command);
  const replies = await Promise.all(
    others.map(({ slot }) => shards.run(slot, again)),
  );
  return replies.find((one) =>
    isError(one) && !fromBytes(one).startsWith("-ERR Library not found")
  ) ?? reply;
}

/** The form of a `FUNCTION` command that does not mind libraries that exist. */
function replacing(command: Words): Words {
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
  command: Words,
  shards: Shards,
  random: Random,
): Promise<Uint8Array> {
  const sizes = await runInAll(shards, [toBytes("DBSIZE")]);
  const error = sizes.find(isError);
  if (error !== undefined) return error;
  const counts = sizes.map(numberOf);
  let left = random.fraction() * counts.reduce((sum, count) => sum + count, 0);
  const chosen = counts.findIndex((count) => (left -= count) < 0);
  return await shards.run(shards.map.places[Math.max(0, chosen)].slot, command);
}
