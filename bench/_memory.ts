/** The memory that a string key costs, as the growth of a fresh server process. */

import { sleep } from "../src/base/sleep.ts";
import { alternate, type Program, type Row } from "./_comparison.ts";
import { loadKeys } from "./_loader.ts";
import { usedMemory } from "./_members.ts";
import { BenchServer } from "./_process.ts";
import type { Figures } from "./_rounds.ts";

const WARM_UP_KEYS = 1000;
const WARM_UP_ROUNDS = 300;
const SETTLE_MS = 1500;

/**
 * A row for each number of keys, with `usedBytes` and `residentBytes` per key, and
 * the resident memory of the warm server: `idleMib` when empty, `totalMib` with the keys.
 */
export async function measureMemory(
  programs: readonly Program[],
  keyCounts: readonly number[],
): Promise<Row[]> {
  const rows: Row[] = [];
  for (const keyCount of keyCounts) {
    const name = `${keyCount.toLocaleString("en")} strings`;
    const measure = (program: Program) => measureServer(program, keyCount);
    rows.push(await alternate(name, programs, 1, measure));
  }
  return rows;
}

async function measureServer(
  { title, path }: Program,
  keyCount: number,
): Promise<Figures> {
  await using server = await BenchServer.start(title, path);
  using client = await server.connect();
  // Code and connection buffers are not what a key costs.
  for (let round = 0; round < WARM_UP_ROUNDS; round++) {
    await loadKeys(client, { keyCount: WARM_UP_KEYS });
  }
  await client.call("FLUSHALL");
  await sleep(SETTLE_MS);
  const idleBytes = server.residentBytes();
  const usedBefore = await usedMemory(client);
  await loadKeys(client, { keyCount });
  await sleep(SETTLE_MS);
  const size = Number(await client.call("DBSIZE"));
  if (size !== keyCount) throw new Error(`${title} holds ${size} keys`);
  return {
    usedBytes: (await usedMemory(client) - usedBefore) / keyCount,
    residentBytes: (server.residentBytes() - idleBytes) / keyCount,
    idleMib: idleBytes / 2 ** 20,
    totalMib: server.residentBytes() / 2 ** 20,
  };
}
