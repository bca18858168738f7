/**
 * A socket by which a member shows that it is alive, however busy it is. A newcomer then leaves
 * the takeover to it, since only members have the database's settings. A process ID could be reused.
 */

import process from "node:process";
import {
  connectLocally,
  keepListening,
  type LocalListener,
  newLocalPath,
  removeSocket,
} from "./local_socket.ts";

/** So long an answer holds: each look uses up a place in the backlog of a member that is busy. */
const LOOK_MS = 500;
/** These say nothing of the member: its backlog is full, or this process has no descriptor. */
const INCONCLUSIVE = ["EAGAIN", "EMFILE", "ENFILE"];

/** The paths of this thread's members, which `process.exit` would leave behind. */
const shown = new Set<string>();
const removeShown = (): void => shown.forEach(removeSocket);

export class Presence {
  readonly path: string = `${newLocalPath()}.sock`;
  #listening: Promise<LocalListener | undefined> | undefined = undefined;

  /** @param onAsked a newcomer waits for an owner */
  async show(onAsked: () => void): Promise<void> {
    if (shown.size === 0) process.on("exit", removeShown);
    shown.add(this.path);
    await (this.#listening ??= keepListening(this.path, true, (stream) => {
      stream.close();
      onAsked();
    }).catch(() => undefined));
  }

  close(): void {
    shown.delete(this.path);
    if (shown.size === 0) process.off("exit", removeShown);
    this.#listening?.then((listener) => listener?.close());
  }
}

/** Removes the socket of a member that has ended without doing so. */
export async function isPresent(path: string): Promise<boolean> {
  let isRefused = false;
  const stream = await connectLocally(
    path,
    (code) => isRefused = !INCONCLUSIVE.includes(code ?? ""),
  );
  stream?.close();
  if (isRefused) removeSocket(path);
  return !isRefused;
}

/** Returns the function that tells whether any of some members is alive. */
export function presenceChecker(): (
  paths: readonly string[],
) => Promise<boolean> {
  let last = { paths: "", atMs: -Infinity };
  return async (paths) => {
    const atMs = performance.now();
    if (last.paths === String(paths) && atMs - last.atMs < LOOK_MS) return true;
    for (const path of paths) {
      if (!await isPresent(path)) continue;
      last = { paths: String(paths), atMs };
      return true;
    }
    return false;
  };
}
