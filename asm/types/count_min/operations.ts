/** The operations of Count-Min sketches (types/flat_type.ts). */
import { usableSize } from "../../base/memory";
import { DefragCursor } from "../../base/relocation";
import { digestFeed, digestMixInput, digestOpen } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { flatFeed } from "../../paged/flat";
import { Loading } from "../../rdb/loading";
import { putModuleEnd } from "../../rdb/module_value";
import { writePayload } from "../../rewrite/restore";
import { registerFlatType } from "../flat_type";
import { registerModule } from "../table";
import { laneCmsIncrby, laneCmsQuery } from "./lane";
import { loadSketchPart, MODULE_TYPE, saveBeforeCounters, VERSIONS_READ } from "./rdb";
import { areValid, blockBytes, counterBytes, countersOf, Sketch, sketchFree, sketchNew, sketchOf } from "./sketch";
import { TYPE_COUNT_MIN } from "./tag";

/** Results of `check`. */
const CHECK_DIMENSIONS: u32 = 1;
const CHECK_BLOCK: u32 = 2;

@unmanaged
export class CountMinOperations {
  tag(): u32 {
    return TYPE_COUNT_MIN;
  }

  pages(value: u32): u32 {
    return changetype<Sketch>(value).pages;
  }

  arrayCount(_value: u32): u32 {
    return 1;
  }

  arrayAt(value: u32, _index: u32): u64 {
    return countersOf(changetype<Sketch>(value));
  }

  arrayBytes(value: u32, _index: u32): u32 {
    return counterBytes(changetype<Sketch>(value));
  }

  shell(value: u32, pages: u32): u32 {
    const sketch = changetype<Sketch>(value);
    return changetype<u32>(sketchNew(sketch.width, sketch.depth, sketch.cellSize, sketch.count, pages));
  }

  saveBefore(value: u32, index: u32): void {
    if (index == 0) saveBeforeCounters(changetype<Sketch>(value));
    else putModuleEnd();
  }

  loadPart(loading: Loading): bool {
    return loadSketchPart(loading);
  }

  length(_value: u32): u32 {
    return 1;
  }

  memory(value: u32): f64 {
    return <f64>usableSize(value);
  }

  freeSome(value: u32, _limit: u32): bool {
    sketchFree(changetype<Sketch>(value));
    return false;
  }

  rewrite(entry: u32): bool {
    return writePayload(entry, <f64>counterBytes(sketchOf(entry)));
  }

  digest(digest: u32, value: u32): bool {
    const sketch = changetype<Sketch>(value);
    digestOpen();
    digestFeed(value, <u32>offsetof<Sketch>("pages"));
    flatFeed(sketch.pages, countersOf(sketch), counterBytes(sketch));
    digestMixInput(digest);
    return true;
  }

  check(value: u32): u32 {
    const sketch = changetype<Sketch>(value);
    if (!areValid(sketch.width, sketch.depth, sketch.cellSize)) return CHECK_DIMENSIONS;
    return usableSize(value) < blockBytes(sketch) ? CHECK_BLOCK : 0;
  }
}

/** A sketch points to no other block. Having the operation lets the caller move the sketch itself. */
function sketchDefrag(_encoding: u32, _value: u32, _cursor: DefragCursor): bool {
  return false;
}

export function registerCountMin(): void {
  const type = registerFlatType<CountMinOperations>();
  type.defrag = sketchDefrag;
  registerModule(TYPE_COUNT_MIN, MODULE_TYPE, VERSIONS_READ);
  addReadingKernel("cms.query", laneCmsQuery);
  addKeepingKernel("cms.incrby", laneCmsIncrby);
}
