/** Simulated servers with a mirror of the hashes whose names begin with `h:`. */

import { TYPE_HASH } from "../../../../../src/core/mod.ts";
import {
  addMirrors,
  type Mirror,
  mirrorsOf,
} from "../../../../_support/simulation/mirror.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../../_support/simulation/mod.ts";
import { checkpoint, pipeline } from "../../../../property/_damaged_store.ts";
import { Storage } from "../../../../../src/persistence/node/storage.ts";

export const HASHES = { db: 0, prefixes: ["h:"], types: [TYPE_HASH] };
export const MEMORY = 'save ""\nrepl-diskless-sync-delay 0\n';
export const LSM = `${MEMORY}storage-engine lsm\nmaxmemory 1gb\n`;
export const ENGINES = { memory: MEMORY, LSM };

export const mirrorOf = (node: SimulatedServer): Mirror => mirrorsOf(node)[0];

/** What a server's mirror holds, without a drain. */
export const heldBy = (node: SimulatedServer): Record<string, string> =>
  Object.fromEntries(mirrorOf(node).values);

/** Runs commands, words separated by blanks, in a pipeline; errors are values. */
export const send = (node: SimulatedServer, ...commands: string[]) =>
  pipeline(node, commands.map((command) => command.split(" ")));

/** Writes the hashes `h:0`, `h:1` and so on. */
export async function fillHashes(
  node: SimulatedServer,
  count: number,
): Promise<void> {
  const script =
    "for i = 0, ARGV[1] - 1 do redis.call('HSET', 'h:' .. i, 'f', i) end";
  await node.call("EVAL", script, 0, count);
}

/** With the LSM engine, leaves all keys on disk only. */
export async function moveToDisk(
  world: World,
  node: SimulatedServer,
): Promise<void> {
  if (!node.server!.engine.evictsToDisk) return;
  await checkpoint(world, node);
  node.server!.get(Storage).engine!.evictAll();
}

type Test = (world: World, node: SimulatedServer) => Promise<void>;

/** Defines a test of a server with the mirror `m`. */
export function mirrorTest(name: string, settings: string, test: Test): void {
  Deno.test(name, () =>
    simulate(async (world) => {
      addMirrors(world, { m: HASHES });
      const node = await world.start("node", settings);
      await world.until(
        "the mirror is complete",
        () => mirrorOf(node).subscription.progress.isComplete,
      );
      await test(world, node);
    }));
}

/** Defines such a test for each engine. */
export function onBothEngines(name: string, test: Test): void {
  for (const [engine, settings] of Object.entries(ENGINES)) {
    mirrorTest(`${name} (${engine})`, settings, test);
  }
}
