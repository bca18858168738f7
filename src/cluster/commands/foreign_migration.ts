/**
 * Commands that Redis 8 and Valkey 9 send to replicas and write to logs during an atomic
 * slot migration. The keys arrive and leave by ordinary commands in the same stream, except
 * that Redis drops those of whole slots by TRIMSLOTS. AiKv's own nodes migrate slots by
 * another protocol (docs/operating/slot-migration.md).
 */

import { ClientError, withClientErrors } from "../../base/client_error.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import { NOT_AN_INTEGER } from "../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  MULTIPLE,
} from "../../framework/spec.ts";
import { distinctSlots, inCluster, slotPairs } from "./_in_cluster.ts";
import { removeSlotKeys } from "./_slot_removal.ts";

/** `CLUSTER SYNCSLOTS` */
export const clusterSyncslots: CommandSpec = {
  name: "syncslots",
  summary:
    "Accepts the slot migration markers in a Redis or Valkey replication stream.",
  since: "8.4.0",
  group: "cluster",
  complexity: "O(1)",
  arity: -3,
  flags: ["admin", "stale", "no_async_loading"],
  tips: ["nondeterministic_output"],
  docFlags: ["syscmd"],
  handler(call) {
    // The state of a migration matters only to a replica that may take over in that cluster.
    if (call.isReplay) call.reply.ok();
    else refuseSyncslots(call);
  },
};

const refuseSyncslots = inCluster(({ reply }) =>
  reply.error(
    "ERR CLUSTER SYNCSLOTS subcommands are only allowed for internal clients",
  )
);

/** `TRIMSLOTS` */
export const trimslots: CommandSpec = {
  name: "trimslots",
  summary:
    "Drops the keys of slot ranges, as a Redis master requests after a migration.",
  since: "8.4.0",
  group: "server",
  complexity: "O(N) for N keys",
  arity: -5,
  flags: ["write"],
  acl: ["keyspace", "dangerous"],
  arguments: [
    block("ranges", [
      integer("numranges"),
      block("slots", [integer("startslot"), integer("endslot")], MULTIPLE),
    ], { token: "RANGES" }),
  ],
  traits: { scope: "node", removes: "foreign keys" },
  handler: withClientErrors((call: Call) => {
    if (!call.isReplay) return trimForClient(call);
    removeSlotKeys(call, readSlots(call));
    call.reply.ok();
  }),
};

/** A node removes the keys of other nodes' slots by itself, unless it is importing them. */
const trimForClient = inCluster((call, { view }) => {
  const slots = [...readSlots(call)];
  const served = slots.find((slot) => view.ownerOf(slot) === view.myShard);
  if (served === undefined) call.reply.ok();
  else call.reply.error(`ERR the slot ${served} is served by this node`);
});

/** The slots of `RANGES count first last …`. Throws `ClientError`. */
function readSlots(call: Call): ReadonlySet<number> {
  if (!call.argIs(1, "ranges")) {
    throw new ClientError("ERR missing ranges argument");
  }
  const count = call.argInteger(2);
  if (count === undefined) throw new ClientError(NOT_AN_INTEGER);
  if (count > SLOT_COUNT || 3 + 2 * Number(count) !== call.argc) {
    throw new ClientError("ERR invalid number of ranges");
  }
  return distinctSlots(slotPairs(call, 3));
}
