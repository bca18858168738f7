/** Clients that use a `Bank` on real servers, which come and go. */

import {
  ConnectionClosedError,
  type RespClient,
  type SeededRandom,
  sleep,
  toPlain,
} from "../_support/mod.ts";
import type { Bank, Connection } from "../property/_bank.ts";

const OPERATIONS_PER_CONNECTION = 10;
const THINK_MS_MAX = 40;
/** Errors from a node that is not running, or that closes the connection. */
const DISCONNECTIONS = [
  ConnectionClosedError,
  Deno.errors.BrokenPipe,
  Deno.errors.ConnectionRefused,
  Deno.errors.ConnectionReset,
  Deno.errors.NotFound,
];

export function connectionOf(client: RespClient): Connection {
  return async (commands) =>
    (await client.pipeline(commands)).map(({ value }) => toPlain(value));
}

/** Transfers and reads over new connections until the signal is aborted. */
export async function work(
  connect: (random: SeededRandom) => Promise<RespClient>,
  bank: Pick<Bank, "act">,
  random: SeededRandom,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      using client = await connect(random);
      for (let left = OPERATIONS_PER_CONNECTION; left > 0; left--) {
        await bank.act(connectionOf(client), random);
        await sleep(random.integer(0, THINK_MS_MAX));
      }
    } catch (error) {
      if (!DISCONNECTIONS.some((type) => error instanceof type)) throw error;
      await sleep(THINK_MS_MAX);
    }
  }
}
