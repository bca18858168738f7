/** Simulated servers whose LSM store has a flipped bit. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

export const LSM = 'storage-engine lsm\nmaxmemory 64mb\nsave ""\n';
export const UNREADABLE = /the key cannot be read from disk/;

/** Runs commands in a pipeline, and returns their replies, errors as values. */
export async function pipeline(
  server: SimulatedServer,
  commands: readonly (readonly (string | number)[])[],
) {
  const client = await server.connect();
  for (const command of commands) client.post(...command);
  const replies = [];
  for (const _ of commands) replies.push(await client.reply());
  client.close();
  return replies;
}

/** Writes what has changed to a table. */
export async function checkpoint(world: World, server: SimulatedServer) {
  const { appendOnly } = server.server!.get(Storage);
  // The server may have one running that began too early.
  for (let isStarted = false; !isStarted;) {
    isStarted = await server.call("LSM", "CHECKPOINT").then(
      () => true,
      (error) => {
        assert.match(error.message, /already in progress/);
        return false;
      },
    );
    await world.until(
      "the checkpoint has ended",
      () => !appendOnly.isRewriting,
    );
  }
  assert.equal(await server.info("lsm_last_checkpoint_status", "lsm"), "ok");
}

/** Paths of the tables, the oldest first. */
export function tablePaths({ files }: SimulatedServer): string[] {
  return [...files.contents.keys()].filter((path) => path.endsWith(".sst"))
    .sort();
}

/** Flips a bit of a file; a negative offset counts from its end. */
export function flipBit(
  { files }: SimulatedServer,
  path: string,
  offset: number,
  bit = 0,
): void {
  files.damage(path, (bytes) => {
    bytes[offset < 0 ? bytes.length + offset : offset] ^= 1 << bit;
  });
}

/** Text that does not compress, and is too long to share a block. */
export function filler({ random }: World): string {
  return Buffer.from(random.bytes(4000)).toString("base64");
}

/** Flips a bit where a table has the end of a {@linkcode filler}. */
export function damageValue(
  server: SimulatedServer,
  text: string,
  which: "first" | "last" = "first",
): void {
  const wanted = text.slice(-32);
  for (const path of tablePaths(server)) {
    const bytes = Buffer.from(server.files.readFile(path));
    const at = which === "first"
      ? bytes.indexOf(wanted)
      : bytes.lastIndexOf(wanted);
    if (at >= 0) return flipBit(server, path, at);
  }
  assert.fail("no table has the text");
}

/** Waits until a node of a cluster serves its slots. */
export async function untilServing(world: World, server: SimulatedServer) {
  await world.until(
    "the cluster is up",
    async () => /state:ok/.test(String(await server.call("CLUSTER", "INFO"))),
  );
}

/** Makes a node a cluster of its own, and lets it write its files. */
export async function takeAllSlots(world: World, server: SimulatedServer) {
  await server.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await untilServing(world, server);
  await world.run(3000);
}
