/**
 * Slots that move in one step, as Redis 8.4 has it (`CLUSTER MIGRATION`, said to the node
 * that gets them) and as Valkey 9 has it (`CLUSTER MIGRATESLOTS`, said to the one that
 * gives them away).
 */

import { ClientError } from "../../base/client_error.ts";
import { rangesOf, type SlotRange, slotsOf } from "../../base/slot_ranges.ts";
import type { ShardView } from "../topology/view.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import {
  distinctSlots,
  inCluster,
  needSlot,
  slotPairs,
} from "./_in_cluster.ts";
import { allDatabases } from "../../framework/database_positions.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import {
  hasEnded,
  type MoveState,
  type MoveTask,
} from "../slot_migration/node/move_tasks.ts";

/** `CLUSTER MIGRATION` */
export const clusterMigration: CommandSpec = {
  name: "migration",
  summary: "Imports slots atomically, or reports or cancels such migrations.",
  since: "8.4.0",
  group: "cluster",
  complexity: "O(N) for N slots or migrations",
  arity: -4,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [
    oneOf("subcommand", [
      block("import", [integer("start-slot"), integer("end-slot")], {
        token: "IMPORT",
        ...MULTIPLE,
      }),
      oneOf("cancel", [
        string("task-id", { token: "ID" }),
        token("all", "ALL"),
      ], { token: "CANCEL" }),
      oneOf("status", [
        string("task-id", { token: "ID", optional: true }),
        token("all", "ALL", { optional: true }),
      ], { token: "STATUS" }),
    ]),
  ],
  handler: inCluster(migrationHandler),
};

/** `CLUSTER MIGRATESLOTS` */
export const clusterMigrateslots: CommandSpec = {
  name: "migrateslots",
  summary: "Begins an atomic migration of this node's slots to other nodes.",
  since: "9.0.0",
  group: "cluster",
  complexity: "O(N) for N slots; keys move in the background",
  arity: -4,
  flags: ["admin", "stale", "no_async_loading"],
  arguments: [
    block("migration-group", [
      token("slotsrange-token", "SLOTSRANGE"),
      block("range", [integer("start-slot"), integer("end-slot")], MULTIPLE),
      token("node-token", "NODE"),
      string("node-id"),
    ], MULTIPLE),
  ],
  traits: { scope: "cluster", databases: allDatabases },
  handler: inCluster(migrateslotsHandler),
};

/** `CLUSTER GETSLOTMIGRATIONS` */
export const clusterGetslotmigrations: CommandSpec = {
  name: "getslotmigrations",
  summary: "Lists running and recent slot migrations.",
  since: "9.0.0",
  group: "cluster",
  complexity: "O(N) for N migrations",
  arity: 2,
  flags: ["admin", "stale", "no_async_loading"],
  handler: inCluster(getslotmigrationsHandler),
};

/** `CLUSTER CANCELSLOTMIGRATIONS` */
export const clusterCancelslotmigrations: CommandSpec = {
  name: "cancelslotmigrations",
  summary: "Aborts the slot migrations from this node.",
  since: "9.0.0",
  group: "cluster",
  complexity: "O(N) for N migrations",
  arity: 2,
  flags: ["admin", "stale", "no_async_loading"],
  traits: { databases: allDatabases },
  handler: inCluster(cancelslotmigrationsHandler),
};

const rangesText = (ranges: readonly SlotRange[]) =>
  ranges.map(({ first, last }) => `${first}-${last}`).join(" ");

// ------------------------------------------------------------- CLUSTER MIGRATION

function migrationHandler(call: Call, cluster: ClusterNode): void {
  switch (call.argWord(2)) {
    case "import":
      return importHandler(call, cluster);
    case "status":
      return statusHandler(call, cluster);
    case "cancel":
      return cancelHandler(call, cluster);
  }
  call.reply.error(UNKNOWN_ARGUMENT);
}

const UNKNOWN_ARGUMENT = "ERR unknown argument";

function importHandler(call: Call, cluster: ClusterNode): void {
  if (call.argc % 2 === 0) {
    return call.reply.error(errors.wrongArity(call.entry.fullName));
  }
  // As in Redis, all slots are read before any range is checked.
  const ranges = rangesOf(distinctSlots([...slotPairs(call, 3)]));
  const problem = importProblem(cluster, ranges);
  if (problem === undefined) cluster.moves.fetch(call, ranges);
  else call.reply.error(`ERR ${problem}`);
}

/** Why slots cannot come here, looked for in the order of Redis. */
function importProblem(
  { moves, view }: ClusterNode,
  ranges: readonly SlotRange[],
): string | undefined {
  const { importing, migrating } = view.myShard;
  if (!view.isMaster) return "slot migration not allowed on replica.";
  if (importing.size > 0 || migrating.size > 0) {
    return "all slot states must be STABLE to start a slot migration task.";
  }
  const arriving = moves.tasks.filter((task) =>
    task.direction === "here" && !hasEnded(task)
  ).flatMap((task) => task.ranges);
  let source: ShardView | undefined = undefined;
  for (const { first, last } of ranges) {
    if (arriving.some((one) => overlap(one, { first, last }))) {
      return `overlapping import exists for slot range: ${first}-${last}`;
    }
    for (let slot = first; slot <= last; slot++) {
      const owner = view.ownerOf(slot);
      if (owner === undefined) return `slot has no owner: ${slot}`;
      source ??= owner;
      if (owner !== source) return "slots belong to different source nodes";
    }
  }
  return source === view.myShard
    ? "this node is already the owner of the slot range"
    : undefined;
}

/** Moves that the arguments behind STATUS or CANCEL name. Throws `ClientError`. */
function chosenTasks(
  call: Call,
  { moves }: ClusterNode,
): readonly MoveTask[] {
  const word = call.argWord(3);
  const isAll = word === "all";
  const argc = isAll ? 4 : 5;
  if (call.argc > 5 || (isAll || word === "id") && call.argc !== argc) {
    throw new ClientError(errors.wrongArity(call.entry.fullName));
  }
  if (isAll) return moves.tasks;
  if (word !== "id") throw new ClientError(UNKNOWN_ARGUMENT);
  return moves.tasks.filter(({ id }) => id === call.argText(4));
}

function cancelHandler(call: Call, cluster: ClusterNode): void {
  const tasks = chosenTasks(call, cluster).filter((task) => !hasEnded(task));
  cluster.moves.cancel(call, tasks, ({ reply }, count) => reply.integer(count));
}

/** States by the names that Redis has for them. */
const REDIS_STATES: Readonly<Record<MoveState, string>> = {
  waiting: "connecting",
  copying: "send-bulk-and-stream",
  following: "send-stream",
  paused: "handoff-prep",
  giving: "handoff",
  taking: "accumulate-buffer",
  moved: "completed",
  cancelled: "canceled",
  failed: "failed",
};

function statusHandler(call: Call, cluster: ClusterNode): void {
  replyMaps(
    call,
    chosenTasks(call, cluster).map((task) => [
      ["id", task.id],
      ["slots", rangesText(task.ranges)],
      ["source", task.source],
      ["dest", task.target],
      ["operation", task.direction === "here" ? "import" : "migrate"],
      ["state", REDIS_STATES[task.state]],
      ["last_error", task.problem],
      ["retries", task.retries],
      ["create_time", task.createdMs],
      ["start_time", task.startedMs],
      ["end_time", task.endedMs],
      ["write_pause_ms", task.state === "moved" ? task.pausedMs : 0],
    ]),
  );
}

function replyMaps(
  { reply }: Call,
  maps: readonly (readonly (readonly [string, string | number])[])[],
): void {
  reply.array(maps.length);
  for (const fields of maps) {
    reply.map(fields.length);
    for (const [name, value] of fields) {
      reply.text(name);
      if (typeof value === "number") reply.integer(value);
      else reply.text(value);
    }
  }
}

// ---------------------------------------------------------- CLUSTER MIGRATESLOTS

/** Slots for one node. */
interface Group {
  readonly ranges: readonly SlotRange[];
  readonly to: ShardView;
}

function migrateslotsHandler(call: Call, cluster: ClusterNode): void {
  const { moves, view: { isMaster, myShard } } = cluster;
  const problem = !isMaster
    ? "Slot migration can only be used on primary nodes."
    : myShard.importing.size > 0
    ? "Slots are being manually imported"
    : myShard.migrating.size > 0
    ? "Slots are being manually migrated"
    : undefined;
  if (problem !== undefined) return call.reply.error(`ERR ${problem}`);
  const groups: Group[] = [];
  for (let index = 2; index < call.argc;) {
    const read = readGroup(call, cluster, index, groups);
    if (typeof read === "string") return call.reply.error(read);
    groups.push(read.group);
    index = read.next;
  }
  for (const { ranges, to } of groups) {
    moves.give(rangesOf(slotsOf(ranges)), to);
  }
  call.reply.ok();
}

const overlap = (one: SlotRange, other: SlotRange) =>
  one.first <= other.last && one.last >= other.first;

/** Reads `SLOTSRANGE start end [start end …] NODE id`; returns an error text if it is wrong. */
function readGroup(
  call: Call,
  { moves, view }: ClusterNode,
  start: number,
  before: readonly Group[],
): { readonly group: Group; readonly next: number } | string {
  if (!call.argIs(start, "slotsrange")) return errors.SYNTAX;
  const ranges: SlotRange[] = [];
  let owner: ShardView | undefined = undefined;
  let index = start + 1;
  for (; index < call.argc; index += 2) {
    // Whatever is no number is the next word.
    if (call.argInteger(index) === undefined) break;
    const first = needSlot(call, index);
    if (index + 1 >= call.argc) return "ERR No end slot for final slot range";
    const last = needSlot(call, index + 1);
    if (first > last) {
      return `ERR Start slot number ${first} is greater than end slot number ${last}.`;
    }
    for (let slot = first; slot <= last; slot++) {
      const here = view.ownerOf(slot);
      if (here === undefined) return `ERR Slot ${slot} has no node served.`;
      owner ??= here;
      if (here !== owner) return "ERR Requested slots span multiple shards";
    }
    const earlier = ranges.find((one) => overlap(one, { first, last }));
    if (earlier !== undefined) {
      return `ERR Slot range ${first}-${last} overlaps with previous range ${earlier.first}-${earlier.last}.`;
    }
    ranges.push({ first, last });
  }
  if (owner === undefined) return "ERR No slot ranges specified";
  if (owner !== view.myShard) return "ERR Slots are not served by this node.";
  const moving = slotsOf(ranges).find((slot) => moves.isMoving(slot));
  if (moving !== undefined) return `ERR I am already migrating slot ${moving}.`;
  const isTwice = before.some((group) =>
    group.ranges.some((one) => ranges.some((other) => overlap(one, other)))
  );
  if (isTwice) return "ERR Slot ranges in migrations overlap";
  if (index + 1 >= call.argc || !call.argIs(index, "node")) {
    return errors.SYNTAX;
  }
  const node = call.argPrinted(index + 1);
  const to = view.shardsByNode.get(node);
  if (!/^.{40}$/.test(node)) return `ERR Invalid node name: ${node}`;
  if (to === undefined) return `ERR Unknown node name: ${node}`;
  if (to === view.myShard) return "ERR Target node can not be this node.";
  if (to.master.id !== node) {
    return "ERR Slot migration can only be used on primary nodes.";
  }
  return { group: { ranges, to }, next: index + 2 };
}

/** States by the names that Valkey has for them. */
const VALKEY_STATES: Readonly<Record<MoveState, string>> = {
  waiting: "connecting",
  copying: "snapshotting",
  following: "replicating",
  paused: "failover-paused",
  giving: "failover-granted",
  taking: "receiving-snapshot",
  moved: "success",
  cancelled: "cancelled",
  failed: "failed",
};

function getslotmigrationsHandler(call: Call, { moves }: ClusterNode): void {
  const seconds = (ms: number) => Math.floor(ms / 1000);
  replyMaps(
    call,
    moves.tasks.map((task) => [
      ["name", task.id],
      ["operation", task.direction === "here" ? "IMPORT" : "EXPORT"],
      ["slot_ranges", rangesText(task.ranges)],
      ["target_node", task.target],
      ["source_node", task.source],
      ["create_time", seconds(task.createdMs)],
      ["last_update_time", seconds(task.changedMs)],
      ["last_ack_time", seconds(task.changedMs)],
      ["state", VALKEY_STATES[task.state]],
      ["message", task.problem],
      ["cow_size", 0],
    ]),
  );
}

function cancelslotmigrationsHandler(
  call: Call,
  { moves }: ClusterNode,
): void {
  const tasks = moves.tasks.filter((task) =>
    task.direction === "elsewhere" && !hasEnded(task)
  );
  if (tasks.length === 0) call.reply.error("ERR No migrations ongoing");
  else moves.cancel(call, tasks, ({ reply }) => reply.ok());
}
