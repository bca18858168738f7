/**
 * Writes of every type run out of memory at each of their allocations in turn.
 * A write then fails and changes nothing, or it does without the allocation.
 */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { FailingPair } from "./_allocation_failures.ts";
import { entryOf, randomWrites } from "./_commands.ts";
import type { Command, Fixture } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { settingsOf } from "./_node.ts";

/** Declares a test that runs `work` twice or more with the same seed, to find leaks. */
function testPair(
  name: string,
  work: (pair: FailingPair, fixture: Fixture, random: SeededRandom) => void,
): void {
  for (const fixture of FIXTURES) {
    Deno.test(`${fixture.folder}: ${name}`, async () => {
      for (const settings of settingsOf(fixture)) {
        const pair = await FailingPair.start(settings);
        pair.node.assertNoLeak("a failed command", () => {
          work(pair, fixture, new SeededRandom(testSeed()));
        });
        assert(pair.failures > 0, "no command ran out of memory");
      }
    });
  }
}

/** Passes random writes to `exhaust`: those that create a key, then those to the samples. */
function eachWrite(
  { node }: FailingPair,
  fixture: Fixture,
  random: SeededRandom,
  exhaust: (write: Command) => void,
): void {
  for (let round = 0; round < scaled(1); round++) {
    node.run("FLUSHALL");
    for (const write of randomWrites(random, fixture, ["new"])) {
      exhaust(write);
      node.run("DEL", "new");
    }
    node.populate(fixture);
    randomWrites(random, fixture).forEach(exhaust);
  }
}

testPair(
  "a write that runs out of memory changes nothing and leaks nothing",
  (pair, fixture, random) =>
    eachWrite(
      pair,
      fixture,
      random,
      (write) =>
        pair.exhaust(
          write,
          fixture.partialWrites?.includes(entryOf(write).fullName),
        ),
    ),
);

const PCALL = ["EVAL", "return redis.pcall(unpack(ARGV))", "0"];

testPair(
  "a write that runs out of memory in redis.pcall leaves nothing for the script to commit",
  (pair, fixture, random) =>
    eachWrite(
      pair,
      fixture,
      random,
      (write) => pair.exhaust(write, false, [...PCALL, ...write]),
    ),
);

testPair(
  "COPY and RESTORE that run out of memory change nothing and leak nothing",
  (pair, { samples }) => {
    const { node } = pair;
    node.run("FLUSHALL");
    for (const sample of samples) {
      node.create(sample, "source");
      node.run("PEXPIRE", "source", "90000");
      const payload = node.run("DUMP", "source") as string;
      for (
        const command of [
          ["COPY", "source", "copy", "REPLACE"],
          ["RESTORE", "copy", "90000", payload, "REPLACE"],
        ]
      ) {
        node.run("SET", "copy", "old");
        pair.exhaust(command);
        const [source, copy] = node.run(
          "DEBUG",
          "DIGEST-VALUE",
          "source",
          "copy",
        ) as string[];
        assert.equal(copy, source, `${command[0]}: ${sample.name}`);
      }
    }
  },
);
