/** The operations that every type has, for Count-Min sketches (types/table.ts). */
import { usableSize } from "../../base/memory";
import { DefragCursor } from "../../base/relocation";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { ENCODING_RAW } from "../../keyspace/entry";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { writeRestore } from "../../rewrite/restore";
import { loaded, registerModule, registerType } from "../table";
import { laneCmsIncrby, laneCmsQuery } from "./lane";
import { loadSketch, MODULE_TYPE, saveSketch, VERSION } from "./rdb";
import {
  areValid,
  blockBytes,
  countersOf,
  Sketch,
  sketchFree,
  sketchNew,
  sketchOf,
} from "./sketch";
import { TYPE_COUNT_MIN } from "./tag";

/** Results of `check`. */
const CHECK_DIMENSIONS: u32 = 1;
const CHECK_BLOCK: u32 = 2;

@unmanaged
export class CountMinOperations {
  /** A sketch is freed as one block. */
  length(_encoding: u32, _value: u32): u32 {
    return 1;
  }

  memory(_encoding: u32, value: u32): f64 {
    return <f64>usableSize(value);
  }

  copy(_encoding: u32, value: u32): u32 {
    const sketch = changetype<Sketch>(value);
    return changetype<u32>(sketchNew(sketch.width, sketch.depth, sketch.count, countersOf(sketch)));
  }

  freeSome(_encoding: u32, value: u32, _limit: u32): bool {
    sketchFree(changetype<Sketch>(value));
    return false;
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveSketch(sketchOf(entry));
  }

  load(_rdbType: u32, _version: u32): u64 {
    return loaded(ENCODING_RAW, changetype<u32>(loadSketch()));
  }

  rewrite(entry: u32): bool {
    writeRestore(entry);
    return false;
  }

  digest(digest: u32, entry: u32): bool {
    const sketch = sketchOf(entry);
    digestMix(digest, changetype<u32>(sketch), blockBytes(sketch));
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const sketch = sketchOf(entry);
    if (!areValid(sketch.width, sketch.depth)) return CHECK_DIMENSIONS;
    return usableSize(changetype<u32>(sketch)) < blockBytes(sketch) ? CHECK_BLOCK : 0;
  }
}

/** A sketch points to no other block. Having the operation lets the caller move the sketch itself. */
function sketchDefrag(_encoding: u32, _value: u32, _cursor: DefragCursor): bool {
  return false;
}

export function registerCountMin(): void {
  const type = registerType<CountMinOperations>(TYPE_COUNT_MIN);
  type.defrag = sketchDefrag;
  registerModule(TYPE_COUNT_MIN, MODULE_TYPE, 1 << VERSION);
  addReadingKernel("cms.query", laneCmsQuery);
  addKeepingKernel("cms.incrby", laneCmsIncrby);
}
