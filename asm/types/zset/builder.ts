/**
 * A sorted set that one command builds, with the undo log suspended. It begins as a large
 * set, and is paged once it has grown. Its elements go into one of its two structures, and
 * `finish` derives the other.
 */
import { siphash } from "../../base/siphash";
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { atOnce } from "../../paged/bulk_load";
import { dictScan, emittedAt, emittedCount, emittedLost, emittedReset } from "../../structures/dict/dict_scan";
import { valueFree } from "../value";
import { largeAdd, largeAddUnordered, largeDict, largeLength, largeNew, largeOrder, largeWeight } from "./large";
import { belongsSmall } from "./limits";
import { listpackOf } from "./mod";
import { BY_MEMBER, BY_SCORE, pagedAddTo, pagedCreate } from "./paged";
import { pagedAddLarge, pagedDerive } from "./paged_fill";
import { ENCODING_SKIPLIST, TYPE_ZSET } from "./tag";

/** Puts the elements of the dict in order; false when out of memory. */
function putInOrder(large: u32): bool {
  let cursor: u32 = 0;
  do {
    emittedReset();
    cursor = dictScan(largeDict(large), cursor);
    if (emittedLost) return false;
    for (let i: u32 = 0; i < emittedCount; i++) {
      if (!largeOrder(large, emittedAt(i))) return false;
    }
  } while (cursor != 0);
  return true;
}

/**
 * A builder is static memory. Its methods return false when a large set is out of memory,
 * and a paged one throws. After false, `discard` follows.
 */
@unmanaged
export class ZsetBuilder {
  /** The weight from which the set is paged. */
  bytesMax: f64;
  encoding: u32;
  /** The set, or 0 if there is none. */
  value: u32;
  /** The length of the longest member. */
  lengthMax: u32;
  /** BY_MEMBER if members can be looked up and given other scores until `finish`, or BY_SCORE. */
  index: u32;

  begin(index: u32, bytesMax: f64): bool {
    // A throw leaves a large set here, and `pagedAbort` frees a paged one.
    if (this.encoding == ENCODING_SKIPLIST) this.discard();
    this.bytesMax = bytesMax;
    this.encoding = ENCODING_SKIPLIST;
    this.value = largeNew();
    this.lengthMax = 0;
    this.index = index;
    return this.value != 0;
  }

  /** Adds a member that is not there. */
  add(ptr: u32, length: u32, score: f64): bool {
    const value = this.value;
    if (this.encoding == ENCODING_PAGED) return pagedAddTo(value, this.index, ptr, length, score);
    const isAdded = this.index == BY_SCORE
      ? largeAdd(value, ptr, length, score)
      : largeAddUnordered(value, ptr, length, score, siphash(ptr, length)) != 0;
    return isAdded && this.noteAdded(length);
  }

  /** A member of a length has been added to the large set. */
  @inline
  noteAdded(length: u32): bool {
    if (length > this.lengthMax) this.lengthMax = length;
    return largeWeight(this.value) < this.bytesMax || this.page();
  }

  private page(): bool {
    const large = this.value;
    if (belongsSmall(largeLength(large), this.lengthMax)) return true;
    if (this.index == BY_MEMBER && !putInOrder(large)) return false;
    const paged = pagedCreate();
    if (!pagedAddLarge(paged, this.index, large, atOnce())) unreachable();
    this.discard();
    this.encoding = ENCODING_PAGED;
    this.value = paged;
    return true;
  }

  /** Completes the set. For a paged one, false means that a member was added twice. */
  finish(): bool {
    if (this.encoding == ENCODING_PAGED) return pagedDerive(this.value, this.index ^ 1);
    return this.index == BY_SCORE || putInOrder(this.value);
  }

  /**
   * Hands over the finished set, which is not empty, made small where it belongs; 0 when
   * out of memory. `encoding` is its encoding.
   */
  take(): u32 {
    let value = this.value;
    if (this.encoding == ENCODING_SKIPLIST && belongsSmall(largeLength(value), this.lengthMax)) {
      value = listpackOf(ENCODING_SKIPLIST, value, 0, largeLength(value));
      this.discard();
      this.encoding = ENCODING_LISTPACK;
    }
    this.value = 0;
    return value;
  }

  /** Frees the set, if there is one. */
  discard(): void {
    if (this.value != 0) valueFree(TYPE_ZSET, this.encoding, this.value);
    this.value = 0;
  }
}

/** The result of the running command. */
// @ts-ignore: decorator
@lazy
export const resultBuilder: ZsetBuilder = changetype<ZsetBuilder>(memory.data(offsetof<ZsetBuilder>(), 8));

/** The set that is being loaded. A command can load a key while it has a result. */
// @ts-ignore: decorator
@lazy
export const loadBuilder: ZsetBuilder = changetype<ZsetBuilder>(memory.data(offsetof<ZsetBuilder>(), 8));
