/** `CLUSTER SLOT-STATS`, as Redis 8.2 and Valkey 8 have it. */

import { SLOT_COUNT, slotsOf } from "../../base/slot_ranges.ts";
import { SlotStatistic } from "../slot_statistics.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { replyUnknownSubcommand } from "../../framework/help.ts";
import {
  block,
  type CommandSpec,
  integer,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { inCluster, needSlot } from "./_in_cluster.ts";
import type { ClusterNode } from "../node/cluster_node.ts";
import { optionsOf } from "../options.ts";

export const clusterSlotStats: CommandSpec = {
  name: "slot-stats",
  summary: "Reports key counts and load for this shard's slots.",
  since: "8.2.0",
  group: "cluster",
  complexity: "O(N) for N slots; O(N log N) with ORDERBY",
  arity: -4,
  flags: ["loading", "stale"],
  tips: ["nondeterministic_output", "request_policy:all_shards"],
  arguments: [
    oneOf("filter", [
      block("slotsrange", [integer("start-slot"), integer("end-slot")], {
        token: "SLOTSRANGE",
      }),
      block("orderby", [
        string("metric"),
        integer("limit", { token: "LIMIT", ...OPTIONAL }),
        oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
      ], { token: "ORDERBY" }),
    ]),
  ],
  handler: inCluster(slotStatsHandler),
};

/** Metrics of a slot, by their names. */
type Metrics = ReadonlyMap<string, number>;

interface Row {
  readonly slot: number;
  readonly metrics: Metrics;
}

/** A metric that `cluster-slot-stats-enabled` turns on by a bit. */
interface OptionalMetric {
  readonly name: string;
  readonly bit: number;
  of(cluster: ClusterNode, slot: number): number;
}

const OPTIONAL_METRICS: readonly OptionalMetric[] = [
  {
    name: "cpu-usec",
    bit: SlotStatistic.cpu,
    of: ({ usage }, slot) => usage.of(slot).microseconds,
  },
  {
    name: "memory-bytes",
    bit: SlotStatistic.mem,
    of: ({ keys }, slot) => keys.bytes(slot),
  },
  {
    name: "network-bytes-in",
    bit: SlotStatistic.net,
    of: ({ usage }, slot) => usage.of(slot).bytesIn,
  },
  {
    name: "network-bytes-out",
    bit: SlotStatistic.net,
    of: ({ usage }, slot) => usage.of(slot).bytesOut,
  },
];

function enabledMetrics(call: Call): OptionalMetric[] {
  const bits = optionsOf(call.services).clusterSlotStatsEnabled;
  return OPTIONAL_METRICS.filter(({ bit }) => (bits & bit) !== 0);
}

/** Slots of this node's shard, with their metrics. */
function rowsOf(call: Call, cluster: ClusterNode): Row[] {
  const counts = cluster.keys.countAll();
  const enabled = enabledMetrics(call);
  return slotsOf(cluster.view.myShard.slots).map((slot) => {
    const metrics = new Map([["key-count", counts[slot]]]);
    for (const { name, of } of enabled) metrics.set(name, of(cluster, slot));
    return { slot, metrics };
  });
}

function replyRows({ reply }: Call, rows: readonly Row[]): void {
  reply.array(rows.length);
  for (const { slot, metrics } of rows) {
    reply.array(2);
    reply.integer(slot);
    reply.map(metrics.size);
    for (const [name, value] of metrics) {
      reply.text(name);
      reply.integer(value);
    }
  }
}

function slotStatsHandler(call: Call, cluster: ClusterNode): void {
  if (call.argc === 5 && call.argIs(2, "slotsrange")) {
    replyRange(call, cluster);
  } else if (call.argIs(2, "orderby")) replyOrdered(call, cluster);
  else replyUnknownSubcommand(call);
}

function replyRange(call: Call, cluster: ClusterNode): void {
  const [first, last] = [needSlot(call, 3), needSlot(call, 4)];
  if (first > last) {
    return call.reply.error(
      `ERR Start slot number ${first} is greater than end slot number ${last}`,
    );
  }
  const rows = rowsOf(call, cluster);
  replyRows(call, rows.filter(({ slot }) => first <= slot && slot <= last));
}

/** How rows are to be ordered. */
interface Order {
  readonly limit: number;
  readonly isAscending: boolean;
}

function replyOrdered(call: Call, cluster: ClusterNode): void {
  const metric = call.argWord(3);
  const isCounted = enabledMetrics(call).some(({ name }) => name === metric);
  if (metric !== "key-count" && !isCounted) {
    return call.reply.error("ERR Unrecognized sort metric for ORDERBY.");
  }
  const order = readOrder(call);
  if (order === undefined) return;
  const sign = order.isAscending ? 1 : -1;
  const valueOf = ({ metrics }: Row) => sign * metrics.get(metric)!;
  const rows = rowsOf(call, cluster).sort((one, other) =>
    valueOf(one) - valueOf(other) || one.slot - other.slot
  );
  replyRows(call, rows.slice(0, order.limit));
}

/** Reads what follows the metric; undefined: an error was replied. */
function readOrder(call: Call): Order | undefined {
  let limit: number | undefined = undefined;
  let isAscending: boolean | undefined = undefined;
  for (let index = 4; index < call.argc; index++) {
    const isLimit = call.argIs(index, "limit") && index + 1 < call.argc;
    const isOrder = call.argIs(index, "asc") || call.argIs(index, "desc");
    if (!isLimit && !isOrder) return call.refuse(errors.SYNTAX);
    const before = isLimit ? limit : isAscending;
    if (isLimit) {
      limit = call.needIntegerIn(++index, 1, SLOT_COUNT, LIMIT_RANGE);
      if (limit === undefined) return undefined;
    } else isAscending = call.argIs(index, "asc");
    if (before !== undefined) {
      return call.refuse(
        "ERR Multiple filters of the same type are disallowed.",
      );
    }
  }
  return { limit: limit ?? SLOT_COUNT, isAscending: isAscending ?? false };
}

const LIMIT_RANGE =
  "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).";
