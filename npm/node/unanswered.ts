/** Counts the commands of a client that have no reply yet. */

import { Buffer } from "node:buffer";
import { latin1FromBytes } from "../../src/base/latin1.ts";
import { ReplyScanner } from "../../src/base/resp/replies.ts";
import { outcomeUnknown } from "../../src/sharing/errors.ts";
import { errorReplyOf } from "../../src/sharing/relay.ts";

const PUSH = 0x3e;
/** A command's name is within so many bytes. */
const HEAD_BYTES = 32;
/** Their replies may be pushes, and sending them again is harmless. */
const SUBSCRIPTION = /^\*\d+\r\n\$\d+\r\n[ps]?(un)?subscribe\r/i;
/** A client sends these for itself, and begins anew if they get no reply. */
const HANDSHAKE = /^\*\d+\r\n\$\d+\r\n(hello|auth|client|info|select)\r/i;

/** Sees both directions of a connection. */
export class Unanswered {
  readonly #commands = new ReplyScanner();
  readonly #replies = new ReplyScanner();
  #count = 0;
  #hasWork = false;
  #isInCommand = false;
  /** The pieces of an incomplete reply, which must not stand before an error. */
  #held: Uint8Array[] = [];

  /** A command's name must not be split between two calls. */
  noteCommands(bytes: Uint8Array): void {
    for (let at = 0; at >= 0 && at < bytes.length;) {
      if (!this.#isInCommand) {
        const end = Math.min(bytes.length, at + HEAD_BYTES);
        const head = latin1FromBytes(bytes, at, end);
        if (!SUBSCRIPTION.test(head)) this.#count++;
        this.#hasWork ||= !HANDSHAKE.test(head);
      }
      at = this.#commands.scan(bytes, at);
      this.#isInCommand = at < 0;
    }
  }

  /** A copy of the replies that are complete with these bytes, if there are any. */
  takeReplies(bytes: Uint8Array): Uint8Array | undefined {
    let whole = 0;
    while (whole < bytes.length) {
      const first = (whole === 0 && this.#held[0] || bytes)[whole];
      const end = this.#replies.scan(bytes, whole);
      if (end < 0) break;
      if (first !== PUSH && this.#count > 0) this.#count--;
      whole = end;
    }
    const replies = whole === 0
      ? undefined
      : Buffer.concat([...this.#held.splice(0), bytes.subarray(0, whole)]);
    if (whole < bytes.length) this.#held.push(bytes.slice(whole));
    return replies;
  }

  /** An error reply for each command that has none. */
  errors(reason: string): Uint8Array {
    const reply = errorReplyOf(outcomeUnknown(reason));
    return Buffer.concat(Array(this.#hasWork ? this.#count : 0).fill(reply));
  }
}
