/** Simulated servers for the suite: written to through sockets, and read directly. */

import assert from "node:assert/strict";
import { toBytes } from "../../../../src/base/byte_string.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  creation,
  otherTypes,
  randomWrites,
  withoutBlocking,
} from "./_commands.ts";
import type { Command, Fixture } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import { Node } from "./_node.ts";

/** Lines of the configuration for each storage engine. */
export const ENGINES = {
  memory: 'save ""\n',
  lsm: 'save ""\nstorage-engine lsm\nappendfsync always\n',
} as const;

/** Declares a test for each type, in a world whose servers check invariants. */
export function simulateEachType(
  name: string,
  test: (world: World, fixture: Fixture) => Promise<void>,
  exceptFolders: readonly string[] = [],
): void {
  for (const fixture of FIXTURES) {
    if (exceptFolders.includes(fixture.folder)) continue;
    Deno.test(`${fixture.folder}: ${name}`, () =>
      simulate((world) => {
        world.build = "aikv_invariants";
        return test(world, fixture);
      }));
  }
}

const nodes = new WeakMap<object, Node>();

/** A direct client of the server's current process. */
export function nodeOf({ server }: SimulatedServer): Node {
  assert(server !== undefined);
  if (!nodes.has(server)) nodes.set(server, new Node(server));
  return nodes.get(server)!;
}

/** A byte string as an argument. ASCII needs no conversion. */
function argumentOf(word: string): string | Uint8Array {
  return /[\x80-\uffff]/.test(word) ? toBytes(word) : word;
}

/** Sends commands in one pipeline, so the fast lane runs those that it can. */
export async function pipeline(
  server: SimulatedServer,
  commands: readonly Command[],
): Promise<unknown[]> {
  const client = await server.connect();
  const all = commands.flatMap(withoutBlocking);
  for (const command of all) client.post(...command.map(argumentOf));
  const replies: unknown[] = [];
  while (replies.length < all.length) replies.push(await client.reply());
  client.close();
  return replies;
}

/** Replaces all data with the samples of a type and one value of every other type. */
export async function populate(
  server: SimulatedServer,
  fixture: Fixture,
): Promise<void> {
  const commands = [["FLUSHALL"], ...otherTypes(), ...creation(fixture)];
  const replies = await pipeline(server, commands);
  assert.deepEqual(replies.filter((reply) => reply instanceof Error), []);
}

/** Sends every kind of write of a type once. */
export async function write(
  world: World,
  server: SimulatedServer,
  fixture: Fixture,
): Promise<void> {
  await pipeline(server, randomWrites(world.random, fixture));
}
