/**
 * Exchanges the roles of a master and its replica. No write that was acknowledged
 * is lost, whatever fails on the way, because never more than one of them takes
 * writes, and the new master has all that the old one had:
 *
 * 1. The old server holds back writes: `CLIENT PAUSE … WRITE`.
 * 2. The new one gets to the end of the old one's stream.
 * 3. The old one becomes a replica of the new one. Its stream must not have grown
 *    meanwhile; else it becomes the master again, and all begins anew.
 * 4. The new one becomes the master.
 * 5. The old one closes its clients, so that they look for the master again, and
 *    holds back nothing any more.
 *
 * Before 1 the new server's files get the data: if it restarted without them, its replica
 * would lose them too.
 *
 * Up to 4 all can be as before. Should this program die, the pause ends by itself.
 */

import { fromText } from "../../base/byte_string.ts";
import type { Address } from "../common/address.ts";
import { awaitDisk } from "../common/disk.ts";
import {
  byteStringOf,
  ignoreServerError,
  Info,
  type Server,
  ServerError,
} from "../common/server.ts";
import { count } from "../common/words.ts";
import type { Move } from "./parts.ts";

/** The old and the new side of a cutover, which are servers or clusters, and its time. */
export type Cutover<Side = Server> = Pick<
  Move<Side>,
  "from" | "to" | "clock" | "sleep" | "isInterrupted"
>;

/** The switch did not happen; the message says why, and whether all is as before. */
export class SwitchError extends Error {
  override readonly name = "SwitchError";
}

const POLL_MS = 5;
/** A PING to the replicas may come in between, which the next try is free of. */
const TRIES_MAX = 3;
/** Left of the pause when the old server must have been told to follow. */
const MARGIN_MS = 500;
/** The new server may be asked this long whether it has become the master. */
const PROMOTION_MS_MAX = 5000;

/**
 * Performs the cutover. Rejects with {@linkcode SwitchError}.
 * @param toAddress where the old server finds the new one
 * @param findProblem the last check, which resolves to a reason not to switch
 * @returns for how long writes were held back, in milliseconds
 */
export async function switchOver(
  cutover: Cutover,
  toAddress: Address,
  holdMs: number,
  findProblem?: () => Promise<string | undefined>,
): Promise<number> {
  const { from, clock } = cutover;
  const problem = await saveFirst(cutover).then(findProblem).catch(
    throwSwitchError,
  );
  if (problem !== undefined) throw new SwitchError(problem);
  const startMs = clock.monotonicMs();
  const deadlineMs = startMs + holdMs;
  try {
    await from.callIdempotent(
      "CLIENT",
      "PAUSE",
      String(holdMs + MARGIN_MS),
      "WRITE",
    );
    for (let tries = 1;; tries++) {
      const isDemoted = await from.retry(async (isRetry) => {
        // The transaction may have run, and only its reply says whether the stream had grown.
        if (isRetry) await from.call("REPLICAOF", "NO", "ONE");
        return await demote(
          from,
          toAddress,
          await catchUp(cutover, deadlineMs),
        );
      });
      if (isDemoted) break;
      if (tries === TRIES_MAX) {
        throw new SwitchError("The old server kept writing while paused.");
      }
    }
  } catch (error) {
    await restore(cutover);
    throwSwitchError(error);
  }
  if (!await promote(cutover)) {
    await restore(cutover);
    throw new SwitchError(
      `${cutover.to.name} is not responding, so ${from.name} is the master again. ` +
        "Keep clients away from the new server when it comes back: it may also have become a master.",
    );
  }
  // If this fails, the pause ends by itself.
  await closeClients(from).then(() => from.callIdempotent("CLIENT", "UNPAUSE"))
    .catch(ignoreServerError);
  return clock.monotonicMs() - startMs;
}

async function saveFirst(cutover: Cutover): Promise<undefined> {
  await awaitDisk(cutover.to, (durationMs) => {
    checkInterrupt(cutover);
    return cutover.sleep(durationMs);
  });
}

/** Throws {@linkcode SwitchError} if the user wants to end the program. */
export function checkInterrupt({ isInterrupted }: Cutover<unknown>): void {
  if (isInterrupted()) throw new SwitchError("The cutover was interrupted.");
}

/** Throws an error again, that of a server as a {@linkcode SwitchError}. */
function throwSwitchError(error: unknown): never {
  throw error instanceof ServerError ? new SwitchError(error.message) : error;
}

/** Resolves to the end of the old server's stream once the new one has it all. */
async function catchUp(cutover: Cutover, deadlineMs: number): Promise<number> {
  const { from, to, clock, sleep } = cutover;
  while (true) {
    checkInterrupt(cutover);
    const offset = (await from.info()).number("master_repl_offset");
    const info = await to.info();
    const isLinked = info.get("master_link_status") === "up";
    const missing = offset - info.number("slave_repl_offset");
    if (clock.monotonicMs() > deadlineMs) {
      throw new SwitchError(
        isLinked
          ? `The new server was still ${
            count(missing, "byte")
          } behind when the --hold time ran out.`
          : "The new server lost its connection to the old one.",
      );
    }
    if (isLinked && missing === 0) return offset;
    await sleep(POLL_MS);
  }
}

/** Makes the old server a replica; false if it had more to send than was known. */
async function demote(
  from: Server,
  { host, port }: Address,
  offset: number,
): Promise<boolean> {
  const [info] = await from.transaction(
    ["INFO", "replication"],
    ["REPLICAOF", fromText(host), String(port)],
  );
  const isSame =
    new Info(byteStringOf(info)).number("master_repl_offset") === offset;
  if (!isSame) await from.callIdempotent("REPLICAOF", "NO", "ONE");
  return isSame;
}

/** Makes the new server the master; false if it does not say that it is. */
async function promote({ to, clock, sleep }: Cutover): Promise<boolean> {
  const deadlineMs = clock.monotonicMs() + PROMOTION_MS_MAX;
  do {
    const reply = await to.call("REPLICAOF", "NO", "ONE").catch(
      ignoreServerError,
    );
    if (reply !== undefined) return true;
    await sleep(POLL_MS);
  } while (clock.monotonicMs() < deadlineMs);
  return false;
}

/** The old server is the master, and holds back nothing. */
async function restore({ from }: Cutover): Promise<void> {
  try {
    const info = await from.info();
    if (info.get("role") === "slave") {
      await from.callIdempotent("REPLICAOF", "NO", "ONE");
    }
    await from.callIdempotent("CLIENT", "UNPAUSE");
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    throw new SwitchError(
      `${error.message}. If ${from.name} comes back, check with ROLE that it is a master, and send it ` +
        "REPLICAOF NO ONE if it is not. If it is permanently lost, send REPLICAOF NO ONE to the new server.",
    );
  }
}

/**
 * Clients that waited to write find the new master when they connect again. As
 * Sentinel does, closes the others as well: they would read old data, or be told
 * READONLY.
 */
export async function closeClients(server: Server): Promise<void> {
  await server.callIdempotent("CLIENT", "KILL", "TYPE", "normal");
  await server.callIdempotent("CLIENT", "KILL", "TYPE", "pubsub");
}
