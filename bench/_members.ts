/** The memory that collections cost: many small ones, and one large one of each type. */

import { Buffer } from "node:buffer";
import { encodeCommand, infoField, type RawClient } from "./_client.ts";
import { type Program, type Row, withServers } from "./_comparison.ts";
import type { BenchServer } from "./_process.ts";

const COMMANDS_PER_BATCH = 1000;
const SMALL_ELEMENTS = 10;

/** The command that adds the element of this number to a key. */
type Add = (key: string, number: number) => (string | number)[];

function digits(number: number): string {
  return String(number).padStart(8, "0");
}

const TYPES: Readonly<Record<string, Add>> = {
  "hash": (key, number) => ["HSET", key, `f:${digits(number)}`, number],
  "list": (key, number) => ["RPUSH", key, `m:${digits(number)}`],
  "set": (key, number) => ["SADD", key, `m:${digits(number)}`],
  "sorted set": (key, number) => ["ZADD", key, number, `m:${digits(number)}`],
  "stream": (key, number) => ["XADD", key, `${number + 1}-0`, "f", number],
};

/**
 * A row for each type, by the growth of `used_memory`: `smallBytes` per key of ten
 * elements, and `largeBytes` per element of one key that has all `elements`.
 */
export function measureMembers(
  programs: readonly Program[],
  elements: number,
): Promise<Row[]> {
  return withServers(programs, [], async (servers) => {
    const rows: Row[] = [];
    const smallKeys = Math.ceil(elements / SMALL_ELEMENTS);
    const keyOf = (number: number) =>
      `k:${digits(Math.floor(number / SMALL_ELEMENTS))}`;
    for (const [name, add] of Object.entries(TYPES)) {
      const small = await fill(servers, elements, (n) => add(keyOf(n), n));
      const large = await fill(servers, elements, (n) => add("large", n));
      const figures = servers.map((_, index) => ({
        smallBytes: small[index] / smallKeys,
        largeBytes: large[index] / elements,
      }));
      rows.push({ name, figures });
    }
    return rows;
  });
}

/** Sends the same commands to every emptied server; returns how much each grew. */
async function fill(
  servers: readonly BenchServer[],
  count: number,
  commandOf: (number: number) => readonly (string | number)[],
): Promise<number[]> {
  const batches: Uint8Array[] = [];
  for (let first = 0; first < count; first += COMMANDS_PER_BATCH) {
    batches.push(Buffer.concat(Array.from(
      { length: Math.min(COMMANDS_PER_BATCH, count - first) },
      (_, index) => encodeCommand(...commandOf(first + index)),
    )));
  }
  return await Promise.all(servers.map(async (server) => {
    using client = await server.connect();
    await client.call("FLUSHALL", "SYNC");
    const before = await usedMemory(client);
    for (const batch of batches) {
      await client.write(batch);
      await client.pingAfterOthers("done");
    }
    return await usedMemory(client) - before;
  }));
}

/** The server's `used_memory`, in bytes. */
export async function usedMemory(client: RawClient): Promise<number> {
  const bytes = await infoField(client, "memory", "used_memory");
  if (bytes === undefined) throw new Error("INFO does not report used_memory");
  return bytes;
}
