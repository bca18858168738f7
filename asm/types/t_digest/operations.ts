/** The operations that every type has, for t-digests (types/table.ts). */
import { piece, PIECE_BYTES } from "../../base/digest_piece";
import { free, usableSize } from "../../base/memory";
import { DefragCursor } from "../../base/relocation";
import { digestMix, digestMixNumber } from "../../base/sha1";
import { addKeepingKernel } from "../../commands/kernels";
import { ENCODING_PAGED, ENCODING_RAW } from "../../keyspace/entry";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedBytesNew } from "../../paged/bytes";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { HEAD_REST, pagedRest, restOf } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { SAVING_SLOT, scratchFree } from "../../paged/scratch";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";
import { readRaw } from "../../rdb/input";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { expect, expectMemory } from "../../rdb/module_checks";
import { putRaw } from "../../rdb/out";
import { writeRestore } from "../../rewrite/restore";
import { loaded, registerModule, registerType } from "../table";
import { laneTDigestAdd } from "./add";
import { T_DIGEST_COMPRESSION_MAX } from "./constants";
import { digestFree, digestNew, pageOut, sortedCopy, wholeOf } from "./digest";
import { bytesFor, capacityOf, HEADER_BYTES, isValid, TDigest, tDigestOf } from "./layout";
import { loadDigest, MODULE_TYPE, saveDigest, VERSIONS_READ } from "./rdb";
import { TYPE_T_DIGEST } from "./tag";

/** Results of `check`. */
const CHECK_BLOCK: u32 = 1;
const CHECK_COUNTS: u32 = 2;
const CHECK_CENTROIDS: u32 = 3;

/** A read sorts all centroids, so a digest stays whole for longer than other values. */
const WEIGHT_SHARE: f64 = 1.0 / 16;

/** Gives a head a `rest` with the header of a digest; 0 when out of memory. */
function restLike(paged: u32, digest: TDigest): u32 {
  const rest = changetype<u32>(digestNew(digest.compression, paged));
  store<u32>(paged, rest, HEAD_REST);
  if (rest == 0) return 0;
  memory.copy(rest, changetype<u32>(digest), HEADER_BYTES);
  changetype<TDigest>(rest).pages = paged;
  return rest;
}

/** It never pauses, because a digest has at most 10 MB. */
function bulkLoad(paged: u32, entry: u32, _progress: BulkLoad): bool {
  if (restLike(paged, tDigestOf(entry)) == 0) hostPageFailed(PAGE_NO_MEMORY);
  pageOut(changetype<TDigest>(pagedRest(paged)), tDigestOf(entry));
  return true;
}

/** The stored `rest` is the header as it is in memory. Its `pages` mean nothing. */
function loadRest(paged: u32): u32 {
  const header = changetype<TDigest>(readRaw(HEADER_BYTES));
  if (!expect(header.compression - 1 < T_DIGEST_COMPRESSION_MAX && header.count <= capacityOf(header.compression))) return 0;
  expectMemory(restLike(paged, header) != 0);
  return pagedRest(paged);
}

@unmanaged
export class TDigestOperations {
  /** A digest is one block. */
  length(_encoding: u32, _value: u32): u32 {
    return 1;
  }

  memory(encoding: u32, value: u32): f64 {
    return encoding == ENCODING_PAGED ? pagedUsage(value) : <f64>usableSize(value);
  }

  copy(encoding: u32, value: u32): u32 {
    if (encoding == ENCODING_PAGED) {
      const paged = pagedCopy(value);
      if (restLike(paged, changetype<TDigest>(pagedRest(value))) == 0) hostPageFailed(PAGE_NO_MEMORY);
      return paged;
    }
    const digest = changetype<TDigest>(value);
    const copy = changetype<u32>(digestNew(digest.compression));
    if (copy != 0) memory.copy(copy, value, bytesFor(digest.count));
    return copy;
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (restOf(encoding, value) != 0) digestFree(changetype<TDigest>(restOf(encoding, value)));
    if (encoding != ENCODING_PAGED) return false;
    store<u32>(value, 0, HEAD_REST);
    return pagedFreeSome(value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveDigest(tDigestOf(entry));
  }

  load(_rdbType: u32, _version: u32): u64 {
    return loaded(ENCODING_RAW, changetype<u32>(loadDigest()));
  }

  rewrite(entry: u32): bool {
    writeRestore(entry);
    return false;
  }

  /** Covers what RDB holds: the fields from `weight` on, and the sorted centroids. */
  digest(digest: u32, entry: u32): bool {
    const start = <u32>offsetof<TDigest>("weight");
    const value = tDigestOf(entry);
    if (piece.isBounded && bytesFor(value.count) > <u32>PIECE_BYTES) {
      // Centroids have a common order only when all are sorted, so the totals stand for them.
      digestMix(digest, changetype<u32>(value) + start, <u32>offsetof<TDigest>() - start);
      return true;
    }
    const copy = sortedCopy(value);
    if (!copy) return false;
    digestMixNumber(digest, copy.compression);
    digestMix(digest, changetype<u32>(copy) + start, bytesFor(copy.count) - start);
    free(changetype<u32>(copy));
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const digest = tDigestOf(entry);
    const capacity = capacityOf(digest.compression);
    if (digest.pages == 0 && usableSize(changetype<u32>(digest)) < bytesFor(capacity)) return CHECK_BLOCK;
    if (digest.count > capacity || digest.mergedCount > digest.count) return CHECK_COUNTS;
    const code = isValid(wholeOf(digest)) ? 0 : CHECK_CENTROIDS;
    scratchFree(SAVING_SLOT);
    return code;
  }
}

export function registerTDigest(): void {
  const type = registerType<TDigestOperations>(TYPE_T_DIGEST);
  // The caller moves the only block.
  type.defrag = (_encoding: u32, _value: u32, _cursor: DefragCursor): bool => false;
  registerModule(TYPE_T_DIGEST, MODULE_TYPE, VERSIONS_READ);
  const paged = pagedOperations(TYPE_T_DIGEST);
  paged.weight = (entry: u32): f64 => <f64>bytesFor(tDigestOf(entry).count) * WEIGHT_SHARE;
  paged.create = (): u32 => pagedBytesNew(TYPE_T_DIGEST);
  paged.bulkLoad = bulkLoad;
  paged.savePiece = (entry: u32, _rdbType: u32): bool => {
    saveDigest(tDigestOf(entry));
    return false;
  };
  paged.saveRest = (paged: u32): void => putRaw(pagedRest(paged), HEADER_BYTES);
  paged.loadRest = loadRest;
  addKeepingKernel("tdigest.add", laneTDigestAdd);
}
