/** The fixtures of all types, found by the name of their file. */

import { existsSync } from "node:fs";
import type { Fixture, Reply } from "./_fixture.ts";

/** A fixture with the name of its folder. */
export interface NamedFixture extends Fixture {
  readonly folder: string;
}

const TYPES = new URL("../", import.meta.url);

/** Sorted by folder, so that a seed gives the same commands everywhere. */
export const FIXTURES: readonly NamedFixture[] = await Promise.all(
  [...Deno.readDirSync(TYPES)].map(({ name }) => name).sort()
    .map((folder) => ({ folder, url: new URL(`${folder}/fixture.ts`, TYPES) }))
    .filter(({ url }) => existsSync(url))
    .map(async ({ folder, url }) => ({
      ...(await import(url.href)).fixture,
      folder,
    })),
);

/** The fixture of the type that `TYPE` has replied. */
export function fixtureOf(type: Reply): NamedFixture {
  const fixture = FIXTURES.find((each) => each.type === type);
  if (fixture === undefined) throw new Error(`no fixture for the type ${type}`);
  return fixture;
}
