/** Bloom filters, cuckoo filters and Count-Min sketches: speed, accuracy and size. */

import { type Data, fill } from "../load/data.ts";
import { WITH_MODULES, withModules } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";

const ITEMS = 1_000_000;
const ERROR_RATE = 0.01;
const BATCH = 1000;

function workloadsOf({ scaled }: Run): Workload[] {
  const items = scaled(ITEMS);
  const variables = { item: { count: items }, new: { count: 2 ** 31 - 1 } };
  /** The filters that get new items, with room for those of one round. */
  const reset = [
    "DEL new-bloom new-cuckoo",
    `BF.RESERVE new-bloom ${ERROR_RATE} ${10 * items}`,
    `CF.RESERVE new-cuckoo ${16 * items}`,
  ];
  const data: Data = [
    ...reset,
    `BF.RESERVE bloom ${ERROR_RATE} ${items}`,
    `CF.RESERVE cuckoo ${2 * items}`,
    "CMS.INITBYPROB sketch 0.0001 0.01",
    {
      send: "BF.ADD bloom <item>; CF.ADD cuckoo <item>",
      variables,
      each: ["item"],
    },
  ];
  return [
    { send: "BF.ADD new-bloom <new>", expect: ":" },
    { send: "BF.EXISTS bloom <item>", expect: ":1" },
    { send: "CF.ADD new-cuckoo <new>", expect: ":1" },
    { send: "CF.EXISTS cuckoo <item>", expect: ":1" },
    { send: "CMS.INCRBY sketch <item> 1", expect: "*1" },
    { send: "CMS.QUERY sketch <item>", expect: "*1" },
  ].map((operation) => ({
    name: operation.send.split(" ")[0].toLowerCase(),
    label: `\`${operation.send.split(" ")[0]}\``,
    pipelines: [16],
    lineup: WITH_MODULES,
    data,
    variables,
    operations: [operation],
    reset,
  }));
}

async function measureAccuracy(
  program: Program,
  items: number,
): Promise<RowFigures> {
  await using server = await ServerProcess.start(program);
  using client = await server.connect();
  const optimalBytes = -items * Math.log(ERROR_RATE) / Math.LN2 ** 2 / 8;
  const filters = {
    "Bloom, `NONSCALING`": ["BF", ERROR_RATE, items, "NONSCALING"],
    "Bloom, scaling": ["BF", ERROR_RATE, items],
    "Bloom, grown from a hundredth": ["BF", ERROR_RATE, Math.ceil(items / 100)],
    "cuckoo, half full": ["CF", 2 * items],
  };
  const rows: Record<string, Figures> = {};
  for (const [label, [type, ...options]] of Object.entries(filters)) {
    await client.call("DEL", "filter");
    await client.call(`${type}.RESERVE`, "filter", ...options);
    const variables = { item: { count: items } };
    fill(server.port, {
      send: `${type}.ADD filter <item>`,
      variables,
      each: ["item"],
    });
    let [asked, positives] = [0, 0];
    while (asked < items) {
      const absent = Array.from({ length: BATCH }, () => `absent:${asked++}`);
      const reply = await client.call(`${type}.MEXISTS`, "filter", ...absent);
      positives += reply.split(":1").length - 1;
    }
    const bytes = Number(await client.call("MEMORY", "USAGE", "filter"));
    rows[label] = {
      "false positives, %": 100 * positives / asked,
      "memory, relative to an optimal Bloom filter": bytes / optimalBytes,
    };
  }
  return rows;
}

const SPEED: Suite = workloadSuite(
  "filters",
  "Bloom filters, cuckoo filters and Count-Min sketches",
  ["modules"],
  workloadsOf,
);

export const FILTERS: Suite = {
  ...SPEED,
  cases: async (run) => [
    ...await SPEED.cases(run),
    // The items are the same in every round, and so would be the figures.
    scenario(
      "accuracy",
      withModules(run),
      1,
      (program) => measureAccuracy(program, run.scaled(ITEMS)),
    ),
  ],
};
