/** Random commands over all types, as scripts may call them. */

import { DATA_TYPES } from "../../src/types/registry.ts";
import type { SeededRandom } from "../_support/mod.ts";
import { Draw, type Maker } from "../unit/types/suite/_fixture.ts";
import {
  fixtureOf,
  FIXTURES,
  type NamedFixture,
} from "../unit/types/suite/_fixtures.ts";

/** Writes to keys of any type. */
export const KEYS: readonly Maker[] = [
  (r) => ["DEL", ...r.many(r.key)],
  (r) => ["UNLINK", r.key()],
  (r) => [r.pick(["RENAME", "RENAMENX"]), r.key(), r.key()],
  (r) => ["COPY", r.key(), r.key(), "REPLACE"],
  (r) => ["COPY", r.key(), r.key(), "DB", "1"],
  (r) => ["MOVE", r.key(), "1"],
  (r) => {
    const [name, time] = r.expiring();
    return [name, r.key(), time, ...r.pick([["NX"], ["XX"], ["GT"], []])];
  },
  (r) => ["PEXPIRE", r.key(), r.pick(["0", "-5", "1"])],
  (r) => ["PERSIST", r.key()],
  (r) => ["BLESS", r.pick(["SET", "SET", "CLEAR"]), r.key(), "NO-EVICT"],
  (r) => ["SELECT", r.count(2)],
  (r) => ["PUBLISH", "channel", r.value()],
];

/** Those that change everything at once, which are not to be all there is. */
const RARE: readonly Maker[] = [
  () => ["FLUSHDB"],
  () => ["FLUSHALL"],
  () => ["SWAPDB", "0", "1"],
];

const FOLDERS = FIXTURES.map(({ folder }) => folder);

/** A key that mostly holds the type in `folder`, and sometimes another. */
function key(random: SeededRandom, folder?: string): string {
  const isAny = folder === undefined || random.chance(1 / 12);
  return `${isAny ? random.pick(FOLDERS) : folder}:${random.integer(0, 3)}`;
}

/** A write of one of some types, or now and then one to keys of any type. */
function commandOf(
  random: SeededRandom,
  fixtures: readonly NamedFixture[],
): string[] {
  const isRare = random.chance(1 / 60);
  const fixture = random.pick([...fixtures, undefined]);
  const make = random.pick(isRare ? RARE : fixture?.writes ?? KEYS);
  return make(
    new Draw(random, (folder = fixture?.folder) => key(random, folder)),
  );
}

/** A command that may write; it may also be refused, or find nothing to do. */
export function randomCommand(random: SeededRandom): string[] {
  return commandOf(random, FIXTURES);
}

const WITHOUT_MODULES = DATA_TYPES.filter(({ module }) => !module?.isOptional)
  .map(({ name }) => fixtureOf(name));

/** The same, without the types for which a Redis needs a module. */
export function randomCommandForRedis(random: SeededRandom): string[] {
  return commandOf(random, WITHOUT_MODULES);
}
