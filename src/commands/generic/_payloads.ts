/** The payloads that RESTORE and RESTORE-CHUNKS read (asm/rdb/payload.ts). */

import { PAYLOAD_COPIES_MAX } from "../../base/limits.ts";
import { RecordSegments } from "../../core/mod.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import { eachElement } from "../../types/list/elements.ts";
import type { Call } from "../../framework/call.ts";

const VERSION_BYTES = 2;
const FOOTER_BYTES = VERSION_BYTES + 8;
/** A serialized value. */
export interface Payload {
  readonly length: number;
  /** Whether its version is known and its checksum is right. */
  readonly isSound: boolean;
  /** Does what the core's `restoreDecode` does. */
  decode(): boolean;
}

/** The payload in an argument. */
export function argumentPayload(call: Call, index: number): Payload {
  const { services, x } = call;
  const ptr = call.argPtr(index);
  const length = call.argLength(index);
  const checks = services.debug.skipsChecksums ? 0 : 1;
  return {
    length,
    isSound: x.payloadIsSound(ptr, length, checks) !== 0,
    decode: () => x.restoreDecode(ptr, length) !== 0,
  };
}

/**
 * Passes `use` the payload that the elements of a list make up. The core reads it in parts or in
 * segments, so that no copy of the whole is in memory. Throws `OutOfMemory`, `StoreUnreadable`.
 */
export function withListPayload(
  call: Call,
  list: number,
  use: (payload: Payload) => void,
): void {
  const payload = new ListPayload(call, list);
  // The value is built beside the list, unless its pages can leave memory.
  const isChecked = !call.isReplay && !call.services.engine.evictsToDisk;
  const neededBytes = (PAYLOAD_COPIES_MAX - 1) * payload.length;
  if (isChecked && neededBytes > call.keyspace.capacity.spareBytes) {
    throw new OutOfMemory();
  }
  try {
    payload.segments.lend(() => use(payload));
  } finally {
    call.x.payloadForget();
  }
}

class ListPayload implements Payload {
  length = 0;
  readonly isSound: boolean = false;
  readonly segments: RecordSegments;
  readonly #call: Call;
  readonly #list: number;
  readonly #version: number = 0;
  #reading: "parts" | "segments" | "whole" | "corrupt" | undefined = undefined;
  /** The bytes behind the segments in the core, and how many measuring needs there. */
  #window = 0;
  #windowBytes = 0;
  #wantedBytes = 0;

  constructor(call: Call, list: number) {
    const { core, keyspace, services, x } = this.#call = call;
    this.#list = list;
    this.segments = new RecordSegments(core);
    const footer = new Uint8Array(FOOTER_BYTES);
    // The CRC-64 of the whole payload, which is 0 if it ends with that of the rest.
    let residue = 0n;
    eachElement(call, list, (ptr, bytes) => {
      this.length += bytes;
      residue = x.crc64(residue, ptr, bytes);
      const last = core.view(ptr, bytes).subarray(-FOOTER_BYTES);
      footer.copyWithin(0, last.length).set(last, FOOTER_BYTES - last.length);
    });
    if (this.length <= FOOTER_BYTES) return;
    this.#version = new DataView(footer.buffer).getUint16(0, true);
    const isUnchecked = services.debug.skipsChecksums ||
      footer.subarray(VERSION_BYTES).every((byte) => byte === 0);
    const ptr = keyspace.need(core.putBytes(footer));
    this.isSound = x.payloadIsSound(ptr, FOOTER_BYTES, 0) !== 0 &&
      (isUnchecked || residue === 0n);
  }

  decode(): boolean {
    const { x } = this.#call;
    let unreadBytes = this.length - FOOTER_BYTES;
    eachElement(this.#call, this.#list, (ptr, bytes) => {
      const taken = Math.min(bytes, unreadBytes);
      if (taken > 0) this.#add(ptr, taken, unreadBytes -= taken);
    });
    if (this.#reading === "parts") return x.restorePartsEnd() !== 0;
    // The decoder trusts the counts of a payload in segments, so it gets no corrupt one.
    if (this.#reading !== "whole") return false;
    const isDecoded = x.restoreDecodeSegments(
      this.segments.count,
      this.#window,
      this.#windowBytes,
      this.#version,
    ) !== 0;
    const { failure } = this.segments;
    if (failure === undefined) return isDecoded;
    throw new StoreUnreadable(
      `ERR the payload cannot be read from disk: ${failure.message}`,
    );
  }

  /** Takes the next chunk, which `unreadBytes` follow. */
  #add(ptr: number, length: number, unreadBytes: number): void {
    const { core, keyspace, x } = this.#call;
    let head = 0;
    if (this.#reading === undefined) {
      head = x.restorePartsBegin(ptr, length, this.length);
      const isDivisible = head === 0 &&
        x.payloadMeasure(core.u8[ptr >>> 0], this.#version) !== 0;
      this.#reading = head > 0 ? "parts" : isDivisible ? "segments" : "whole";
    }
    if (this.#reading === "parts") {
      return x.restorePartsAdd(ptr + head, length - head);
    }
    if (this.#reading === "corrupt") return;
    this.#window = keyspace.need(x.payloadAppend(0, ptr, length)) >>> 0;
    this.#windowBytes += length;
    const isDue = unreadBytes === 0 ||
      this.#windowBytes >= this.#wantedBytes + x.memoryBufferMax();
    if (this.#reading === "segments" && isDue) this.#cut(unreadBytes);
  }

  /** Moves the complete strings of the window to a segment. */
  #cut(unreadBytes: number): void {
    const { core, keyspace, x } = this.#call;
    const cut = x.measureSegment(this.#window, this.#windowBytes) >>> 0;
    const wanted = this.#wantedBytes = x.loadWanted();
    if (x.rdbProblem() === 0) this.#reading = "whole";
    else if (wanted === 0 || cut + wanted > this.#windowBytes + unreadBytes) {
      this.#reading = "corrupt";
    } else if (cut > 0) {
      this.segments.add(core.view(this.#window, cut));
      this.#window = keyspace.need(x.payloadAppend(cut, 0, 0)) >>> 0;
      this.#windowBytes -= cut;
    }
  }
}
