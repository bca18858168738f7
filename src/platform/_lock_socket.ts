/**
 * The part of a file's lock that every runtime can take on Linux: an abstract Unix socket
 * that is named after the file. The kernel gives a name to one socket at a time, and takes
 * it back when the process ends. Unlike `flock(2)`, it counts only within a network namespace.
 */

import process from "node:process";
import type { FileStat } from "../base/interfaces.ts";

/** Names are padded to this length, the longest that Bun takes. Programs of all releases must agree on it. */
const NAME_BYTES = 107;

/** Binds a socket to a name. Returns it, or "held" if the name is taken; throws on any other error. */
export type Bind = (name: string) => { close(): void } | "held";

/** The socket of one open file. */
export class LockSocket {
  readonly #bind: Bind;
  #socket: { close(): void } | undefined = undefined;

  constructor(bind: Bind) {
    this.#bind = bind;
  }

  /** False if another has the lock; undefined if the system or a sandbox has no such sockets. */
  take({ device, inode }: FileStat): boolean | undefined {
    if (this.#socket !== undefined) return true;
    if (process.platform !== "linux") return undefined;
    try {
      const name = `\0aikv-lock-${device}-${inode}`.padEnd(NAME_BYTES, ".");
      const socket = this.#bind(name);
      if (socket !== "held") this.#socket = socket;
      return socket !== "held";
    } catch {
      return undefined;
    }
  }

  release(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }
}
