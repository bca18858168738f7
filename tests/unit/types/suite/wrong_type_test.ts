/** The commands of each type refuse the keys of every other type. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { describe, entryOf, randomWrites, readsOf } from "./_commands.ts";
import { type Command, times } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode } from "./_node.ts";

const KEY = "other";

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: every command refuses a key of every other type`, async () => {
    const random = new SeededRandom(testSeed());
    const node = await LocalNode.start();
    const wrongType = fixture.wrongTypeError ?? /^WRONGTYPE /;
    node.recordEffects();
    const commands = [
      ...readsOf(fixture, KEY),
      ...times(scaled(3), () => randomWrites(random, fixture, [KEY])).flat(),
    ].filter((command) =>
      !fixture.acceptsOtherTypes?.includes(entryOf(command).fullName)
    );
    const names = (some: readonly Command[]): Set<string> =>
      new Set(some.map((command) => entryOf(command).fullName));
    for (const other of FIXTURES.filter((each) => each !== fixture)) {
      // One sample of each encoding.
      const samples = new Map(
        other.samples.toReversed().map((each) => [each.encoding, each]),
      );
      for (const sample of samples.values()) {
        const what = `${other.type} (${sample.name})`;
        node.create(sample, KEY);
        const expected = node.keyState(KEY);
        node.takeEffects();
        // A random command may have invalid arguments, which give another error.
        const refused = commands.filter((command) => {
          const reply = node.step(command);
          assert(reply instanceof Error, `${describe(command)} on ${what}`);
          return wrongType.test(reply.message);
        });
        assert.deepEqual(names(refused), names(commands), what);
        assert.equal(node.takeEffects(), "", what);
        assert.deepEqual(node.keyState(KEY), expected, what);
      }
    }
  });
}
