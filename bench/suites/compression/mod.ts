/**
 * `maxmemory-compression`: how many real records fit, and what reading them costs. Records
 * repeat under new keys until memory is full, which gains nothing, because each is compressed
 * alone. A peer without the JSON commands holds documents as strings.
 */

import { Generator } from "../../load/generator.ts";
import { Load } from "../../load/load.ts";
import { type Command, encode } from "../../load/resp.ts";
import type { Variable } from "../../load/traffic.ts";
import { withModules } from "../../runner/lineup.ts";
import type { Measured } from "../../runner/results.ts";
import { inTurn, naming } from "../../runner/rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "../../runner/suite.ts";
import { ServerProcess } from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";
import { MIB } from "../../servers/server.ts";
import {
  characters,
  definitions,
  type Fields,
  packages,
  randomValues,
} from "./records.ts";

const MAXMEMORY_BYTES = 64 * MIB;
const KEY_DIGITS = 8;
const BATCH = 100;
/** The turns of a round, and those that a server needs to learn which keys are hot. */
const TURNS = 4;
const WARM_UP_TURNS = 15;
const CONNECTIONS = 50;
const DEEP_PIPELINE = 16;
const ZIPF = 0.99;
const HOT_KEYS = 200;
const COMPRESSES = ["--maxmemory-compression", "yes"];

/** One way to store records. */
interface Form {
  /** The command that stores a record, without its key. */
  write(fields: Fields): readonly [name: string, ...rest: string[]];
  readonly read: string;
}

const FORMS = {
  strings: { write: (fields) => ["SET", JSON.stringify(fields)], read: "GET" },
  hashes: {
    write: (fields) => ["HSET", ...Object.entries(fields).flat()],
    read: "HGETALL",
  },
  JSON: {
    write: (fields) => ["JSON.SET", "$", JSON.stringify(fields)],
    read: "JSON.GET",
  },
} as const satisfies Record<string, Form>;

type Writes = readonly ReturnType<Form["write"]>[];

/** Stores records until the first refusal; returns how many. */
function store(port: number, writes: Writes): number {
  using generator = new Generator();
  let answered = 0;
  let stored = Infinity;
  const connection = generator.connect(port, {
    onReply(reply): void {
      if (reply.hasError && !reply.text.includes("OOM")) {
        throw reply.unexpected(writes[0][0]);
      }
      if (reply.hasError) stored = Math.min(stored, answered);
      answered++;
    },
  });
  while (answered < stored) {
    const end = answered + BATCH;
    const commands: Command[] = [];
    for (let i = answered; i < end; i++) {
      const [name, ...rest] = writes[i % writes.length];
      commands.push([
        name,
        `r:${String(i).padStart(KEY_DIGITS, "0")}`,
        ...rest,
      ]);
    }
    generator.send(connection, encode(...commands));
    while (answered < end) generator.poll();
  }
  return stored;
}

/** One way to read: its figure, its keys among `count`, its depth, and the reads of a turn. */
type Reading = readonly [
  figure: string,
  keys: (count: number) => Variable,
  pipeline: number,
  reads: number,
];

const zipfian = (count: number): Variable => ({ count, zipf: ZIPF });

/** In this order, because uniform reads disturb the hot keys. */
const READINGS: readonly Reading[] = [
  ["pipelined read, µs", zipfian, DEEP_PIPELINE, 40_000],
  ["read, µs", zipfian, 1, 10_000],
  ["cold read, µs", (count) => ({ count }), DEEP_PIPELINE, 8_000],
  ["hot read, µs", () => ({ count: HOT_KEYS }), DEEP_PIPELINE, 16_000],
];

/** A server that is full, and its figures so far. */
interface Filled {
  readonly server: ServerProcess;
  readonly form: Form;
  readonly count: number;
  readonly figures: Record<string, number[]>;
}

async function fill(
  run: Run,
  stack: AsyncDisposableStack,
  program: Program,
  form: Form,
  records: readonly Fields[],
): Promise<Filled> {
  const maxmemory = Math.max(run.scaled(MAXMEMORY_BYTES), 8 * MIB);
  const server = stack.use(
    await ServerProcess.start(program, ["--maxmemory", String(maxmemory)]),
  );
  const writes = records.map(form.write);
  const beforeUs = server.cpuUs();
  const count = store(server.port, writes);
  const writeUs = (server.cpuUs() - beforeUs) / count;
  const figures = { "records": [count], "write, µs": [writeUs] };
  return { server, form, count, figures };
}

/** Adds a figure of CPU time per read. The servers take short turns, after a warm-up. */
function read(
  run: Run,
  filled: readonly Filled[],
  [figure, keys, pipeline, reads]: Reading,
): void {
  using stack = new DisposableStack();
  const operations = run.scaled(reads);
  const sides = filled.map(({ server, form, count, figures }) => {
    const load = stack.use(
      new Load(
        [{ port: server.port }],
        {
          variables: { n: { ...keys(count), digits: KEY_DIGITS } },
          operations: [{
            send: `${form.read} r:<n>`,
            expect: form === FORMS.hashes ? "*" : "$",
          }],
        },
        { connections: CONNECTIONS, pipeline },
      ),
    );
    load.run({ operations: WARM_UP_TURNS * operations });
    return { server, load, costs: figures[figure] = Array(run.rounds).fill(0) };
  });
  for (let turn = 0; turn < run.rounds * TURNS; turn++) {
    for (const { server, load, costs } of inTurn(sides, turn)) {
      const beforeUs = server.cpuUs();
      load.run({ operations });
      const costUs = (server.cpuUs() - beforeUs) / operations;
      costs[Math.floor(turn / TURNS)] += costUs / TURNS;
    }
  }
}

/** AiKv with the option, then without it, then the others. */
function sidesOf({ programs }: Run): Program[] {
  const [own] = programs;
  return [
    { ...own, args: [...own.args ?? [], ...COMPRESSES] },
    { ...own, title: `${own.title} without compression` },
    ...programs.slice(1),
  ];
}

function recordsCase(
  run: Run,
  name: string,
  load: () => Fields[],
  readings: readonly Reading[],
  forms: Readonly<Record<string, Form>> = FORMS,
): Case {
  return {
    name,
    async *measure(): AsyncIterable<Measured> {
      const programs = sidesOf(run);
      const withJson = withModules({ ...run, programs });
      const records = load();
      for (const [label, form] of Object.entries(forms)) {
        await using stack = new AsyncDisposableStack();
        const filled: Filled[] = [];
        for (const program of programs) {
          const isText = form === FORMS.JSON && !withJson.includes(program);
          const used = isText ? FORMS.strings : form;
          filled.push(
            await naming(
              program,
              () => fill(run, stack, program, used, records),
            ),
          );
        }
        for (const reading of readings) read(run, filled, reading);
        yield {
          label: `${name} as ${label}`,
          sides: filled.map(({ server, figures }, at) => ({
            title: programs[at].title,
            isPeer: programs[at].isPeer,
            figures: { ...figures, residentMib: [server.takePeakMib()] },
          })),
        };
      }
    },
  };
}

export const COMPRESSION: Suite = {
  name: "compression",
  summary:
    "real records that fit in 64 MiB with `maxmemory-compression`, and reads of them",
  rounds: ROUNDS,
  takes: ["scale", "modules"],
  cases: (run) => [
    recordsCase(run, "packages", packages, READINGS),
    recordsCase(run, "definitions", definitions, READINGS.slice(0, 2)),
    recordsCase(run, "characters", characters, READINGS.slice(0, 2)),
    recordsCase(run, "random", randomValues, READINGS.slice(0, 2), {
      strings: { write: ({ value }) => ["SET", value], read: "GET" },
    }),
  ],
};
