/**
 * Reads what is left of a corrupt table (docs/internals/formats/lsm.md): the entries of its
 * valid blocks, and the key ranges of the others.
 */

import {
  LSM_FILTER_HEADER_BYTES,
  LSM_FILTER_LINE_BYTES,
  LSM_FILTER_PARTITION_STORED_BYTES,
  LSM_TRAILER_BYTES as TRAILER_BYTES,
  type LsmCore,
} from "../../core/mod.ts";
import { compareBytes } from "./byte_codec.ts";
import { HEAT_SCAN, OUT_OF_MEMORY } from "./codes.ts";
import type { TableInfo } from "./table_info.ts";

/** The last field of a trailer. */
const CHECKSUM_BYTES = 4;
const COMPRESSED_BYTES_MAX = 16 * 1024 * 1024;

/** An entry of a block; the value of a tombstone is `null`. */
export type BlockEntry = readonly [key: Uint8Array, value: Uint8Array | null];

/** A part of a table that cannot be read. */
export interface LostRange {
  readonly offset: number;
  readonly bytes: number;
  /** Its keys are above this one; `null` from the start of the table. */
  readonly after: Uint8Array | null;
  /** None of its keys is above this one. */
  readonly last: Uint8Array;
  /** Keys of values as the corrupt bytes have them: any of them may be garbage. */
  readonly unverifiedKeys: readonly Uint8Array[];
}

/** An entry of an index: where a block is, and a key that none of its keys is above. */
interface Handle {
  readonly last: Uint8Array;
  readonly offset: number;
  readonly bytes: number;
}

/** The bytes of a table's file, however damaged or short. */
export class Salvage {
  readonly #core: LsmCore;
  readonly #table: TableInfo;
  readonly #file: Uint8Array;

  constructor(core: LsmCore, table: TableInfo, file: Uint8Array) {
    this.#core = core;
    this.#table = table;
    this.#file = file;
  }

  /**
   * The table's Bloom filter as one block; `null` if it has none that can be read.
   * The lines of a corrupt partition have all bits set.
   */
  get filter(): Uint8Array | null {
    const { format, filterOffset, filterStored, filterProbes } = this.#table;
    if (format === 1 || filterStored === 0) {
      return this.#block(filterOffset, filterStored);
    }
    const filter = new Uint8Array(LSM_FILTER_HEADER_BYTES + filterStored);
    let end = LSM_FILTER_HEADER_BYTES;
    for (
      let at = 0;
      at < filterStored;
      at += LSM_FILTER_PARTITION_STORED_BYTES
    ) {
      const stored = Math.min(
        filterStored - at,
        LSM_FILTER_PARTITION_STORED_BYTES,
      );
      const lines = this.#block(filterOffset + at, stored);
      const start = end;
      end += stored - TRAILER_BYTES;
      if (lines?.length === end - start) filter.set(lines, start);
      else filter.fill(0xff, start, end);
    }
    const header = new DataView(filter.buffer);
    header.setUint32(
      0,
      (end - LSM_FILTER_HEADER_BYTES) / LSM_FILTER_LINE_BYTES,
      true,
    );
    header.setUint32(4, filterProbes, true);
    return filter.subarray(0, end);
  }

  /** Hands over the entries that can be read, in order; returns what cannot. */
  run(take: (entry: BlockEntry) => void): LostRange[] {
    const lost: LostRange[] = [];
    let after: Uint8Array | null = null;
    let end = 0;
    // The last key of the corrupt part of the index that precedes the next handle.
    let unindexed: Uint8Array | null = null;
    const passUnindexed = (to: number) => {
      if (unindexed === null) return;
      lost.push(...this.#runWithoutIndex(take, end, to, after, unindexed));
      after = unindexed;
      unindexed = null;
    };
    for (const partition of this.#indexPartitions()) {
      const handles = this.#handles(partition.offset, partition.bytes);
      if (handles === null) unindexed = partition.last;
      for (const { last, offset, bytes } of handles ?? []) {
        passUnindexed(offset);
        const block = this.#block(offset, bytes);
        if (block !== null) validEntries(block).forEach(take);
        else {
          const unverifiedKeys = this.#guessKeys(offset, bytes);
          lost.push({ offset, bytes, after, last, unverifiedKeys });
        }
        after = last;
        end = offset + bytes;
      }
    }
    const { format, filterOffset, filterStored, indexOffset } = this.#table;
    passUnindexed(
      format === 1 && filterStored === 0 ? indexOffset : filterOffset,
    );
    return lost;
  }

  /** The partitions of the index. A whole index, or a corrupt top-level one, counts as one. */
  #indexPartitions(): Handle[] {
    const { format, last, indexOffset: offset, indexStored: bytes } =
      this.#table;
    const partitions = format === 1 ? null : this.#handles(offset, bytes);
    return partitions ?? [{ last, offset, bytes }];
  }

  /** The entries of a block of the index; `null` if it is corrupt. */
  #handles(offset: number, bytes: number): Handle[] | null {
    const block = this.#block(offset, bytes);
    if (block === null) return null;
    let end = 0;
    return validEntries(block).map(([last, value]) => {
      const reader = new VarintReader(value!);
      const handle = {
        last,
        offset: reader.next() || end,
        bytes: reader.next(),
      };
      end = handle.offset + handle.bytes;
      return handle;
    });
  }

  /** Finds the end of each block from `start` to `end` by its checksum, up to the first corrupt one. */
  #runWithoutIndex(
    take: (entry: BlockEntry) => void,
    start: number,
    end: number,
    after: Uint8Array | null,
    last: Uint8Array,
  ): LostRange[] {
    for (let offset = start; offset < end;) {
      const bytes = this.#storedBytesAt(offset, end);
      const block = this.#block(offset, bytes);
      if (block === null) {
        return [{
          offset,
          bytes: end - offset,
          after,
          last,
          unverifiedKeys: [],
        }];
      }
      const entries = validEntries(block);
      entries.forEach(take);
      after = entries.at(-1)?.[0] ?? after;
      offset += bytes;
    }
    return [];
  }

  /** Length of the block that begins here, with its trailer; 0 if no checksum matches. */
  #storedBytesAt(offset: number, end: number): number {
    const core = this.#core;
    const file = this.#file;
    const view = new DataView(file.buffer, file.byteOffset, file.length);
    const place = Uint32Array.of(this.#table.number, offset);
    let crc = core.crc32c(new Uint8Array(place.buffer));
    let summed = offset;
    const limit = Math.min(end, file.length) - TRAILER_BYTES;
    for (let at = offset + 1; at <= limit; at++) {
      const blockBytes = view.getUint32(at + 1, true);
      const isPlausible = file[at] === 0
        ? blockBytes === at - offset
        : file[at] === 1 && blockBytes <= COMPRESSED_BYTES_MAX;
      if (!isPlausible) continue;
      const checksumAt = at + TRAILER_BYTES - CHECKSUM_BYTES;
      const part = file.subarray(summed, checksumAt);
      crc = core.x.crc32c(crc, core.put(part), part.length) >>> 0;
      summed = checksumAt;
      if (crc === view.getUint32(checksumAt, true)) {
        return at + TRAILER_BYTES - offset;
      }
    }
    return 0;
  }

  /** A block, verified and decompressed; `null` if it is corrupt. */
  #block(offset: number, bytes: number): Uint8Array | null {
    if (bytes === 0 || offset + bytes > this.#file.length) return null;
    const core = this.#core;
    const { x } = core;
    const ptr = core.put(this.#file.subarray(offset, offset + bytes));
    const block = x.cacheAdmit(
      this.#table.number,
      offset,
      ptr,
      bytes,
      HEAT_SCAN,
    );
    if (block === 0) {
      if (x.cacheFailure() !== OUT_OF_MEMORY) return null;
      throw new RangeError("out of memory for a block of the LSM store");
    }
    const contents = core.bytes(x.blockData(block), x.blockBytesOf(block));
    x.cacheUnpin(block);
    return contents;
  }

  /** Decodes a corrupt block as far as that goes: as it is, and as LZ4. */
  #guessKeys(offset: number, bytes: number): Uint8Array[] {
    const core = this.#core;
    const payload = this.#file.subarray(offset, offset + bytes - TRAILER_BYTES);
    // The length in the trailer may be what is corrupt.
    const room = Math.min(COMPRESSED_BYTES_MAX, 256 * payload.length);
    const ptr = core.put(payload, new Uint8Array(room));
    const target = ptr + payload.length;
    core.x.lz4Decompress(ptr, payload.length, target, room);
    return [payload, core.bytes(target, room)].flatMap(leadingEntries)
      .flatMap(([key, value]) => value === null ? [] : [key]);
  }
}

/** The entries of a block whose checksum is right. */
function validEntries(block: Uint8Array): BlockEntry[] {
  const view = new DataView(block.buffer, block.byteOffset, block.length);
  const restarts = view.getUint32(block.length - 4, true);
  return leadingEntries(block.subarray(0, block.length - 4 - 4 * restarts));
}

/** Entries from the start of some bytes, up to the first that is malformed. */
function leadingEntries(bytes: Uint8Array): BlockEntry[] {
  const entries: BlockEntry[] = [];
  const reader = new VarintReader(bytes);
  let previous = new Uint8Array();
  while (reader.at < bytes.length) {
    const [shared, rest, tag] = [reader.next(), reader.next(), reader.next()];
    const valueAt = reader.at + rest;
    const end = valueAt + Math.floor(tag / 2);
    if (shared > previous.length || end > bytes.length) break;
    const key = new Uint8Array(shared + rest);
    key.set(previous.subarray(0, shared));
    key.set(bytes.subarray(reader.at, valueAt), shared);
    if (entries.length > 0 && compareBytes(key, previous) === 0) break;
    entries.push([key, tag % 2 === 1 ? null : bytes.subarray(valueAt, end)]);
    previous = key;
    reader.at = end;
  }
  return entries;
}

class VarintReader {
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Infinity if there is no whole varint. */
  next(): number {
    let value = 0;
    for (
      let shift = 0;
      shift < 35 && this.at < this.#bytes.length;
      shift += 7
    ) {
      const byte = this.#bytes[this.at++];
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    return Infinity;
  }
}
