/**
 * Long replies and messages that are being sent. Clients that read the same large value get equal replies,
 * whatever the command, type or engine, so they can all be sent from one block. A reply never
 * changes, so sharing it needs no cooperation from writes, eviction or defragmentation.
 */

import { assert } from "../../base/assert.ts";
import type { Core } from "../../core/mod.ts";

/** Below this much temporary memory, comparing replies would cost time and save little. */
const COMPARED_FROM_BYTES = 8 * 1024 * 1024;
/** The bytes at the start, middle and end of a reply by which its twin is found. */
const SAMPLE_BYTES = 256;

/** Bytes in a block of the core, which is freed when its last user releases it. */
export interface SharedReply {
  readonly block: number;
  readonly start: number;
  readonly length: number;
  readonly fingerprint: number;
  users: number;
}

/** Owns the blocks of long replies. */
export class SharedReplies {
  /** The memory of the blocks. */
  bytes = 0;
  readonly #core: Core;
  readonly #byFingerprint = new Map<number, SharedReply>();

  constructor(core: Core) {
    this.#core = core;
  }

  /** Takes over a block. The result has the same bytes, perhaps in another block. */
  share(block: number, start: number, length: number): SharedReply {
    const fingerprint = this.#fingerprintOf(start, length);
    const twin = this.#useTwin(fingerprint, start, length);
    if (twin === undefined) return this.#add(fingerprint, block, start, length);
    this.#core.x.free(block);
    return twin;
  }

  /** `share` for bytes that stay the caller's; undefined when out of memory. */
  shareCopy(start: number, length: number): SharedReply | undefined {
    const { x } = this.#core;
    const fingerprint = this.#fingerprintOf(start, length);
    const twin = this.#useTwin(fingerprint, start, length);
    if (twin !== undefined) return twin;
    const block = x.resizeTemporary(0, length);
    if (block === 0) return undefined;
    x.bytesCopy(block, start, length);
    return this.#add(fingerprint, block, block >>> 0, length);
  }

  #useTwin(
    fingerprint: number,
    start: number,
    length: number,
  ): SharedReply | undefined {
    const { x } = this.#core;
    const twin = this.#byFingerprint.get(fingerprint);
    if (
      twin?.length !== length || x.memoryTemporary() < COMPARED_FROM_BYTES ||
      x.bytesEqual(twin.start, start, length) === 0
    ) return undefined;
    twin.users++;
    return twin;
  }

  /** The new reply replaces one with the same fingerprint, whose value has probably changed. */
  #add(
    fingerprint: number,
    block: number,
    start: number,
    length: number,
  ): SharedReply {
    const reply = { block, start, length, fingerprint, users: 1 };
    this.bytes += this.#core.x.usableSize(block) >>> 0;
    this.#byFingerprint.set(fingerprint, reply);
    return reply;
  }

  release(reply: SharedReply): void {
    assert(reply.users > 0, "a reply is released too often");
    if (--reply.users > 0) return;
    this.bytes -= this.#core.x.usableSize(reply.block) >>> 0;
    this.#core.x.free(reply.block);
    if (this.#byFingerprint.get(reply.fingerprint) === reply) {
      this.#byFingerprint.delete(reply.fingerprint);
    }
  }

  #fingerprintOf(start: number, length: number): number {
    assert(length >= 2 * SAMPLE_BYTES, "a short reply is shared");
    const { x } = this.#core;
    let crc = length;
    for (const at of [0, length >>> 1, length - SAMPLE_BYTES]) {
      crc = x.crc32c(crc, start + at, SAMPLE_BYTES);
    }
    return crc;
  }
}
