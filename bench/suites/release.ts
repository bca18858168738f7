/** The memory that a server returns after deletions, and after its values have changed size. */

import { sleep } from "../../src/base/sleep.ts";
import { type Data, fill, KEY, keys, loadData, strings } from "../load/data.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";

const AFTER_DELETION_MS = 30_000;
/** The servers return free pages within ten seconds. */
const SETTLE_MS = 12_000;
const SETTLE_ROUNDS_MAX = 20;
/** The LRU clock counts seconds. */
const LRU_TICK_MS = 2000;

/** Each way to delete some of so many keys: its name, its label and its commands. */
function deletions(count: number): [string, string, Data][] {
  const half = (send: string, variables = keys(count)): Data => [
    { send, variables, each: Object.keys(variables), times: count >> 1 },
  ];
  const even = { count: 5, among: [0, 2, 4, 6, 8] };
  return [
    ["flush", "`FLUSHALL ASYNC`", ["FLUSHALL ASYNC"]],
    ["older", "the older half", half(`DEL ${KEY}`)],
    [
      "alternate",
      "every other key",
      half(`DEL ${KEY}<last>`, { ...keys(count, { digits: 11 }), last: even }),
    ],
  ];
}

async function measureDeletion(
  { scaled }: Run,
  program: Program,
  count: number,
  deletion: Data,
): Promise<Figures> {
  await using server = await ServerProcess.start(program);
  fill(server.port, strings(count, "<text:900>"));
  const fullMib = server.residentBytes() / MIB;
  loadData(server.port, deletion);
  await server.expectKeys(
    typeof deletion[0] === "string" ? 0 : count - (count >> 1),
  );
  await sleep(scaled(AFTER_DELETION_MS));
  return {
    "RSS when full, MiB": fullMib,
    "RSS afterwards, MiB": server.residentBytes() / MIB,
  };
}

export const RELEASE: Suite = {
  name: "release",
  summary: "resident memory 30 s after deletions; needs 4 GB",
  rounds: 1,
  takes: ["scale"],
  cases(run) {
    const count = run.scaled(3_000_000);
    return deletions(count).map(([name, label, deletion]) =>
      scenario(name, run.programs, run.rounds, async (program) => (
        { [label]: await measureDeletion(run, program, count, deletion) }
      ))
    );
  },
};

/** The values of `activedefrag` and `active-defrag-ignore-bytes`, by workload. */
const DEFRAG_OPTIONS = {
  "off": ["no", "100mb"],
  "on": ["yes", "100mb"],
  "eager": ["yes", "10mb"],
} as const;

async function measureShift(
  { scaled }: Run,
  program: Program,
  [isOn, ignored]: readonly [string, string],
): Promise<Figures> {
  const bytes = scaled(300 * MIB);
  await using server = await ServerProcess.start(program, [
    ...["--maxmemory", `${bytes}`, "--maxmemory-policy", "allkeys-lru"],
    ...["--activedefrag", isOn, "--active-defrag-ignore-bytes", ignored],
  ]);
  const smallKeys = Math.ceil(bytes / 100);
  fill(server.port, strings(smallKeys, "<text:100>"));
  await sleep(scaled(LRU_TICK_MS));
  // Redis refuses a write when it samples no key to evict, so these replies are off.
  const large = strings(Math.ceil(bytes / 2000), "<text:2000>", smallKeys);
  const send = `CLIENT REPLY SKIP; ${large.send}; PING`;
  fill(server.port, { ...large, send, replies: 1 });
  for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
    const before = server.residentBytes();
    await sleep(scaled(SETTLE_MS));
    const isRunning = (await server.info()).active_defrag_running > 0;
    if (!isRunning && server.residentBytes() > before * 0.99) break;
  }
  const info = await server.info();
  return {
    residentMib: server.residentBytes() / MIB,
    "fragmented, MiB": info.allocator_frag_bytes / MIB,
    "writes refused": info.total_error_replies,
  };
}

export const DEFRAG: Suite = {
  name: "defrag",
  summary: "the memory of a cache after its values have changed size",
  rounds: 1,
  takes: ["scale"],
  cases: (run) =>
    Object.entries(DEFRAG_OPTIONS).map(([name, values]) =>
      scenario(name, run.programs, run.rounds, async (program) => ({
        [`\`activedefrag ${values[0]}\`, ignoring ${values[1]}`]:
          await measureShift(run, program, values),
      }))
    ),
};
