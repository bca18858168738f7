/** Every registered type has a fixture that covers its encodings and commands. */

import assert from "node:assert/strict";
import { hasKeys } from "../../../../src/framework/key_positions.ts";
import type { CommandSpec } from "../../../../src/framework/spec.ts";
import { ENCODING_PAGED } from "../../../../src/core/mod.ts";
import type { DataType } from "../../../../src/types/data_type.ts";
import { DATA_TYPES } from "../../../../src/types/registry.ts";
import { SeededRandom } from "../../../_support/mod.ts";
import { entryOf, randomWrites, readsOf, sampleKey } from "./_commands.ts";
import { type Command, times } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode } from "./_node.ts";

const ROUNDS_MAX = 200;

/** The full names of a type's commands and subcommands that pass a test. */
function namesOf(
  { commands }: DataType,
  test: (spec: CommandSpec) => boolean,
): string[] {
  return commands.flatMap((spec) => [
    ...test(spec) ? [spec.name] : [],
    ...(spec.subcommands ?? []).filter(test).map(({ name }) =>
      `${spec.name}|${name}`
    ),
  ]);
}

const nameOf = (command: Command): string => entryOf(command).fullName;

Deno.test("the fixtures are those of the registered types", () => {
  assert.deepEqual(
    FIXTURES.map(({ type }) => type).sort(),
    DATA_TYPES.map(({ name }) => name).sort(),
    "each type needs tests/unit/types/<type>/fixture.ts",
  );
});

for (const fixture of FIXTURES) {
  const type = DATA_TYPES.find(({ name }) => name === fixture.type)!;

  Deno.test(`${fixture.folder}: the samples differ, and have every encoding`, async () => {
    const node = await LocalNode.start();
    const { core } = node.server;
    // Only the LSM engine pages values (tests/property/paged_*_test.ts).
    const encodings = new Set<string>([String(ENCODING_PAGED)]);
    const values = new Set<string>();
    for (const sample of fixture.samples) {
      node.create(sample, "k");
      const state = node.keyState("k")!;
      assert.deepEqual(
        [state.type, node.run("OBJECT", "ENCODING", "k")],
        [type.name, sample.encoding],
        sample.name,
      );
      values.add(state.value);
      // Two encodings may have the same name.
      encodings.add(
        String(core.x.entryEncoding(core.x.find(0, core.putText("k"), 1))),
      );
    }
    assert.equal(
      values.size,
      fixture.samples.length,
      "samples that show the same",
    );
    if (typeof type.encodings === "string") return;
    assert.deepEqual(
      Object.entries(type.encodings).filter(([number]) =>
        !encodings.has(number)
      ),
      [],
    );
  });

  Deno.test(`${fixture.folder}: the random writes have every write command, and each changes a sample`, async () => {
    const node = await LocalNode.start();
    const { x } = node.server.core;
    const random = new SeededRandom(1);
    const missing = new Set(
      namesOf(type, ({ flags }) => flags.includes("write")),
    );
    for (let round = 0; round < ROUNDS_MAX && missing.size > 0; round++) {
      if (round % 10 === 0) node.populate(fixture);
      for (const write of randomWrites(random, fixture)) {
        if (!missing.has(nameOf(write))) continue;
        const dirty = x.dirtyCount();
        node.step(write);
        if (x.dirtyCount() !== dirty) missing.delete(nameOf(write));
      }
    }
    assert.deepEqual([...missing], []);
  });

  Deno.test(`${fixture.folder}: the reads have every other command with a key, and each succeeds on a sample`, async () => {
    const node = await LocalNode.start();
    node.populate(fixture);
    const reads = times(
      fixture.samples.length,
      (index) => readsOf(fixture, sampleKey(index)),
    ).flat();
    const covered = new Set([
      ...reads.filter((read) => !(node.step(read) instanceof Error)),
      // Some reads update a cache in the value, and so are among the writes.
      ...randomWrites(new SeededRandom(1), fixture),
    ].map(nameOf));
    const wanted = namesOf(
      type,
      (spec) => hasKeys(spec) && !spec.flags.includes("write"),
    );
    assert.deepEqual(wanted.filter((name) => !covered.has(name)), []);
  });
}
