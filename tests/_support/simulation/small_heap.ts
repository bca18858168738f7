/** Simulated servers whose heap is full after some megabytes. */

import { ReplyError } from "../resp_value.ts";
import type { SimulatedServer, World } from "./mod.ts";

export const MIB = 1024 * 1024;
const PAGE_BYTES = 64 * 1024;

/** Limits the heap of a server, now and after its restarts. */
export function limitHeap(node: SimulatedServer, mebibytes: number) {
  node.heapPages = mebibytes * MIB / PAGE_BYTES;
  node.server?.core.x.memoryLimitPages(node.heapPages);
}

export async function startSmall(
  world: World,
  name: string,
  mebibytes: number,
  settings = "",
) {
  const node = await world.start(name, settings);
  limitHeap(node, mebibytes);
  return node;
}

export function isOom(reply: unknown) {
  return reply instanceof ReplyError && reply.message.startsWith("OOM ");
}

/** Writes strings `k0`, `k1` … until one is refused, or `most` are there; how many there are. */
export async function fill(
  node: SimulatedServer,
  bytes: number,
  most = Infinity,
) {
  for (let count = 0; count < most; count++) {
    try {
      await node.call("SETRANGE", `k${count}`, bytes - 1, "x");
    } catch (error) {
      if (isOom(error)) return count;
      throw error;
    }
  }
  return most;
}

export async function restart(node: SimulatedServer) {
  node.kill();
  await node.start();
}

/** Runs BGSAVE or BGREWRITEAOF to its end, and returns its status. */
export async function saveInBackground(
  world: World,
  node: SimulatedServer,
  command: "BGSAVE" | "BGREWRITEAOF",
) {
  const [busy, status] = command === "BGSAVE"
    ? ["rdb_bgsave_in_progress", "rdb_last_bgsave_status"]
    : ["aof_rewrite_in_progress", "aof_last_bgrewrite_status"];
  await node.call(command);
  await world.until(
    `${command} has ended`,
    async () => await node.info(busy, "persistence") === "0",
  );
  return await node.info(status);
}
