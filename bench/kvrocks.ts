/**
 * Measures the LSM engine beside Kvrocks, with more strings than fit in memory:
 *
 *   deno run --allow-all bench/kvrocks.ts [--kvrocks PATH] [--server PATH]
 *     [--reference PATH-OF-ANOTHER-AIKV] [--keys N] [--value-bytes N]
 *     [--maxmemory-mib N] [--clients N] [--seconds N] [--rounds N]
 *
 * Each server is loaded once, and is idle before the next is measured. The other loads
 * run in alternating rounds, each after a warm-up of half its length. CPU time is that
 * of all of a server's threads, per request. A server's files are read into the page
 * cache before each round; a note says so if it had to read from the device anyway.
 *
 * Kvrocks has one worker, a block cache of half of `maxmemory`, and otherwise its defaults.
 */

import { parseArgs } from "node:util";
import {
  measure,
  measureRounds,
  type Result,
  resultHeading,
  resultRow,
  startKvrocks,
  startLsm,
} from "./_disk_servers.ts";
import { DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { markdownTable } from "./_statistics.ts";
import { type Mix, StringLoad, uniform, zipf } from "./_string_load.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    kvrocks: { ...text, default: "kvrocks" },
    server: { ...text, default: DEFAULT_SERVER },
    reference: text,
    keys: { ...text, default: "4000000" },
    "value-bytes": { ...text, default: "400" },
    "maxmemory-mib": { ...text, default: "512" },
    clients: { ...text, default: "16" },
    seconds: { ...text, default: "5" },
    rounds: { ...text, default: "3" },
  },
});

const KEYS = Number(values.keys);
const MAXMEMORY_MIB = Number(values["maxmemory-mib"]);

const load = new StringLoad(
  KEYS,
  Number(values["value-bytes"]),
  Number(values.clients),
);
const CHOICES = { uniform: uniform(KEYS), Zipf: zipf(KEYS, 0.99) };
const MIXES: readonly (readonly [name: string, mix: Mix])[] = [
  ...Object.entries(CHOICES).flatMap(([name, choose]) =>
    [1, 16].map((pipeline) =>
      [`GET, ${name}, pipeline ${pipeline}`, {
        pipeline,
        readShare: 1,
        choose,
      }] as const
    )
  ),
  ["half SET, uniform, pipeline 16", {
    pipeline: 16,
    readShare: 0.5,
    choose: CHOICES.uniform,
  }],
];

console.log(JSON.stringify(machineFacts()));
await using stack = new AsyncDisposableStack();
const servers = [
  stack.use(await startLsm("AiKv", values.server, MAXMEMORY_MIB)),
  stack.use(await startKvrocks(values.kvrocks, MAXMEMORY_MIB)),
];
if (values.reference !== undefined) {
  servers.push(
    stack.use(await startLsm("reference", values.reference, MAXMEMORY_MIB)),
  );
}

console.log(markdownTable([resultHeading(servers.map(({ label }) => label))]));
const loading: Result[][] = [];
for (const server of servers) {
  loading.push([await measure(server, () => load.fill(server))]);
}
console.log(resultRow("loading", loading));
for (const [name, mix] of MIXES) {
  const results = await measureRounds(
    servers,
    (server, seconds) => load.run(server, mix, seconds),
    {
      rounds: Number(values.rounds),
      seconds: Number(values.seconds),
      isWriting: mix.readShare < 1,
    },
  );
  console.log(resultRow(name, results));
}
