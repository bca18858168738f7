/**
 * The matrix of a projection in RDB. The usual matrix takes no memory, but four bytes per
 * entry in Redis's encoding, so a long one is saved as an empty string.
 *
 * Redis, and AiKv up to 0.6.0, write it whole; the latter states its length modulo 2^32.
 * The loader of files checks and skips such a matrix piece by piece (src/persistence/rdb/load.ts).
 */
import { allocCopy } from "../../base/blocks";
import { at, inputPause, inputResume, read32, readLength, textLength, textPtr } from "../../rdb/input";
import { MODULE_STRING } from "../../rdb/layout";
import { moduleId } from "../../rdb/module_id";
import { putModuleBytes, readModuleUnsigned } from "../../rdb/module_value";
import { outReserve, putLength } from "../../rdb/out";
import { problem, PROBLEM_MEMORY, PROBLEM_SHORT, PROBLEM_VECTORS, problemNote, problemReset } from "../../rdb/problem";
import { DIMENSION_MAX } from "../../structures/hnsw/layout";
import { matrixSigned, matrixValue } from "./given";
import { graphOf, SET_INPUT, SET_MATRIX } from "./layout";

/** The name of the module type, Redis's version of its encoding, and that of a set without its matrix. */
export const VECTOR_SET_MODULE: string = "vectorset";
export const VECTOR_SET_VERSION: u32 = 0;
export const VERSION_WITHOUT_MATRIX: u32 = 1;

/** Flags of a vector set: parts that it has. */
export const VECTORS_HAVE_MATRIX: u32 = 1;
export const VECTORS_HAVE_ATTRIBUTES: u32 = 2;

const SHORT_BYTES_MAX: u64 = 16 * 1024 * 1024;
/** A long matrix that begins with so many entries of the usual one must have all of them. */
const SAMPLE_ENTRIES: u32 = 64;

function matrixBytes(rows: u32, columns: u32): u64 {
  return <u64>rows * <u64>columns << 2;
}

function isLong(rows: u32, columns: u32): bool {
  return matrixBytes(rows, columns) > SHORT_BYTES_MAX;
}

/** How many of some entries equal those of the usual matrix from its entry `first` on. */
function usualCount(ptr: u32, count: u32, columns: u32, first: u64): u32 {
  const scale = matrixValue(columns, 0, 0);
  let row = <u32>(first / columns);
  let column = <u32>(first % columns);
  for (let i: u32 = 0; i < count; i++) {
    if (load<f32>(ptr + (i << 2)) != matrixSigned(scale, row, column)) return i;
    if (++column < columns) continue;
    column = 0;
    row++;
  }
  return count;
}

export function omitsMatrix(set: u32): bool {
  return load<u32>(set, SET_MATRIX) == 0 && isLong(graphOf(set).dimension, load<u32>(set, SET_INPUT));
}

/** Writes the string with the matrix of a projected set, row by row. */
export function putMatrix(set: u32): void {
  const rows: u32 = omitsMatrix(set) ? 0 : graphOf(set).dimension;
  const columns = load<u32>(set, SET_INPUT);
  const matrix = load<u32>(set, SET_MATRIX);
  // A matrix that is in memory has less than 4 GiB.
  if (matrix != 0) return putModuleBytes(matrix, <u32>matrixBytes(rows, columns));
  putLength(MODULE_STRING);
  putLength(matrixBytes(rows, columns));
  const scale = matrixValue(columns, 0, 0);
  for (let row: u32 = 0; row < rows; row++) {
    const to = outReserve(columns << 2);
    for (let column: u32 = 0; column < columns && to != 0; column++) {
      store<f32>(to + (column << 2), matrixSigned(scale, row, column));
    }
  }
}

/** Takes the string last read as the matrix of a new set, which keeps it unless it is the usual one. */
export function takeMatrix(set: u32): void {
  const rows = graphOf(set).dimension;
  const columns = load<u32>(set, SET_INPUT);
  if (textLength == 0 && isLong(rows, columns)) return;
  if (<u64>textLength != matrixBytes(rows, columns)) return problemNote(PROBLEM_VECTORS);
  const usual = usualCount(textPtr, textLength >> 2, columns, 0);
  if (usual == textLength >> 2) return;
  if (usual >= SAMPLE_ENTRIES && isLong(rows, columns)) return problemNote(PROBLEM_VECTORS);
  const matrix = allocCopy(textPtr, textLength);
  if (matrix == 0) return problemNote(PROBLEM_MEMORY);
  store<u32>(set, matrix, SET_MATRIX);
}

// ------------------------------------------------- skipping a long matrix in a file

@unmanaged
export class LongMatrix {
  /** The addresses of its stated length and of its first entry. */
  lengthPtr: u32;
  entriesPtr: u32;
  columns: u32;
  entryCount: u64;
  skippedCount: u64;
}

/** The matrix that `longMatrixFollows` has found, and the one that is being skipped. */
export const foundMatrix: LongMatrix = changetype<LongMatrix>(memory.data(offsetof<LongMatrix>(), 8));
const skipped: LongMatrix = changetype<LongMatrix>(memory.data(offsetof<LongMatrix>(), 8));

function readsLongMatrix(): bool {
  const rows = readModuleUnsigned(PROBLEM_VECTORS);
  // The count and the settings.
  readModuleUnsigned(PROBLEM_VECTORS);
  readModuleUnsigned(PROBLEM_VECTORS);
  if ((readModuleUnsigned(PROBLEM_VECTORS) & VECTORS_HAVE_MATRIX) == 0) return false;
  const columns = readModuleUnsigned(PROBLEM_VECTORS);
  if (rows > columns || columns > <u64>DIMENSION_MAX || !isLong(<u32>rows, <u32>columns)) return false;
  if (readLength() != MODULE_STRING) return false;
  foundMatrix.lengthPtr = at;
  if (<u32>readLength() != <u32>matrixBytes(<u32>rows, <u32>columns)) return false;
  foundMatrix.entriesPtr = at;
  foundMatrix.columns = <u32>columns;
  foundMatrix.entryCount = rows * columns;
  for (let column: u32 = 0; column < SAMPLE_ENTRIES; column++) {
    if (reinterpret<f32>(read32()) != matrixValue(<u32>columns, 0, column)) return false;
  }
  return true;
}

/**
 * Whether the value behind this module ID is a vector set with a long usual matrix. The input
 * stays where it is. PROBLEM_SHORT if it ends before that is known.
 */
export function longMatrixFollows(id: u64): bool {
  if (problem != 0 || id != moduleId(VECTOR_SET_MODULE, VECTOR_SET_VERSION)) return false;
  const place = inputPause();
  const follows = readsLongMatrix() && problem == 0;
  // The decoder reports what is corrupt.
  if (problem != PROBLEM_SHORT) problemReset();
  inputResume(place);
  return follows;
}

/** Begins to skip the matrix that was found last. */
export function matrixSkipBegin(): void {
  memory.copy(changetype<u32>(skipped), changetype<u32>(foundMatrix), offsetof<LongMatrix>());
}

/** Skips the next entries in a window, and returns their bytes; 0 if the first is not the usual one. */
export function matrixSkip(ptr: u32, length: u32): u32 {
  const most = <u32>min<u64>(length >> 2, skipped.entryCount - skipped.skippedCount);
  const count = usualCount(ptr, most, skipped.columns, skipped.skippedCount);
  skipped.skippedCount += count;
  return count << 2;
}

export function matrixIsSkipped(): bool {
  return skipped.skippedCount == skipped.entryCount;
}
