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
import { ByteTally } from "./byte_tally.ts";

/** Decides who may go on without having read, and counts the replies of those who do. */
export class Backlog extends ByteTally {
  readonly #hasRoom: () => boolean;

  constructor(hasRoom: () => boolean) {
    super();
    this.#hasRoom = hasRoom;
  }

  /** Whether a client for which `bytes` of replies wait may go on. */
  admits(owner: object, bytes: number): boolean {
    this.remove(owner);
    return bytes <= CLIENT_BACKLOG_BYTES_MAX && this.#hasRoom() &&
      this.put(owner, bytes, BACKLOG_BYTES_MAX);
  }
}
