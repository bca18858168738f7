/** The header of a filter's dump, whose layout is drawn in asm/types/bloom/header.ts. */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";

const HEAD_BYTES = 20;
const HEAD = { count: 0, flags: 12, expansion: 16 } as const;
const RECORD_BYTES = 53;
const RECORD = {
  bytes: 0,
  count: 16,
  errorRate: 24,
  hashCount: 40,
  capacity: 44,
} as const;
const FLAG_HASH_64 = 4;
const FLAG_NONSCALING = 8;

/** The parameters of one sub-filter. */
export interface SubFilter {
  readonly bytes: bigint;
  readonly count: bigint;
  readonly errorRate: number;
  readonly hashCount: number;
  readonly capacity: bigint;
}

/** All of a filter except its bits. */
export interface Header {
  readonly count: bigint;
  readonly hashBits: 32 | 64;
  /** Undefined if the filter does not scale. */
  readonly expansion: number | undefined;
  /** The oldest comes first. */
  readonly subFilters: readonly SubFilter[];
}

/** The header of an entry's filter. Throws `OutOfMemory`, but not for a new filter. */
export function headerBytesOf(core: Core, entry: number): Uint8Array {
  const length = core.x.bloomHeaderBytes(entry);
  const ptr = core.scratch(length);
  if (ptr === 0) throw new OutOfMemory();
  core.x.bloomWriteHeader(entry, ptr);
  return core.bytes(ptr, length);
}

/** Decodes a header that the core has written. */
export function decodeHeader(bytes: Uint8Array): Header {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const flags = view.getUint32(HEAD.flags, true);
  const subFilters: SubFilter[] = [];
  for (let at = HEAD_BYTES; at < bytes.length; at += RECORD_BYTES) {
    subFilters.push({
      bytes: view.getBigUint64(at + RECORD.bytes, true),
      count: view.getBigUint64(at + RECORD.count, true),
      errorRate: view.getFloat64(at + RECORD.errorRate, true),
      hashCount: view.getUint32(at + RECORD.hashCount, true),
      capacity: view.getBigUint64(at + RECORD.capacity, true),
    });
  }
  return {
    count: view.getBigUint64(HEAD.count, true),
    hashBits: (flags & FLAG_HASH_64) === 0 ? 32 : 64,
    expansion: (flags & FLAG_NONSCALING) === 0
      ? view.getUint32(HEAD.expansion, true)
      : undefined,
    subFilters,
  };
}
