/** The commands that the suite makes of a fixture. */

import { getKeys } from "../../../../src/framework/key_positions.ts";
import type { CommandEntry } from "../../../../src/framework/entries.ts";
import { COMMAND_TABLE } from "../../../../src/composition/mod.ts";
import type { SeededRandom } from "../../../_support/random.ts";
import {
  type Command,
  Draw,
  type Fixture,
  type Maker,
  times,
} from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";

/** The hash tag of all keys, which puts them into one slot. */
export const TAG = "{b}";

/** The key of a fixture's sample in {@linkcode creation}. One of them is long. */
export function sampleKey(index: number): string {
  return TAG + index + (index === 2 ? "k".repeat(300) : "");
}

/** The entry of a command, or of its subcommand, in the command table. */
export function entryOf([name, second]: Command): CommandEntry {
  const entry = COMMAND_TABLE.find(name.toLowerCase());
  if (entry === undefined) throw new Error(`unknown command ${name}`);
  return entry.subcommands.find(({ spec }) =>
    spec.name === second?.toLowerCase()
  ) ?? entry;
}

/** The distinct keys that a command names. */
export function keysOf(command: Command): string[] {
  const found = getKeys(entryOf(command).spec, command);
  return [...new Set(found.map(({ index }) => command[index]))];
}

/** The command, in a transaction if it could block otherwise. */
export function withoutBlocking(command: Command): Command[] {
  const mayBlock = entryOf(command).spec.flags.includes("blocking");
  return mayBlock ? [["MULTI"], command, ["EXEC"]] : [command];
}

/** A command, shortened for the message of a failure. */
export function describe(command: Command): string {
  return command.slice(0, 16)
    .map((word) => word.length > 40 ? `<${word.length} bytes>` : word).join(
      " ",
    );
}

export function makersOf(fixture: Fixture): Maker[] {
  return [...fixture.writes, ...fixture.extraWrites ?? []];
}

export function readsOf(fixture: Fixture, key: string): Command[] {
  return fixture.reads(key).map((line) => line.split(" "));
}

/** Creates a value of every type, for the writes that take a key of another type. */
export function otherTypes(): Command[] {
  return FIXTURES.flatMap(({ folder, samples }) =>
    samples[0].commands(TAG + folder)
  );
}

/** Creates every sample of a type in an empty database, every second one with an expiry. */
export function creation({ samples }: Fixture): Command[] {
  return samples.flatMap(({ commands }, index) => [
    ...commands(sampleKey(index)),
    ...index % 2 === 1
      ? [["PEXPIREAT", sampleKey(index), "31000000000123"]]
      : [],
  ]);
}

/** Draws arguments, with keys of the type itself from `keys`. */
export function drawOn(
  random: SeededRandom,
  fixture: Fixture,
  keys: readonly string[],
): Draw {
  return new Draw(random, (folder) => {
    const other = FIXTURES.find((each) => each.folder === folder);
    return other === undefined || other.type === fixture.type
      ? random.pick(keys)
      : TAG + folder;
  });
}

/** Every kind of write once, in random order; by default to the samples and one more key. */
export function randomWrites(
  random: SeededRandom,
  fixture: Fixture,
  keys: readonly string[] = times(fixture.samples.length + 1, sampleKey),
): Command[] {
  const draw = drawOn(random, fixture, keys);
  return random.shuffle(makersOf(fixture)).map((make) => make(draw));
}
