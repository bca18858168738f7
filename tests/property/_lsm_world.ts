/** Helpers for servers with the LSM engine in a simulated world. */

import { strict as assert } from "node:assert";
import { encodeCommands, ReplyError } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";

export type Command = Parameters<SimulatedServer["call"]>;

/** Bytes that do not compress. */
export function noise(world: World, length: number): Uint8Array {
  return world.random.bytes(length);
}

/** Sends `count` commands in one pipeline, and returns their replies. */
export async function replies(
  server: SimulatedServer,
  count: number,
  command: (index: number) => Command,
): Promise<unknown[]> {
  const client = await server.connect();
  client.postBytes(
    encodeCommands(Array.from({ length: count }, (_, i) => command(i))),
  );
  const all: unknown[] = [];
  for (let i = 0; i < count; i++) all.push(await client.reply());
  client.close();
  return all;
}

/** Sends `count` commands in one pipeline; none may fail. */
export async function pipeline(
  server: SimulatedServer,
  count: number,
  command: (index: number) => Command,
): Promise<void> {
  for (const reply of await replies(server, count, command)) {
    assert.ok(!(reply instanceof ReplyError), String(reply));
  }
}

/** A field of `INFO lsm`. */
export async function metric(
  server: SimulatedServer,
  name: string,
): Promise<number> {
  return Number(await server.info(`lsm_${name}`, "lsm"));
}

/** Runs `LSM` subcommands, and lets each end. */
export async function maintain(
  world: World,
  server: SimulatedServer,
  ...steps: string[]
): Promise<void> {
  for (const step of steps) {
    await server.call("LSM", step);
    await world.run(1000);
  }
}
