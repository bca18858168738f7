/** DUMP and RESTORE of every type, with valid and with corrupt payloads. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { restoreCorrupt } from "./_corruption.ts";
import type { Fixture } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { type KeyState, LocalNode } from "./_node.ts";

const CORRUPTIONS_PER_SAMPLE = scaled(20);

/** Restores every key of `source` on `target`, over a value of another type. */
function transfer(
  source: LocalNode,
  target: LocalNode,
  { notDumped }: Fixture,
): void {
  const dumped = (state: KeyState | null): unknown =>
    state && notDumped
      ? { ...state, value: state.value.replace(notDumped, "") }
      : state;
  for (const [key, state] of Object.entries(source.state())) {
    const payload = source.run("DUMP", key) as string;
    const when = state!.expiry === "-1" ? "0" : state!.expiry as string;
    target.run("SET", key, "old");
    assert.match(
      String(target.send(["RESTORE", key, "0", payload])),
      /BUSYKEY/,
    );
    target.run("RESTORE", key, when, payload, "REPLACE", "ABSTTL");
    assert.deepEqual(dumped(target.keyState(key)), dumped(state), key);
  }
}

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: RESTORE gives the value that was dumped`, async () => {
    const random = new SeededRandom(testSeed());
    const all = [
      await LocalNode.start(),
      await LocalNode.start({ ...fixture.lowThresholds, rdbcompression: "no" }),
    ];
    for (const [index, source] of all.entries()) {
      const target = all[(index + 1) % all.length];
      source.populate(fixture);
      transfer(source, target, fixture);
      for (let round = 0; round < scaled(1); round++) {
        for (const write of randomWrites(random, fixture)) source.step(write);
        transfer(source, target, fixture);
        for (const write of randomWrites(random, fixture)) target.step(write);
      }
    }
  });

  Deno.test(`${fixture.folder}: a corrupt payload is refused or gives a valid value, and leaks nothing`, async () => {
    const node = await LocalNode.start({ rdbcompression: "no" });
    node.populate(fixture);
    const payloads = fixture.samples.map((_, index) =>
      node.run("DUMP", sampleKey(index)) as string
    );
    const outcomes = new Set<boolean>();
    node.assertNoLeak("RESTORE", () => {
      const random = new SeededRandom(testSeed());
      for (const payload of payloads) {
        for (let i = 0; i < CORRUPTIONS_PER_SAMPLE; i++) {
          outcomes.add(restoreCorrupt(node, random, payload));
        }
      }
    });
    assert.equal(outcomes.size, 2, "some are accepted and some are refused");
  });
}
