/**
 * PFSELFTEST: grows a HyperLogLog beside a model, which has one byte per register, and
 * compares the two whenever the number of elements has doubled. It is deterministic.
 */
import { alloc, free } from "../../../base/memory";
import {
  cardinality,
  countOf,
  countUnion,
  elementIndex,
  elementValue,
  EMPTY_BYTES,
  isDense,
  lookAt,
  REGISTERS,
  union,
  unionClear,
  unionMerge,
  writeEmpty,
} from "../../../structures/hyperloglog";
import {
  editBlock,
  editData,
  editLength,
  editSet,
  SPLIT_BYTES,
} from "../hyperloglog_edit";

/** Results of `hllSelfTest`. */
const PASSED: u32 = 0;
const BAD_REGISTER: u32 = 1;
const SPARSE_NOT_USED: u32 = 2;
const DISAGREEMENT: u32 = 3;
const BIG_ERROR: u32 = 4;
const OUT_OF_MEMORY: u32 = 5;

const ELEMENTS: u32 = 1 << 22;
/** The relative error that is accepted: about four times the standard error. */
const TOLERANCE: f64 = 0.03;
const REGISTER_MAX: u32 = 63;
/** Additions to the sparse encoding take linear time, so the test leaves it at this size. */
const SPARSE_BYTES_MAX: u32 = 8192;

const ELEMENT: u32 = <u32>memory.data(8, 8);

/** Figures of the fault that was found, for the error reply. */
let detailFirst: f64 = 0;
let detailSecond: f64 = 0;
let detailThird: f64 = 0;

/** Number 0, 1 or 2 of the error of the last test that failed. */
export function hllSelfTestDetail(index: u32): f64 {
  return index == 0 ? detailFirst : index == 1 ? detailSecond : detailThird;
}

function fail(code: u32, first: f64, second: f64, third: f64): u32 {
  detailFirst = first;
  detailSecond = second;
  detailThird = third;
  return code;
}

/** Raises a register in both the model and the HyperLogLog; false when out of memory. */
function raise(model: u32, index: u32, value: u32): bool {
  store<u8>(model + index, max<u32>(load<u8>(model + index), value));
  return editSet(index, value) >= 0;
}

/** Compares the registers and the estimate with the model's, and leaves the estimate in `cardinality`. */
function compare(model: u32): u32 {
  unionClear();
  if (!unionMerge(editData, editLength)) return DISAGREEMENT;
  for (let i: u32 = 0; i < REGISTERS; i++) {
    const expected = load<u8>(model + i);
    const actual = load<u8>(union + i);
    if (actual != expected) return fail(BAD_REGISTER, <f64>i, <f64>expected, <f64>actual);
  }
  countUnion();
  const estimate = cardinality;
  return countOf(editData, editLength) && cardinality == estimate ? PASSED : DISAGREEMENT;
}

function testGrowth(model: u32, bytesMax: u32): u32 {
  for (let count: u32 = 1; count <= ELEMENTS; count++) {
    store<u32>(ELEMENT, count);
    lookAt(ELEMENT, 4);
    if (!raise(model, elementIndex, elementValue)) return OUT_OF_MEMORY;
    if (popcnt(count) != 1) continue;
    const result = compare(model);
    if (result != PASSED) return result;
    const error = abs(<f64>cardinality - <f64>count);
    if (error > ceil(TOLERANCE * <f64>count)) return fail(BIG_ERROR, <f64>count, error, 0);
    if (isDense(editData) && EMPTY_BYTES + count * SPLIT_BYTES <= bytesMax) return SPARSE_NOT_USED;
  }
  return PASSED;
}

/** Covers the values that hashes rarely give. A stride of three meets every alignment in a byte. */
function testHighValues(model: u32): u32 {
  let result = PASSED;
  for (let value: u32 = 1; value <= REGISTER_MAX && result == PASSED; value++) {
    for (let index = value % 3; index < REGISTERS; index += 3) {
      if (!raise(model, index, value)) return OUT_OF_MEMORY;
    }
    result = compare(model);
  }
  return result;
}

/** Runs the test with a limit for the sparse encoding. Returns 0, or what failed. */
export function hllSelfTest(bytesMax: u32): u32 {
  bytesMax = min(bytesMax, SPARSE_BYTES_MAX);
  const model = alloc(REGISTERS);
  editBlock(alloc(EMPTY_BYTES), EMPTY_BYTES, bytesMax);
  let result = OUT_OF_MEMORY;
  if (model != 0 && editData != 0) {
    memory.fill(model, 0, REGISTERS);
    writeEmpty(editData);
    result = testGrowth(model, bytesMax);
    if (result == PASSED) result = testHighValues(model);
  }
  free(model);
  free(editData);
  return result;
}
