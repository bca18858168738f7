/** The generated blocks of `docs/reference/ycsb.md`. */

import { verdictsOf, verdictTable } from "../runner/targets.ts";
import { figuresChartOf } from "./charts.ts";
import type { Block, Page } from "./page.ts";

function comparison(part: string): Block {
  return {
    suite: "ycsb",
    workloads: [part],
    figures: ["perSecond", "p99Ms", "cpuUs", "residentMib"],
    chart: {
      file: part,
      text: "Throughput, p99 latency and CPU time",
      draw: figuresChartOf,
    },
  };
}

export const YCSB_PAGE: Page = {
  name: "ycsb",
  blocks: {
    memory: comparison("memory"),
    lsm: comparison("lsm"),
    device: {
      suite: "ycsb",
      workloads: ["device"],
      figures: [
        "perSecond",
        "p99Ms",
        "cpuUs",
        "bytes to disk per byte written",
        "bytes on disk per byte of values",
      ],
    },
    cluster: comparison("cluster"),
    operations: {
      suite: "ycsb",
      workloads: ["migration", "failover", "lag", "capacity"],
    },
    targets: { suite: "ycsb", text: (rows) => verdictTable(verdictsOf(rows)) },
  },
};
