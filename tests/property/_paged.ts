/** Paged values on a churning LSM server, compared with the memory engine. */

import assert from "node:assert/strict";
import { ENCODING_PAGED } from "../../src/core/mod.ts";
import type { PlainValue } from "../_support/mod.ts";
import type { SeededRandom } from "../_support/random.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { describe } from "../unit/types/suite/_commands.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { script } from "../unit/types/suite/_script.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { checkpoint } from "./_damaged_store.ts";

/** Pages every value that has a large encoding, in tiny pages that keep leaving memory. */
export const CHURN = `${ENGINES.lsm}lsm-churn yes\n`;

/** The same with the memory engine, whose second tier takes all pages before every command. */
export const TIERED = `${ENGINES.memory}first-tier-size 1\n`;

/** The commands of one type. They must be deterministic, so times are absolute. */
export interface Workload {
  /** Keys that `fill` makes large. */
  readonly keys: readonly string[];
  /** Commands that make one of them large enough to be paged. They run again if it is not. */
  readonly fill: (random: SeededRandom, key: string) => readonly Command[];
  readonly command: (random: SeededRandom) => Command;
  /** Brings a reply into a form that both engines share, for example by sorting it. */
  readonly normalize?: (command: Command, reply: PlainValue) => unknown;
  /** Lines of the configuration for both servers. */
  readonly settings?: string;
}

/** Whether a key of database 0 holds a paged value. */
export function isPaged(
  { server }: Pick<SimulatedServer, "server">,
  key: string,
): boolean {
  const { core } = server!;
  const entry = core.tryFind(0, key)! >>> 0;
  return entry !== 0 && core.x.entryEncoding(entry) === ENCODING_PAGED;
}

/** Leaves all keys and pages on disk only. */
export async function evictAll(world: World, server: SimulatedServer) {
  await checkpoint(world, server);
  await server.call("LSM", "EVICT");
  assert.equal(server.server!.core.x.pagesCount(), 0, "pages in memory");
}

/** The number of pages that a command reads when nothing is in memory. */
export async function pagesReadBy(
  world: World,
  server: SimulatedServer,
  command: Command,
): Promise<number> {
  await evictAll(world, server);
  const { pages } = server.server!.get(Storage).engine!.keys;
  const before = pages.fetches;
  const [reply] = await pipeline(server, [command]);
  assert(!(reply instanceof Error), `${describe(command)}: ${reply}`);
  return pages.fetches - before;
}

/** The replies to commands: sent in a pipeline, in a transaction, or through a script. */
async function send(
  server: SimulatedServer,
  way: "pipeline" | "multi" | "fail" | "succeed",
  commands: readonly Command[],
): Promise<PlainValue[]> {
  if (way === "pipeline") {
    return await pipeline(server, commands) as PlainValue[];
  }
  if (way === "multi") {
    const replies = await pipeline(server, [["MULTI"], ...commands, ["EXEC"]]);
    return Array.isArray(replies.at(-1)) ? replies.at(-1) as PlainValue[] : [];
  }
  await pipeline(server, [script(commands, way)]);
  return [];
}

/**
 * Runs `rounds` batches of a workload on whole values, on pages of the LSM store and on
 * pages of the second tier, with restarts in between, and compares the replies and the
 * digests. A workload has no blocking commands.
 */
export async function compareEngines(
  world: World,
  workload: Workload,
  rounds: number,
): Promise<void> {
  const { random } = world;
  const { keys, settings = "", normalize = (_, reply) => reply } = workload;
  world.build = "aikv_invariants";
  const memory = await world.start(
    "memory",
    `${ENGINES.memory}first-tier-size 0\n${settings}`,
  );
  const tiered = await world.start("tiered", TIERED + settings);
  const paged = await world.start(
    "paged",
    `${CHURN}lsm-block-cache-size 1\n${settings}`,
  );
  // While the workload runs, some reads miss the page cache and abandon their commands.
  let missInterval = Infinity;
  let reads = 0;
  paged.files.isCached = () => ++reads % missInterval !== 0;
  const comparable = (commands: readonly Command[], replies: PlainValue[]) =>
    replies.map((reply, i) =>
      reply instanceof Error ? reply.message : normalize(commands[i], reply)
    );
  let pagedRounds = 0;
  let tieredRounds = 0;
  for (let round = 0; round < rounds; round++) {
    const small = keys.filter((key) => !isPaged(paged, key));
    const fills = small.flatMap((key) => workload.fill(random, key));
    for (const server of [memory, paged, tiered]) await pipeline(server, fills);
    await tiered.call("PING");
    if (keys.some((key) => isPaged(tiered, key))) tieredRounds++;
    if (keys.some((key) => isPaged(paged, key))) pagedRounds++;
    const commands = Array.from(
      { length: random.integer(1, 12) },
      () => workload.command(random),
    );
    const way = random.pick(
      ["pipeline", "pipeline", "pipeline", "multi", "fail", "succeed"] as const,
    );
    const what = `round ${round}, ${way}:\n${
      commands.map(describe).join("\n")
    }`;
    const expected = comparable(commands, await send(memory, way, commands));
    missInterval = 3 + round % 17;
    const actual = comparable(commands, await send(paged, way, commands));
    missInterval = Infinity;
    for (const [i, reply] of expected.entries()) {
      assert.deepEqual(
        actual[i],
        reply,
        `reply ${i} of ${what}\n${Deno.inspect([actual[i], reply])}`,
      );
    }
    nodeOf(paged).check(what);
    assert.deepEqual(
      comparable(commands, await send(tiered, way, commands)),
      expected,
      `the second tier in ${what}`,
    );
    nodeOf(tiered).check(what);
    if (round % 50 === 49) await tiered.call("DEBUG", "RELOAD");
    assert.equal(await tiered.digest(), await memory.digest(), what);
    // The cron starts a checkpoint, which the next commands may meet.
    if (random.chance(0.5)) await world.run(random.integer(0, 120));
    if (random.chance(0.03)) await restart(paged);
    assert.equal(await paged.digest(), await memory.digest(), what);
  }
  assert(tieredRounds > rounds / 4, `tiered pages in ${tieredRounds} rounds`);
  assert(reads > 0, "no read could miss the page cache");
  assert(
    pagedRounds > rounds / 2,
    `values were paged in ${pagedRounds} rounds`,
  );
}
