/** Commands that give slots to nodes. */

import type { ClusterRequest } from "../topology/changes.ts";
import type { SlotRange } from "../../base/slot_ranges.ts";
import type { Call } from "../../framework/call.ts";
import { wrongArity } from "../../framework/errors.ts";
import {
  block,
  integer,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import {
  changeHandler,
  inCluster,
  INVALID_SLOT,
  reversedRange,
  slotAt,
} from "./_in_cluster.ts";
import type { ChangeSpec } from "../node/queued_requests.ts";

/** `CLUSTER ADDSLOTS` */
export const clusterAddslots: ChangeSpec = {
  name: "addslots",
  summary: "Makes this node the owner of unassigned slots.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(N) for N slots",
  arity: -3,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [integer("slot", MULTIPLE)],
  clusterRequest: (call) => readSlots(call, "add slots"),
  traits: { scope: "cluster" },
  handler: changeHandler,
};

/** `CLUSTER ADDSLOTSRANGE` */
export const clusterAddslotsrange: ChangeSpec = {
  name: "addslotsrange",
  summary: "Makes this node the owner of unassigned slot ranges.",
  since: "7.0.0",
  group: "cluster",
  complexity: "O(N) for N slots",
  arity: -4,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [
    block("range", [integer("start-slot"), integer("end-slot")], MULTIPLE),
  ],
  clusterRequest: (call) => readRanges(call, "add slots"),
  traits: { scope: "cluster" },
  handler: changeHandler,
};

/** `CLUSTER DELSLOTS` */
export const clusterDelslots: ChangeSpec = {
  ...clusterAddslots,
  name: "delslots",
  summary: "Leaves slots without an owner.",
  clusterRequest: (call) => readSlots(call, "delete slots"),
};

/** `CLUSTER DELSLOTSRANGE` */
export const clusterDelslotsrange: ChangeSpec = {
  ...clusterAddslotsrange,
  name: "delslotsrange",
  summary: "Leaves slot ranges without an owner.",
  clusterRequest: (call) => readRanges(call, "delete slots"),
};

/** `CLUSTER FLUSHSLOTS` */
export const clusterFlushslots: ChangeSpec = {
  name: "flushslots",
  summary: "Gives up all slots of this node, which must have no keys.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "stale", "no_async_loading"],
  clusterRequest: () => ({ kind: "flush slots" }),
  handler: changeHandler,
};

/** `CLUSTER SETSLOT` */
export const clusterSetslot: ChangeSpec = {
  name: "setslot",
  summary: "Changes a slot's owner, or its state in a key-by-key migration.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: -4,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [
    integer("slot"),
    oneOf("subcommand", [
      string("importing", { displayText: "node-id", token: "IMPORTING" }),
      string("migrating", { displayText: "node-id", token: "MIGRATING" }),
      string("node", { displayText: "node-id", token: "NODE" }),
      token("stable", "STABLE"),
    ]),
    integer("timeout", { token: "TIMEOUT", since: "8.0.0", optional: true }),
  ],
  clusterRequest: readSetslot,
  // Valkey replicates the command; it is about Valkey's cluster, and changes no keys.
  traits: { scope: "cluster" },
  handler: (call) => call.isReplay ? call.reply.ok() : setslotHandler(call),
};

const setslotHandler = inCluster((call, { view }) => {
  // A replica reports its role before any mistake in the arguments.
  if (!view.isMaster && typeof readSetslot(call) === "string") {
    call.reply.error("ERR Please use SETSLOT only with masters.");
  } else changeHandler(call);
});

function readSlots(
  call: Call,
  kind: "add slots" | "delete slots",
): ClusterRequest | string {
  const ranges: SlotRange[] = [];
  for (let i = 2; i < call.argc; i++) {
    const slot = slotAt(call, i);
    if (slot === undefined) return INVALID_SLOT;
    ranges.push({ first: slot, last: slot });
  }
  return { kind, ranges };
}

/** As in Redis, a pair that cannot be read is told of behind what is wrong with those before it. */
function readRanges(
  call: Call,
  kind: "add slots" | "delete slots",
): ClusterRequest | string {
  if (call.argc % 2 === 1) return wrongArity(call.entry.fullName);
  const ranges: SlotRange[] = [];
  for (let i = 2; i < call.argc; i += 2) {
    const first = slotAt(call, i);
    const last = slotAt(call, i + 1);
    if (first === undefined || last === undefined) {
      return { kind, ranges, problem: INVALID_SLOT };
    }
    if (first > last) {
      return { kind, ranges, problem: reversedRange({ first, last }) };
    }
    ranges.push({ first, last });
  }
  return { kind, ranges };
}

function readSetslot(call: Call): ClusterRequest | string {
  const slot = slotAt(call, 2);
  if (slot === undefined) return INVALID_SLOT;
  const word = call.argWord(3);
  let { argc } = call;
  // Valkey waits so long for its replicas; here they read the change from the store.
  if (argc >= 6 && call.argIs(argc - 2, "timeout")) {
    const timeoutMs = call.argInteger(argc - 1);
    if (timeoutMs === undefined) {
      return "ERR timeout is not an integer or out of range";
    }
    if (timeoutMs < 0n) return "ERR timeout is negative";
    argc -= 2;
  }
  if (word === "stable" && argc === 4) return { kind: "close slot", slot };
  if (argc === 5) {
    const node = call.argPrinted(4);
    if (word === "migrating" || word === "importing") {
      return { kind: "open slot", side: word, slot, node };
    }
    if (word === "node") return { kind: "assign slot", slot, node };
  }
  return "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP";
}
