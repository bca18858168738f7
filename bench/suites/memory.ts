/** The memory that strings and collections take. */

import { sleep } from "../../src/base/sleep.ts";
import { fill, strings } from "../load/data.ts";
import { count } from "../runner/format.ts";
import type { Figures } from "../runner/results.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";
import type { Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";

const WARM_UP_KEYS = 1000;
const WARM_UP_REQUESTS = 300_000;
const SETTLE_MS = 1500;
const SMALL_ELEMENTS = 10;

/** The growth of a warm, empty server per key of 16 bytes with a value of 32. */
export async function measureStrings(
  program: Program,
  keys: number,
): Promise<{ usedBytes: number; residentBytes: number; idleMib: number }> {
  await using server = await ServerProcess.start(program);
  // Code and connection buffers are not what a key costs.
  fill(server.port, { ...strings(WARM_UP_KEYS), times: WARM_UP_REQUESTS });
  await server.call("FLUSHALL");
  await sleep(SETTLE_MS);
  const idleBytes = server.residentBytes();
  const before = await server.info();
  fill(server.port, strings(keys));
  await sleep(SETTLE_MS);
  await server.expectKeys(keys);
  return {
    usedBytes: ((await server.info()).used_memory - before.used_memory) / keys,
    residentBytes: (server.residentBytes() - idleBytes) / keys,
    idleMib: idleBytes / MIB,
  };
}

async function stringFigures(program: Program, keys: number): Promise<Figures> {
  const measured = await measureStrings(program, keys);
  return {
    residentMib: measured.idleMib + measured.residentBytes * keys / MIB,
    "RSS per key, bytes": measured.residentBytes,
    "`used_memory` per key, bytes": measured.usedBytes,
  };
}

export const MEMORY: Suite = {
  name: "memory",
  summary:
    "the whole process, and bytes per key, with two million small strings",
  rounds: 1,
  takes: ["scale", "keys"],
  cases: ({ options, programs, rounds, scaled }) =>
    (options.keys ?? [2_000_000]).map(scaled).map((keys) =>
      scenario("strings", programs, rounds, async (program) => (
        { [`${count(keys)} strings`]: await stringFigures(program, keys) }
      ))
    ),
};

/** The command that adds an element of each type. Names are 10 bytes long. */
const ADD: Readonly<Record<string, string>> = {
  "hash": "HSET k:<key> f:<n> <n>",
  "list": "RPUSH k:<key> m:<n>",
  "set": "SADD k:<key> m:<n>",
  "sorted set": "ZADD k:<key> <n> m:<n>",
  "stream": "XADD k:<key> <n>-0 f <n>",
};

async function measureMembers(
  program: Program,
  elements: number,
): Promise<RowFigures> {
  await using server = await ServerProcess.start(program);
  const growth = async (send: string, perKey: number): Promise<number> => {
    await server.call("FLUSHALL", "SYNC");
    const before = await server.info();
    const variables = {
      key: { count: elements, repeats: perKey, digits: 8 },
      n: { first: 10_000_000, count: elements, repeats: 1 },
    };
    fill(server.port, { send, variables, times: elements, isOrdered: true });
    return ((await server.info()).used_memory - before.used_memory) / elements;
  };
  const rows: Record<string, Figures> = {};
  for (const [type, send] of Object.entries(ADD)) {
    rows[type] = {
      "bytes per key of ten elements": SMALL_ELEMENTS *
        await growth(send, SMALL_ELEMENTS),
      "bytes per element of one large key": await growth(send, elements),
    };
  }
  return rows;
}

export const MEMBERS: Suite = {
  name: "members",
  summary: "the memory of small and large collections",
  rounds: 1,
  takes: ["scale", "keys"],
  cases: ({ options, programs, rounds, scaled }) => [
    scenario(
      "collections",
      programs,
      rounds,
      (program) => measureMembers(program, scaled(options.keys?.[0] ?? 1e6)),
    ),
  ],
};
