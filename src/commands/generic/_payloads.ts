/** The payloads that RESTORE and RESTORE-CHUNKS read (asm/rdb/payload.ts). */

import { PAYLOAD_COPIES_MAX } from "../../base/limits.ts";
import {
  lengthOf,
  PieceReader,
  type Pieces,
  writePieces,
} from "../../base/pieces.ts";
import { RecordSegments } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { eachElement } from "../../types/list/elements.ts";
import type { Call } from "../../framework/call.ts";

const VERSION_BYTES = 2;
const FOOTER_BYTES = VERSION_BYTES + 8;
/** The byte of a module's RDB type, and its ID. */
const PARTS_HEAD_BYTES = 10;
/** The memory that JavaScript takes for a chunk besides its bytes, about. */
const CHUNK_OVERHEAD_BYTES = 256;
/** The most chunks of a payload, which bounds their share of JavaScript's heap. */
const CHUNKS_MAX = 1_000_000;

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
 * Passes `use` the payload that the elements of a list make up, or replies an error. The core
 * reads it in segments, because its heap may be too small for the payload beside the value.
 * Throws `OutOfMemory`.
 */
export function withListPayload(
  call: Call,
  list: number,
  use: (payload: Payload) => void,
): void {
  const { core, keyspace: { capacity }, x } = call;
  if (x.listLengthOf(list) > CHUNKS_MAX) {
    return call.reply.error(`ERR a payload has at most ${CHUNKS_MAX} chunks`);
  }
  x.listWalk(list, 0);
  if (x.listWalkNext() < 0) throw new OutOfMemory();
  const id = x.payloadPartsId(x.listWalkPtr(), x.listWalkLength());
  if (id !== 0n) return use(payloadInParts(call, list, id));
  const chunks: Uint8Array[] = [];
  let spareBytes = call.isReplay ? Infinity : capacity.spareBytes;
  let checksum = 0n;
  eachElement(call, list, (ptr, length) => {
    spareBytes -= (PAYLOAD_COPIES_MAX - 1) * length + CHUNK_OVERHEAD_BYTES;
    if (spareBytes < 0) throw new OutOfMemory();
    checksum = x.crc64(checksum, ptr, length);
    if (length > 0) chunks.push(core.bytes(ptr, length));
  });
  const payload = new ChunkedPayload(call, chunks, checksum);
  try {
    payload.segments.lend(() => use(payload));
  } finally {
    payload.freeWindow();
  }
}

/** @param residue the CRC-64 of the whole payload, which is 0 if it ends with that of the rest */
function isSoundFooter(
  call: Call,
  footer: Uint8Array,
  residue: bigint,
): boolean {
  const isUnchecked = call.services.debug.skipsChecksums ||
    footer.subarray(VERSION_BYTES).every((byte) => byte === 0);
  const ptr = call.keyspace.need(call.core.putBytes(footer));
  return call.x.payloadIsSound(ptr, FOOTER_BYTES, 0) !== 0 &&
    (isUnchecked || residue === 0n);
}

/** The payload of a module's value that is decoded into pages, one chunk of the list at a time. */
function payloadInParts(call: Call, list: number, id: bigint): Payload {
  const { core, x } = call;
  const footer = new Uint8Array(FOOTER_BYTES);
  let length = 0;
  let residue = 0n;
  eachElement(call, list, (ptr, bytes) => {
    length += bytes;
    residue = x.crc64(residue, ptr, bytes);
    const last = core.view(ptr, bytes).subarray(-FOOTER_BYTES);
    footer.copyWithin(0, last.length).set(last, FOOTER_BYTES - last.length);
  });
  const decode = (): boolean => {
    let offset = 0;
    x.restorePartsBegin(id);
    eachElement(call, list, (ptr, bytes) => {
      const skipped = offset === 0 ? PARTS_HEAD_BYTES : 0;
      const taken = Math.min(bytes, length - FOOTER_BYTES - offset) - skipped;
      if (taken > 0) x.restorePartsAdd(ptr + skipped, taken);
      offset += bytes;
    });
    return x.restorePartsEnd() !== 0;
  };
  return { length, isSound: isSoundFooter(call, footer, residue), decode };
}

class ChunkedPayload implements Payload {
  readonly length: number;
  readonly #rdbType: number = 0;
  readonly isSound: boolean = false;
  readonly segments: RecordSegments;
  readonly #call: Call;
  readonly #body: Pieces = [];
  readonly #version: number = 0;
  /** A block in the core with the bytes behind the segments. */
  #window = 0;

  /** @param residue the CRC-64 of all chunks, which is 0 if they end with that of the rest */
  constructor(call: Call, chunks: Pieces, residue: bigint) {
    const { core } = this.#call = call;
    this.length = lengthOf(chunks);
    this.segments = new RecordSegments(core);
    if (this.length <= FOOTER_BYTES) return;
    const reader = new PieceReader(chunks);
    this.#body = reader.take(this.length - FOOTER_BYTES)!;
    this.#rdbType = chunks[0][0];
    const footer = reader.bytes(FOOTER_BYTES)!;
    this.#version = new DataView(footer.buffer).getUint16(0, true);
    this.isSound = isSoundFooter(call, footer, residue);
  }

  decode(): boolean {
    const { x } = this.#call;
    const reader = new PieceReader(this.#body);
    const isDivisible = x.payloadMeasure(this.#rdbType, this.#version) !== 0;
    let length = this.#fill(reader, isDivisible ? 0 : Infinity);
    while (isDivisible) {
      const cut = x.measureSegment(this.#window, length) >>> 0;
      if (x.rdbProblem() === 0) break;
      const wanted = x.loadWanted();
      // The decoder trusts the counts of a payload in segments, so it gets no corrupt one.
      if (wanted === 0 || cut + wanted > reader.remainingBytes) return false;
      if (cut > 0) this.segments.add(reader.take(cut)!);
      length = this.#fill(reader, wanted);
    }
    const { count } = this.segments;
    return x.restoreDecodeSegments(
      count,
      this.#window,
      length,
      this.#version,
    ) !== 0;
  }

  /** Puts the next bytes into a new window, a buffer more than are wanted; how many. */
  #fill(reader: PieceReader, wanted: number): number {
    const { core, keyspace, x } = this.#call;
    const length = Math.min(
      wanted + x.memoryBufferMax(),
      reader.remainingBytes,
    );
    this.freeWindow();
    if (length > keyspace.capacity.heapBytesMax) throw new OutOfMemory();
    this.#window = keyspace.need(x.alloc(length)) >>> 0;
    writePieces(reader.peek(length)!, core.u8, this.#window);
    return length;
  }

  freeWindow(): void {
    this.#call.x.free(this.#window);
    this.#window = 0;
  }
}
