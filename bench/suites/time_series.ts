/** Time series: adding samples, their size, aggregation, and queries by labels. */

import { type Data, loadData } from "../load/data.ts";
import { WITH_MODULES, withModules } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";
import { median } from "../runner/statistics.ts";
import type { Suite } from "../runner/suite.ts";
import { workloadSuite } from "../runner/workload.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import type { Server } from "../servers/server.ts";

const START_MS = 1_700_000_000_000;
const SERIES = 10_000;
const REPEATS = 5;

/** The value of sample `i`, as a Lua expression, by kind of series. `r` is a Lehmer generator. */
const SHAPES: Readonly<Record<string, string>> = {
  "constant": "1",
  "counter": "i",
  "random integers from 50 to 59": "50 + r % 10",
  "random numbers with two decimals": "(2000 + r % 100) / 100",
};

const QUERIES: Readonly<Record<string, string>> = {
  "`TS.MGET` of 1 % of the series": "TS.MGET FILTER rack=1",
  "`TS.MRANGE` of 1 %": "TS.MRANGE - + WITHLABELS FILTER rack=1",
  "`GROUPBY` over all": "TS.MRANGE - + FILTER kind=cpu GROUPBY rack REDUCE avg",
};

/** Series with three labels and ten samples each. */
function labeledSeries(count: number): Data {
  const source = `for i = 0, ARGV[1] - 1 do
    local key = string.format('s:%06d', i)
    redis.call('TS.CREATE', key, 'DUPLICATE_POLICY', 'LAST',
      'LABELS', 'id', i, 'rack', i % 100, 'kind', 'cpu')
    for t = 1, 10 do redis.call('TS.ADD', key, ${START_MS} + t * 1000, i % 7 + t) end
  end`;
  return [["EVAL", source, 0, count]];
}

/** The median time that the server spends in a command, by its own statistics. A transaction has no slices. */
async function commandMs(
  server: Server,
  command: string,
  repeats = REPEATS,
): Promise<number> {
  const words = command.split(" ");
  const line = new RegExp(`^cmdstat_${words[0]}:calls=\\d+,usec=(\\d+)`, "im");
  const times: number[] = [];
  while (times.length < repeats) {
    await server.call("CONFIG", "RESETSTAT");
    using client = await server.connect();
    for (const each of [["MULTI"], words, ["EXEC"]]) await client.call(...each);
    times.push(
      Number(line.exec(await server.call("INFO", "commandstats"))![1]),
    );
  }
  return median(times) / 1000;
}

async function measureSamples(
  program: Program,
  samples: number,
): Promise<RowFigures> {
  await using server = await ServerProcess.start(program);
  const rows: Record<string, Figures> = {};
  for (const [label, value] of Object.entries(SHAPES)) {
    const source = `local r = 1
      for i = 0, ARGV[1] - 1 do
        r = r * 16807 % 2147483647
        redis.call('TS.ADD', KEYS[1], ${START_MS} + i * 1000, ${value})
      end`;
    await server.call("EVAL", source, 1, "long", samples);
    const bytes = Number(await server.call("MEMORY", "USAGE", "long"));
    const ms = await commandMs(
      server,
      "TS.RANGE long - + AGGREGATION avg 3600000",
    );
    await server.call("DEL", "long");
    rows[label] = {
      "bytes per sample": bytes / samples,
      "`avg`, million samples per second": samples / ms / 1000,
    };
  }
  return rows;
}

async function measureQueries(
  program: Program,
  series: number,
): Promise<RowFigures> {
  await using server = await ServerProcess.start(program);
  loadData(server.port, labeledSeries(series));
  const startMs = performance.now();
  await server.call("TS.QUERYINDEX", "id=1");
  const rows: Record<string, Figures> = {
    "the first query, which builds AiKv's index": {
      "time, ms": performance.now() - startMs,
    },
  };
  for (const [label, command] of Object.entries(QUERIES)) {
    rows[label] = { "time, ms": await commandMs(server, command) };
  }
  return rows;
}

const SPEED: Suite = workloadSuite(
  "time-series",
  "TS.ADD, the size of samples, aggregation and queries by labels",
  ["modules"],
  ({ scaled }) => [{
    name: "add",
    label: "`TS.ADD`",
    pipelines: [16],
    lineup: WITH_MODULES,
    data: labeledSeries(scaled(SERIES)),
    variables: { series: { count: scaled(SERIES), digits: 6 } },
    operations: [{ send: "TS.ADD s:<series> * 1", expect: ":" }],
  }],
);

export const TIME_SERIES: Suite = {
  ...SPEED,
  async cases(run) {
    const { rounds, scaled } = run;
    const sides = withModules(run);
    return [
      ...await SPEED.cases(run),
      scenario(
        "samples",
        sides,
        rounds,
        (p) => measureSamples(p, scaled(500_000)),
      ),
      scenario(
        "queries",
        sides,
        rounds,
        (p) => measureQueries(p, scaled(SERIES)),
      ),
    ];
  },
};
