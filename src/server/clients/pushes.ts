/**
 * Messages to one client that are no replies: of channels, of changed keys, of
 * MONITOR.
 *
 * A message never stands within a reply: in the midst of an array it would
 * count as one of its elements. Those that come while the client's own command
 * is being run (a transaction that publishes, a look-up that finds a key past
 * its time) gather in an output of their own, and follow the reply.
 */

import { PUSH_CHECK_BYTES } from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import type { Core } from "../../core/mod.ts";

/** The receivers of a longer message share one copy of it. */
const SHARED_BYTES_MIN = 64 * 1024;

/** The connection that the messages go to. */
export interface PushTarget {
  readonly client: Client;
  /** The core's output of its replies. */
  readonly output: number;
  /** Whether so much waits for the client that it is to be closed. */
  isBeyondHardLimit(): boolean;
  /** Adds a long message without a copy of its own; false if it must be copied. */
  addShared(ptr: number, length: number): boolean;
  /** Sees to it that the messages are sent when the turn is over. */
  sendPushesSoon(): void;
}

export class Pushes {
  readonly #core: Core;
  readonly #target: PushTarget;
  /** A reply is being written. */
  #isReplying = false;
  /** The core's output for what follows that reply; 0 while there is nothing. */
  #late = 0;
  /** Messages were added that nobody has flushed yet. */
  isUnsent = false;
  /** Their bytes since the output limit was looked at. */
  #uncheckedBytes = 0;
  /** More messages would not be sent: the client is about to be closed. */
  #isFlooded = false;

  constructor(core: Core, target: PushTarget) {
    this.#core = core;
    this.#target = target;
  }

  /** Bytes that wait for the end of a reply. */
  get lateBytes(): number {
    return this.#core.x.outputLength(this.#late) >>> 0;
  }

  /** Adds a message. Changes the selected output. */
  add(ptr: number, length: number): void {
    const { client } = this.#target;
    if (client.isClosing || client.isClosed || this.#isFlooded) return;
    const target = this.#target;
    if (
      length < SHARED_BYTES_MIN || this.#isReplying ||
      !target.addShared(ptr, length)
    ) {
      const output = this.#isReplying ? this.#lateOutput() : target.output;
      this.#core.x.messageAppend(output, ptr, length);
    }
    this.#uncheckedBytes += length;
    if (this.#uncheckedBytes > PUSH_CHECK_BYTES) {
      this.#uncheckedBytes = 0;
      this.#isFlooded = this.#target.isBeyondHardLimit();
    }
    if (this.isUnsent) return;
    this.isUnsent = true;
    this.#target.sendPushesSoon();
  }

  #lateOutput(): number {
    if (this.#late !== 0) return this.#late;
    this.#late = this.#core.x.outputNew();
    if (this.#late === 0) this.#giveUp();
    return this.#late;
  }

  /** Better without a client than with one that misses a message. */
  #giveUp(): void {
    this.#target.client.closesAfterCommand = true;
  }

  beginReply(): void {
    this.#isReplying = true;
  }

  /** The reply is complete: what came meanwhile follows it. */
  endReply(): void {
    this.#isReplying = false;
    if (this.#late !== 0) this.#append();
  }

  #append(): void {
    const { x } = this.#core;
    const { client, output } = this.#target;
    if (x.outputFlags(this.#late) !== 0) this.#giveUp();
    else if (!client.isClosing) {
      const selected = x.outputSelected();
      x.outputSelect(output);
      x.outputAppend(x.outputStart(this.#late), x.outputLength(this.#late));
      x.outputSelect(selected);
    }
    this.free();
  }

  /** The messages that were added are being sent. Returns their bytes since the limit was looked at. */
  noteSent(): number {
    const bytes = this.#isFlooded ? Infinity : this.#uncheckedBytes;
    this.isUnsent = false;
    this.#uncheckedBytes = 0;
    return bytes;
  }

  free(): void {
    if (this.#late !== 0) this.#core.x.outputFree(this.#late);
    this.#late = 0;
  }
}
