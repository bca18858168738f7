/** Moving keys between the two tiers of a server in this process, and checking both. */

import assert from "node:assert/strict";
import type { Server } from "../../src/server/server.ts";
import type { SeededRandom } from "../_support/mod.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import type { Node } from "../unit/types/suite/_node.ts";

/** A line of the configuration: all keys are demoted before every command. */
export const TINY_TIER = "first-tier-size 1\n";

/** A size that no test fills. */
export const AMPLE_BYTES = 2 ** 30;

interface Host {
  readonly server: Server | undefined;
}

/** Demotes keys of so many bytes, or all. Afterwards keys move only when they are looked up. */
export function demote({ server }: Host, bytes: number = AMPLE_BYTES): void {
  const { x } = server!.core;
  x.tierConfigure(x.tieredBytes() + bytes, AMPLE_BYTES);
  x.tierMakeRoom(Infinity);
  x.tierConfigure(AMPLE_BYTES, AMPLE_BYTES);
}

/** Demotes some keys, or promotes some of those that `name` gives for numbers. */
export function shuffleTiers(
  node: Node,
  random: SeededRandom,
  name: (number: number) => string,
): void {
  if (random.chance(0.3)) {
    return demote(node, random.pick([200, 5000, AMPLE_BYTES]));
  }
  for (let left = random.pick([1, 10, 200]); left > 0; left--) {
    node.send(["TYPE", name(random.nextUint32())]);
  }
}

/** Checks the invariants of the heap, of both tiers and of the values in the first. */
export function checkTiers({ server }: Host): void {
  const { x } = server!.core;
  assert.deepEqual(
    [x.memoryCheck(), x.databasesCheck(), x.valuesCheck()],
    [0, 0, 0],
  );
}

/** Fails unless keys have moved both ways on these servers together. */
export function assertCrossed(...hosts: readonly Host[]): void {
  const cores = hosts.flatMap(({ server }) => server?.core.x ?? []);
  assert(cores.some((x) => x.tierDemotions() > 0), "no key was demoted");
  assert(cores.some((x) => x.tierPromotions() > 0), "no key was promoted");
}

/** Declares a test in a world whose servers check invariants. */
export function checkedWorld(
  name: string,
  test: (world: World) => Promise<void>,
): void {
  Deno.test(name, () =>
    simulate((world) => {
      world.build = "aikv_invariants";
      return test(world);
    }));
}
