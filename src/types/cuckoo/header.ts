/** The header of a filter's dump, whose layout is drawn in asm/types/cuckoo/header.ts. */

import { type Core, CUCKOO_HEADER_BYTES } from "../../core/mod.ts";

const OFFSETS = {
  items: 0,
  buckets: 8,
  deletions: 16,
  subFilters: 24,
  bucketSize: 32,
  iterations: 34,
  expansion: 36,
} as const;

/** All of a filter except its slots. `buckets` are those of the oldest sub-filter. */
export type Header = Readonly<Record<keyof typeof OFFSETS, bigint>>;

/** The header of an entry's filter. */
export function headerBytesOf(core: Core, entry: number): Uint8Array {
  return core.bytes(core.x.cuckooHeader(entry), CUCKOO_HEADER_BYTES);
}

/** The decoded header of an entry's filter. */
export function headerOf(core: Core, entry: number): Header {
  const view = new DataView(headerBytesOf(core, entry).buffer);
  return {
    items: view.getBigUint64(OFFSETS.items, true),
    buckets: view.getBigUint64(OFFSETS.buckets, true),
    deletions: view.getBigUint64(OFFSETS.deletions, true),
    subFilters: view.getBigUint64(OFFSETS.subFilters, true),
    bucketSize: BigInt(view.getUint16(OFFSETS.bucketSize, true)),
    iterations: BigInt(view.getUint16(OFFSETS.iterations, true)),
    expansion: BigInt(view.getUint16(OFFSETS.expansion, true)),
  };
}
