/** Commands about keys and their slots. */

import { SLOT_COUNT } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import { SYNTAX } from "../../framework/errors.ts";
import { inCluster, INVALID_SLOT, needSlot, slotAt } from "./_in_cluster.ts";
import { removeSlotKeys } from "./_slot_removal.ts";
import {
  allDatabases,
  databasesAt,
  withOwnDatabase,
} from "../../framework/database_positions.ts";
import type { ClusterNode } from "../node/cluster_node.ts";

/** `CLUSTER KEYSLOT` */
export const clusterKeyslot: CommandSpec = {
  name: "keyslot",
  summary: "Computes which slot a key name belongs to.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N bytes of name",
  arity: 3,
  flags: ["stale"],
  arguments: [string("key")],
  handler: inCluster((call) => {
    call.reply.integer(call.x.keySlot(call.argPtr(2), call.argLength(2)));
  }),
};

/** `CLUSTER COUNTKEYSINSLOT` */
export const clusterCountkeysinslot: CommandSpec = {
  name: "countkeysinslot",
  summary: "Counts this node's keys in a slot.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 3,
  flags: ["stale"],
  arguments: [integer("slot")],
  handler: inCluster(countkeysinslotHandler),
};

/** `CLUSTER GETKEYSINSLOT` */
export const clusterGetkeysinslot: CommandSpec = {
  name: "getkeysinslot",
  summary: "Lists this node's keys in a slot, up to a count.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N keys listed",
  arity: 4,
  flags: ["stale"],
  tips: ["nondeterministic_output"],
  arguments: [integer("slot"), integer("count")],
  traits: { databases: withOwnDatabase(databasesAt()) },
  handler: inCluster(getkeysinslotHandler),
};

/** `CLUSTER FLUSHSLOT` */
export const clusterFlushslot: CommandSpec = {
  name: "flushslot",
  summary: "Deletes every key of a slot.",
  since: "9.0.0",
  group: "cluster",
  complexity: "O(N) for N keys in the slot",
  arity: -3,
  flags: ["write", "admin", "no_async_loading"],
  acl: ["keyspace"],
  arguments: [
    integer("slot"),
    oneOf("flush-type", [token("async", "ASYNC"), token("sync", "SYNC")], {
      optional: true,
    }),
  ],
  traits: { databases: allDatabases, removes: "all keys" },
  handler: (call) =>
    call.isReplay ? replayFlushslot(call) : inCluster(flushslotHandler)(call),
};

/** Valkey propagates the command itself. */
function replayFlushslot(call: Call): void {
  const slot = slotAt(call, 2);
  if (slot === undefined) return call.reply.error(INVALID_SLOT);
  removeSlotKeys(call, new Set([slot]));
  call.reply.ok();
}

/** Keys of a slot that another node has are none of this one's, though some may be on their way. */
function flushslotHandler(call: Call, { keys, view }: ClusterNode): void {
  const slot = needSlot(call, 2);
  let isLazy: boolean = call.services.config.values.lazyfreeLazyUserFlush;
  if (call.argc > 3) {
    isLazy = call.argIs(3, "async");
    if (call.argc > 4 || !isLazy && !call.argIs(3, "sync")) {
      return call.reply.error(SYNTAX);
    }
  }
  // The keys are deleted one by one, for logs and replicas, too.
  call.suppressEffect();
  if (view.ownerOf(slot) === view.myShard) {
    keys.removal(slot).step(() => false, isLazy);
  }
  call.reply.ok();
}

function countkeysinslotHandler(call: Call, { keys }: ClusterNode): void {
  const slot = call.needInteger(2);
  if (slot === undefined) return;
  if (slot < 0n || slot >= SLOT_COUNT) call.reply.error("ERR Invalid slot");
  else call.reply.integer(keys.count(call.db, Number(slot)));
}

function getkeysinslotHandler(call: Call, { keys }: ClusterNode): void {
  const slot = call.needInteger(2);
  if (slot === undefined) return;
  const limit = call.needInteger(3);
  if (limit === undefined) return;
  if (slot < 0n || slot >= SLOT_COUNT || limit < 0n) {
    return call.reply.error("ERR Invalid slot or number of keys");
  }
  const isVisible = call.client.user.visibleKeys(call.db);
  const names = isVisible === undefined
    ? keys.names(call.db, Number(slot), Number(limit))
    : keys.names(call.db, Number(slot), keys.count(call.db, Number(slot)))
      .filter(isVisible).slice(0, Number(limit));
  call.reply.texts(names);
}
