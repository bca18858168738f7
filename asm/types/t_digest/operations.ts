/** The operations that every type has, for t-digests (types/table.ts). */
import { free, usableSize } from "../../base/memory";
import { DefragCursor } from "../../base/relocation";
import { digestMix, digestMixNumber } from "../../base/sha1";
import { addKeepingKernel } from "../../commands/kernels";
import { ENCODING_RAW } from "../../keyspace/entry";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { writeRestore } from "../../rewrite/restore";
import { loaded, registerModule, registerType } from "../table";
import { laneTDigestAdd } from "./add";
import { digestFree, digestNew, sortedCopy } from "./digest";
import { bytesFor, capacityOf, isValid, TDigest, tDigestOf } from "./layout";
import { loadDigest, MODULE_TYPE, saveDigest, VERSIONS_READ } from "./rdb";
import { TYPE_T_DIGEST } from "./tag";

/** Results of `check`. */
const CHECK_BLOCK: u32 = 1;
const CHECK_COUNTS: u32 = 2;
const CHECK_CENTROIDS: u32 = 3;

@unmanaged
export class TDigestOperations {
  /** A digest is one block. */
  length(_encoding: u32, _value: u32): u32 {
    return 1;
  }

  memory(_encoding: u32, value: u32): f64 {
    return <f64>usableSize(value);
  }

  copy(_encoding: u32, value: u32): u32 {
    const digest = changetype<TDigest>(value);
    const copy = changetype<u32>(digestNew(digest.compression));
    if (copy != 0) memory.copy(copy, value, bytesFor(digest.count));
    return copy;
  }

  freeSome(_encoding: u32, value: u32, _limit: u32): bool {
    digestFree(changetype<TDigest>(value));
    return false;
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
    const copy = sortedCopy(tDigestOf(entry));
    if (!copy) return false;
    const start = <u32>offsetof<TDigest>("weight");
    digestMixNumber(digest, copy.compression);
    digestMix(digest, changetype<u32>(copy) + start, bytesFor(copy.count) - start);
    free(changetype<u32>(copy));
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const digest = tDigestOf(entry);
    const capacity = capacityOf(digest.compression);
    if (usableSize(changetype<u32>(digest)) < bytesFor(capacity)) return CHECK_BLOCK;
    if (digest.count > capacity || digest.mergedCount > digest.count) return CHECK_COUNTS;
    return isValid(digest) ? 0 : CHECK_CENTROIDS;
  }
}

export function registerTDigest(): void {
  const type = registerType<TDigestOperations>(TYPE_T_DIGEST);
  // The caller moves the only block.
  type.defrag = (_encoding: u32, _value: u32, _cursor: DefragCursor): bool => false;
  registerModule(TYPE_T_DIGEST, MODULE_TYPE, VERSIONS_READ);
  addKeepingKernel("tdigest.add", laneTDigestAdd);
}
