/** Holds the results against the targets that the project was founded with. */

import type { Baseline } from "../../tests/conformance/_report.ts";
import { SUITE_VERSION } from "../../tests/conformance/_source.ts";
import {
  changedWords,
  type Waiting,
  waitingInSoak,
  waitingTests,
} from "../../tests/conformance/_waiting.ts";
import { count, rate, rounded } from "../runner/format.ts";
import {
  failuresOf,
  type Measurement,
  PIPELINE,
  PIPELINED_ROW,
  type Results,
} from "./results.ts";

const NODE_RATE_MIN = 220_000;
const CLUSTER_RATE_MIN = 420_000;
const MIGRATION_SECONDS_MAX = 25;
const FAILOVER_SECONDS_MAX = 10;
const LAG_MS_MAX = 50;
const CAPACITY_KEYS = 1e9;
const CAPACITY_GB_MAX = 120;

/** One result for a target. */
export interface Finding {
  readonly text: string;
  readonly basis: "measured" | "projected" | "recorded by the tests";
  readonly isMet: boolean;
}

/** A target. It has no findings while its part has not been measured. */
export interface Target {
  readonly goal: string;
  readonly findings: readonly Finding[];
  readonly method: string;
}

/** The records of `tests/conformance`. */
export interface Conformance {
  readonly baseline: Baseline;
  readonly waiting: Waiting;
}

function measured(text: string, isMet: boolean): Finding {
  return { text, basis: "measured", isMet };
}

const RATE_ROWS = [
  ["A", "without pipelining"],
  [PIPELINED_ROW, `with pipelines of ${PIPELINE}`],
] as const;

/** A rate counts only if every operation succeeded. */
function rateFinding(
  measurement: Measurement,
  perSecond: number,
  perSecondMin: number,
  how: string,
): Finding {
  const failures = failuresOf(measurement);
  const note = failures > 0 ? `; ${count(failures)} operations failed` : "";
  const isMet = Number.isFinite(perSecond) && perSecond >= perSecondMin;
  return measured(`${rate(perSecond)} ${how}${note}`, isMet && failures === 0);
}

function nodeRate({ memory }: Results): Target {
  const aikv = memory?.rows.A[0];
  const how = "in workload A, without pipelining";
  return {
    goal: `${rate(NODE_RATE_MIN)} ops/s on one node`,
    findings: aikv === undefined
      ? []
      : [rateFinding(aikv, aikv.perSecond, NODE_RATE_MIN, how)],
    method: `The target is for \`redis-benchmark -t set,get -n 5000000 -c 500\`,
      which does not pipeline. This task does not run that command, and shows
      workload A on the memory engine in its place.
      \`deno task bench throughput --workloads set_c500,get_c500\` measures
      \`SET\` and \`GET\` from 500 clients, beside Redis and Valkey.`,
  };
}

function clusterRate({ cluster }: Results): Target {
  return {
    goal: `${rate(CLUSTER_RATE_MIN)} ops/s on three nodes`,
    findings: cluster === undefined ? [] : RATE_ROWS.flatMap(([row, how]) => {
      const [aikv] = cluster.rows[row];
      const finding = (perSecond: number, text: string): Finding =>
        rateFinding(aikv, perSecond, CLUSTER_RATE_MIN, text);
      const projected = finding(
        1e6 / aikv.busiestCpuUs,
        `${how}, a core per node`,
      );
      return [
        finding(aikv.perSecond, `${how}, on one machine`),
        { ...projected, basis: "projected" },
      ];
    }),
    method: `Workload A again. The projection is the rate at which the busiest
      node would use one whole core: the cluster's operations divided by that
      node's CPU time. It assumes clients on other cores, and a network that costs
      a node as much as loopback does. Nodes that share cores handle fewer requests
      per wake-up, which raises their CPU time and lowers the projection.`,
  };
}

function migration(results: Results): Target {
  const figures = results.migration?.figures;
  return {
    goal: `1,000 slots migrated in under ${MIGRATION_SECONDS_MAX} s`,
    findings: figures === undefined ? [] : [measured(
      `${rounded(figures.seconds)} s for ${count(figures.keys)} keys; of ` +
        `${count(figures.rate)} requests/s, the slowest took ` +
        `${rounded(figures.longestWaitMs)} ms`,
      figures.seconds < MIGRATION_SECONDS_MAX,
    )],
    method:
      `One \`CLUSTER MIGRATION IMPORT\` of slots with 32-byte values, while
      clients read and write their keys. The target node must then hold every key.
      The time grows with the data in the slots.`,
  };
}

function failover(results: Results): Target {
  const figures = results.failover?.figures;
  const finding = (seconds: number, how: string): Finding =>
    measured(
      `${rounded(seconds)} s after ${how}, the longest of ${figures?.rounds}`,
      seconds < FAILOVER_SECONDS_MAX,
    );
  return {
    goal: `Failover in under ${FAILOVER_SECONDS_MAX} s`,
    findings: figures === undefined ? [] : [
      finding(figures.killedSeconds, "`SIGKILL`"),
      finding(figures.frozenSeconds, "`SIGSTOP`"),
    ],
    method: `The time from the signal to the master of an idle shard until its
      replica acknowledges a write, polled every 20 ms, with default options and a
      cluster store in a directory. A stopped master stands for a lost machine: its
      connections stay open, and only the timeout reveals the failure.`,
  };
}

function lag(results: Results): Target {
  const figures = results.lag?.figures;
  const finding = (ms: number, perSecond: number, how: string): Finding =>
    measured(
      `${rounded(ms)} ms ${how}, during ${figures?.seconds} s at ${
        rate(perSecond)
      } writes/s`,
      ms < LAG_MS_MAX,
    );
  return {
    goal: `Replica lag under ${LAG_MS_MAX} ms at p99.9`,
    findings: figures === undefined ? [] : [
      finding(figures.shardMs, figures.shardRate, "in a cluster"),
      finding(
        figures.asynchronousMs,
        figures.asynchronousRate,
        "with `REPLICAOF`",
      ),
    ],
    method: `The time from sending a write to the master until a client of the
      replica receives its keyspace event. Meanwhile the master serves pipelined
      \`SET\` at half of its highest rate.`,
  };
}

function capacity(results: Results): Target {
  const figures = results.capacity?.figures;
  const findings: Finding[] = [];
  if (figures !== undefined) {
    const { keys, bytesPerKey, idleMib } = figures;
    const gb = (CAPACITY_KEYS * bytesPerKey + idleMib * 2 ** 20) / 1e9;
    findings.push({
      text: `${rounded(gb)} GB, from ${count(keys)} keys`,
      basis: "projected",
      isMet: bytesPerKey > 0 && gb < CAPACITY_GB_MAX,
    });
  }
  return {
    goal: `A billion keys in under ${CAPACITY_GB_MAX} GB`,
    findings,
    method: `The growth of the resident memory per key, for 16-byte keys with
      32-byte values, times a billion, plus the empty process. Most of a billion
      keys would be in the second tier, whose cost per key is measured
      [separately](performance.md#more-data-than-the-first-tier). A billion of
      YCSB's records would need more than a terabyte.`,
  };
}

function clusterSuite({ baseline, waiting }: Conformance): Target {
  const units = Object.keys(baseline).filter((unit) =>
    unit.startsWith("cluster/")
  );
  const entries = waitingInSoak(waiting);
  const passed = units.reduce((sum, unit) => sum + baseline[unit].passed, 0);
  const skipped = units.flatMap((unit) => waitingTests(entries, unit)).length;
  const changed =
    units.filter((unit) => changedWords(entries, unit).length > 0).length;
  return {
    goal: "All of Redis's cluster suite",
    findings: [{
      text: `passed: ${count(passed)}; skipped: ${skipped}; ` +
        `units run with an edit: ${changed} of ${units.length}`,
      basis: "recorded by the tests",
      isMet: passed > 0 && skipped === 0,
    }],
    method:
      `This task does not run the suite of Redis ${SUITE_VERSION}. It counts
      the tests that \`deno task conformance cluster\` must pass, the setup steps
      included, in \`tests/conformance/baseline.json\`, and the
      exceptions in \`tests/conformance/waiting.json\`. Each has
      [its reason](../../tests/conformance/README.md#cluster-tests).`,
  };
}

/** All targets, in the order of the report. */
export function targetsOf(
  results: Results,
  conformance: Conformance,
): Target[] {
  return [
    ...[nodeRate, clusterRate, migration, failover, lag, capacity]
      .map((target) => target(results)),
    clusterSuite(conformance),
  ];
}
