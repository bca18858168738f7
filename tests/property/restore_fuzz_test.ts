/**
 * Corrupt payloads of random values: RESTORE refuses each, or gives a valid value
 * that can be worked with. Nothing is read or written out of bounds (the invariants
 * build traps), and nothing is left behind.
 */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../src/base/byte_string.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { KINDS, valueCommands } from "../differential/_values.ts";
import { randomWrites } from "../unit/types/suite/_commands.ts";
import { restoreCorrupt } from "../unit/types/suite/_corruption.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const ROUNDS = scaled(140, "AIKV_PROPERTY_ROUNDS");
const ROUNDS_PER_VALUE = 20;

/** Makes commands that create a value at the key `k`. */
type Source = (random: SeededRandom) => readonly Command[];

const SOURCES: readonly (readonly [name: string, source: Source])[] = [
  ...FIXTURES.map((fixture): [string, Source] => [
    `samples of ${fixture.folder}`,
    (random) => [
      ...random.pick(fixture.samples).commands("k"),
      ...randomWrites(random, fixture, ["k"]).slice(0, random.integer(0, 6)),
    ],
  ]),
  ...KINDS.map((kind): [string, Source] => [
    `random ${kind}`,
    (random) =>
      valueCommands(random, kind, "k").slice(-150).map((command) =>
        command.map((word) =>
          word instanceof Uint8Array ? fromBytes(word) : String(word)
        )
      ),
  ]),
];

function payloadOf(
  node: LocalNode,
  random: SeededRandom,
  source: Source,
): string {
  for (;;) {
    node.run("FLUSHALL");
    for (const command of source(random)) node.step(command);
    const payload = node.run("DUMP", "k");
    if (payload !== null) return payload as string;
  }
}

for (const [name, source] of SOURCES) {
  Deno.test(`corrupt payloads (${name}) are refused, or hold a valid value`, async () => {
    const node = await LocalNode.start();
    node.assertNoLeak(`seed ${testSeed()}`, () => {
      const random = new SeededRandom(testSeed());
      let payload = "";
      let taken = 0;
      for (let round = 0; round < ROUNDS; round++) {
        if (round % ROUNDS_PER_VALUE === 0) {
          payload = payloadOf(node, random, source);
        }
        if (restoreCorrupt(node, random, payload)) taken++;
      }
      assert(taken > 0 && taken < ROUNDS, `${taken} of ${ROUNDS} were taken`);
    });
  });
}
