/**
 * Replies that wait for clients which take them slowly or not at all.
 *
 * Redis executes what a client sends whether or not it reads the replies, so a
 * client may send commands and never read. It is executed for here too, until
 * that would need too much: more than one client may hold, more than all
 * together may, or room that clients which do read need. Then it is held
 * up until it has read what it was sent.
 */

import {
  BACKLOG_BYTES_MAX,
  CLIENT_BACKLOG_BYTES_MAX,
} from "../../base/limits.ts";

/** Decides who may go on without having read. */
export class Backlog {
  readonly #hasRoom: () => boolean;
  /** Bytes waiting for each client that went on. */
  readonly #waiting = new Map<object, number>();
  #total = 0;

  constructor(hasRoom: () => boolean) {
    this.#hasRoom = hasRoom;
  }

  /** Whether a client for which `bytes` of replies wait may go on. */
  admits(owner: object, bytes: number): boolean {
    this.remove(owner);
    if (
      bytes > CLIENT_BACKLOG_BYTES_MAX ||
      this.#total + bytes > BACKLOG_BYTES_MAX || !this.#hasRoom()
    ) return false;
    this.#waiting.set(owner, bytes);
    this.#total += bytes;
    return true;
  }

  /** The client has read all, or is gone. */
  remove(owner: object): void {
    if (this.#waiting.size === 0) return;
    this.#total -= this.#waiting.get(owner) ?? 0;
    this.#waiting.delete(owner);
  }
}
