/** A Bloom filter computed the plain way, with a division for every bit. Items are byte strings. */

import { Buffer } from "node:buffer";

const u64 = (value: bigint): bigint => BigInt.asUintN(64, value);
const u32 = (value: bigint): bigint => BigInt.asUintN(32, value);

function littleEndian(bytes: string): bigint {
  return [...bytes].reduceRight(
    (sum, char) => sum << 8n | BigInt(char.charCodeAt(0)),
    0n,
  );
}

function murmur64(item: string, seed: bigint): bigint {
  const factor = 0xc6a4a7935bd1e995n;
  let hash = seed ^ u64(BigInt(item.length) * factor);
  for (let at = 0; at < item.length; at += 8) {
    let word = littleEndian(item.slice(at, at + 8));
    if (at + 8 <= item.length) {
      word = u64(word * factor);
      word = u64((word ^ word >> 47n) * factor);
    }
    hash = u64((hash ^ word) * factor);
  }
  hash = u64((hash ^ hash >> 47n) * factor);
  return hash ^ hash >> 47n;
}

function murmur32(item: string, seed: bigint): bigint {
  const factor = 0x5bd1e995n;
  let hash = seed ^ BigInt(item.length);
  for (let at = 0; at < item.length; at += 4) {
    let word = littleEndian(item.slice(at, at + 4));
    if (at + 4 <= item.length) {
      word = u32(word * factor);
      hash = u32(hash * factor ^ (word ^ word >> 24n) * factor);
    } else hash = u32((hash ^ word) * factor);
  }
  hash = u32((hash ^ hash >> 13n) * factor);
  return hash ^ hash >> 15n;
}

export const FLAGS = { exactSize: 1, hash64: 4, nonscaling: 8 } as const;

/** The two hashes of an item. */
export function hashesOf(item: string, flags: number): [bigint, bigint] {
  const [hash, seed] = flags & FLAGS.hash64
    ? [murmur64, 0xc6a4a7935bd1e995n]
    : [murmur32, 0x9747b28cn];
  const first = hash(item, seed);
  return [first, hash(item, first)];
}

/** The bit positions of an item in an array of `bitCount` bits. */
export function positionsOf(
  item: string,
  flags: number,
  hashCount: number,
  bitCount: number,
): number[] {
  const [first, second] = hashesOf(item, flags);
  return Array.from(
    { length: hashCount },
    (_, i) => Number(u64(first + BigInt(i) * second) % BigInt(bitCount)),
  );
}

/** A sub-filter; tests of corrupt input overwrite its fields. */
export interface ModelSubFilter {
  capacity: number;
  errorRate: number;
  hashCount: number;
  bitsPerItem: number;
  bitCount: number;
  exponent: number;
  count: number;
  bytes: Buffer;
}

function subFilter(
  capacity: number,
  errorRate: number,
  flags: number,
): ModelSubFilter {
  const bitsPerItem = -Math.log(errorRate) / 0.480453013918201;
  let wanted = capacity * bitsPerItem;
  let exponent = 0;
  if ((flags & FLAGS.exactSize) === 0) {
    exponent = Math.floor(Math.log2(wanted)) + 1;
    capacity += Math.trunc(Math.trunc(2 ** exponent - wanted) / bitsPerItem);
    wanted = 2 ** exponent;
  }
  const bitCount = Math.ceil(Math.trunc(wanted) / 64) * 64;
  return {
    ...{ capacity, errorRate, bitsPerItem, bitCount, exponent, count: 0 },
    hashCount: Math.ceil(0.693147180559945 * bitsPerItem),
    bytes: Buffer.alloc(bitCount / 8),
  };
}

/** A scalable filter. */
export class ModelFilter {
  readonly subFilters: ModelSubFilter[];

  constructor(
    errorRate: number,
    capacity: number,
    public expansion = 2,
    public flags: number = FLAGS.exactSize | FLAGS.hash64,
  ) {
    const firstRate = flags & FLAGS.nonscaling ? errorRate : errorRate / 2;
    this.subFilters = [subFilter(capacity, firstRate, flags)];
  }

  get count(): number {
    return this.subFilters.reduce((sum, { count }) => sum + count, 0);
  }

  #positions(sub: ModelSubFilter, item: string): number[] {
    const bitCount = sub.exponent === 0 ? sub.bitCount : 2 ** sub.exponent;
    return positionsOf(item, this.flags, sub.hashCount, bitCount);
  }

  has(item: string): boolean {
    return this.subFilters.some((sub) =>
      this.#positions(sub, item).every((p) => sub.bytes[p >> 3] >> (p & 7) & 1)
    );
  }

  /** Whether the item was new, or `full`. */
  add(item: string): boolean | "full" {
    if (this.has(item)) return false;
    let sub = this.subFilters.at(-1)!;
    if (sub.count >= sub.capacity) {
      if (this.flags & FLAGS.nonscaling) return "full";
      const capacity = sub.capacity * this.expansion;
      sub = subFilter(capacity, sub.errorRate / 2, this.flags);
      this.subFilters.push(sub);
    }
    for (const p of this.#positions(sub, item)) {
      sub.bytes[p >> 3] |= 1 << (p & 7);
    }
    sub.count++;
    return true;
  }

  /** The first chunk of `BF.SCANDUMP`. */
  header(): string {
    const { count, expansion, flags, subFilters } = this;
    return integer(count, 8) + integer(subFilters.length, 4) +
      integer(flags, 4) + integer(expansion, 4) +
      subFilters.map((sub) =>
        integer(Math.floor(sub.bitCount / 8), 8) + integer(sub.bitCount, 8) +
        integer(sub.count, 8) + double(sub.errorRate) +
        double(sub.bitsPerItem) + integer(sub.hashCount, 4) +
        integer(sub.capacity, 8) + integer(sub.exponent, 1)
      ).join("");
  }

  /** The value as RDB has it, from its type byte on, in an encoding version. */
  rdb(version = 4): string {
    const since = (first: number, ...values: number[]): string =>
      version >= first
        ? values.map((one) => `\x02${length(one)}`).join("")
        : "";
    return "\x07\x81\x30\x16\xe5\xa2\x89\xbe\xf8" + integer(version, 1) +
      since(0, this.count, this.subFilters.length) + since(2, this.flags) +
      since(4, this.expansion) +
      this.subFilters.map((sub) =>
        since(0, sub.capacity) + `\x04${double(sub.errorRate)}` +
        since(0, sub.hashCount) + `\x04${double(sub.bitsPerItem)}` +
        since(1, sub.bitCount, sub.exponent) +
        `\x05${length(sub.bytes.length)}${sub.bytes.toString("latin1")}` +
        since(0, sub.count)
      ).join("") + "\x00";
  }
}

function integer(value: number, byteCount: number): string {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes.toString("latin1", 0, byteCount);
}

function double(value: number): string {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value);
  return bytes.toString("latin1");
}

/** An RDB length in its longest form. */
function length(value: number): string {
  return `\x81${[...integer(value, 8)].reverse().join("")}`;
}
