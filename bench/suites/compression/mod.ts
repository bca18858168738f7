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
import type { Figures } from "../../runner/results.ts";
import { type RowFigures, scenario } from "../../runner/rounds.ts";
import type { Case, Run, Suite } from "../../runner/suite.ts";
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
const READS = 100_000;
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

/** Stores records until `countMax`, or the first refusal; returns how many. */
function store(port: number, writes: Writes, countMax: number): number {
  using generator = new Generator();
  let answered = 0;
  let stored = countMax;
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
    const end = Math.min(answered + BATCH, countMax);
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

/** The server's CPU time per read in microseconds, after as many reads to warm it up. */
function readUs(
  server: ServerProcess,
  command: string,
  keys: Variable,
  pipeline: number,
  operations: number,
): number {
  using load = new Load([{ port: server.port }], {
    variables: { n: { ...keys, digits: KEY_DIGITS } },
    operations: [{
      send: `${command} r:<n>`,
      expect: command === "HGETALL" ? "*" : "$",
    }],
  }, { connections: CONNECTIONS, pipeline });
  load.run({ operations });
  const beforeUs = server.cpuUs();
  load.run({ operations });
  return (server.cpuUs() - beforeUs) / operations;
}

async function measure(
  run: Run,
  program: Program,
  writes: Writes,
  read: string | undefined,
): Promise<Figures> {
  const maxmemory = Math.max(run.scaled(MAXMEMORY_BYTES), 8 * MIB);
  await using server = await ServerProcess.start(program, [
    "--maxmemory",
    String(maxmemory),
  ]);
  const beforeUs = server.cpuUs();
  const count = store(server.port, writes, Infinity);
  const figures = {
    "records": count,
    "write, µs": (server.cpuUs() - beforeUs) / count,
  };
  if (read === undefined) {
    return { ...figures, residentMib: server.takePeakMib() };
  }
  const reads = run.scaled(READS);
  const pipelinedUs = (keys: Variable): number =>
    readUs(server, read, keys, DEEP_PIPELINE, 2 * reads);
  // The first tier needs many reads to learn which keys are hot.
  pipelinedUs({ count, zipf: ZIPF });
  return {
    ...figures,
    "pipelined Zipfian read, µs": pipelinedUs({ count, zipf: ZIPF }),
    "Zipfian read, µs": readUs(
      server,
      read,
      { count, zipf: ZIPF },
      1,
      2 * reads,
    ),
    "cold read, µs": readUs(server, read, { count }, DEEP_PIPELINE, reads),
    "hot read, µs": pipelinedUs({ count: HOT_KEYS }),
    residentMib: server.takePeakMib(),
  };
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
  isRead: boolean,
): Case {
  let records: Fields[] | undefined;
  const sides = sidesOf(run);
  const withJson = withModules({ ...run, programs: sides });
  return scenario(
    name,
    sides,
    run.rounds,
    async (program): Promise<RowFigures> => {
      records ??= load();
      const rows: Record<string, Figures> = {};
      for (const [label, form] of Object.entries<Form>(FORMS)) {
        const isText = form === FORMS.JSON && !withJson.includes(program);
        rows[`${name} as ${label}`] = isText
          ? rows[`${name} as strings`]
          : await measure(
            run,
            program,
            records.map(form.write),
            isRead ? form.read : undefined,
          );
      }
      return rows;
    },
  );
}

export const COMPRESSION: Suite = {
  name: "compression",
  summary:
    "real records that fit in 64 MiB with `maxmemory-compression`, and reads of them",
  rounds: 1,
  takes: ["scale", "modules"],
  cases: (run) => [
    recordsCase(run, "packages", packages, true),
    recordsCase(run, "definitions", definitions, false),
    recordsCase(run, "characters", characters, false),
    scenario("random", sidesOf(run), run.rounds, async (program) => ({
      "random strings": await measure(
        run,
        program,
        randomValues().map((value) => ["SET", value]),
        "GET",
      ),
    })),
  ],
};
