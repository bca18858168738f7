/** Digests as module values of the type `TDIS-TYPE` (docs/internals/formats/rdb.md). */
import { free } from "../../base/memory";
import { expect, readUnsigned } from "../../rdb/module_checks";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleUnsigned,
  readModuleDouble,
  readModuleEnd,
} from "../../rdb/module_value";
import { outFail } from "../../rdb/out";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { T_DIGEST_COMPRESSION_MAX } from "./constants";
import { append, digestFree, digestNew, sortedCopy } from "./digest";
import { capacityOf, centroidAt, isValid, TDigest, WEIGHT_MAX } from "./layout";

export const MODULE_TYPE: string = "TDIS-TYPE";
const VERSION: u32 = 0;
export const VERSIONS_READ: u32 = 1 << VERSION;

/** Writes every centroid, sorted but not compressed: the form has no place for unmerged ones. */
export function saveDigest(stored: TDigest): void {
  const digest = sortedCopy(stored);
  if (!digest) return outFail();
  putModuleId(MODULE_TYPE, VERSION);
  putModuleDouble(<f64>digest.compression);
  putModuleDouble(digest.min);
  putModuleDouble(digest.max);
  putModuleUnsigned(capacityOf(digest.compression));
  putModuleUnsigned(digest.count);
  putModuleUnsigned(0);
  putModuleUnsigned(digest.compressions);
  putModuleDouble(digest.weight);
  putModuleDouble(0);
  for (let i: u32 = 0; i < digest.count; i++) putModuleDouble(centroidAt(digest, i).mean);
  for (let i: u32 = 0; i < digest.count; i++) putModuleDouble(centroidAt(digest, i).weight);
  putModuleEnd();
  free(changetype<u32>(digest));
}

/** Reads a double; -0 becomes 0. */
function readDouble(): f64 {
  return readModuleDouble(PROBLEM_MODULE_CORRUPT) + 0;
}

function loadFields(digest: TDigest): void {
  digest.min = readDouble();
  digest.max = readDouble();
  const capacity = readUnsigned();
  const count = readUnsigned();
  const unmergedCount = readUnsigned();
  digest.compressions = readUnsigned();
  digest.weight = readDouble();
  const unmergedWeight = readDouble();
  expect(capacity == capacityOf(digest.compression) && count <= capacity);
  expect(digest.compressions <= <u64>WEIGHT_MAX);
  if (problem != 0) return;
  digest.count = <u32>count;
  for (let i: u32 = 0; i < digest.count; i++) centroidAt(digest, i).mean = readDouble();
  for (let i: u32 = 0; i < digest.count; i++) centroidAt(digest, i).weight = readDouble();
  // Redis leaves a sole observation unmerged, and saves it only as the minimum and maximum.
  if (count == 0 && unmergedCount == 1 && unmergedWeight == 1) append(digest, digest.min, 1);
  else expect(unmergedCount == 0 && unmergedWeight == 0);
  digest.mergedCount = digest.count;
  digest.mergedWeight = digest.weight;
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
  expect(isValid(digest));
}

/** Reads what follows the module ID; null if there is a problem. */
export function loadDigest(): TDigest | null {
  const compression = readDouble();
  expect(compression >= 1 && compression <= T_DIGEST_COMPRESSION_MAX && compression == floor(compression));
  if (problem != 0) return null;
  const digest = digestNew(<u32>compression);
  if (!digest) {
    problemNote(PROBLEM_MEMORY);
    return null;
  }
  loadFields(digest);
  if (problem == 0) return digest;
  digestFree(digest);
  return null;
}
