/** Indexes of arrays among the arguments of a command. */
import { looseU64, parseLooseU64 } from "../../../base/loose_number";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import { arrayLength } from "../array";
import { NOWHERE } from "../layout";

/** Reads the number in an argument, a C string. */
function parse(argument: u32): bool {
  const ptr = argPtr(argument);
  let length: u32 = 0;
  while (length < argLength(argument) && load<u8>(ptr + length) != 0) length++;
  return parseLooseU64(ptr, length);
}

/** The index in an argument, or NOWHERE if it is none. */
export function indexAt(argument: u32): u64 {
  return parse(argument) ? looseU64() : NOWHERE;
}

/** Whether an argument is where a cursor may be: at an index, or behind the last. */
export function arrayCursorIsValid(argument: u32): bool {
  return parse(argument);
}

/** Whether every `step`th argument from one on is an index. */
export function arrayIndexesAreValid(first: u32, step: u32): bool {
  for (let i = first; i < frameArgc; i += step) {
    if (indexAt(i) == NOWHERE) return false;
  }
  return true;
}

export function arrayIndexIsValid(argument: u32): bool {
  return indexAt(argument) != NOWHERE;
}

const FIRST: u32 = 0x2d;
const LAST: u32 = 0x2b;

/** Whether an argument has only this byte. */
function isMark(argument: u32, mark: u32): bool {
  return argLength(argument) == 1 && <u32>load<u8>(argPtr(argument)) == mark;
}

/** Whether an argument is an index, or `-` or `+`, the array's ends. */
export function arrayBoundIsValid(argument: u32): bool {
  return isMark(argument, FIRST) || isMark(argument, LAST) ||
    indexAt(argument) != NOWHERE;
}

/** The index that a bound stands for in an array that is not empty. */
export function boundAt(array: u32, argument: u32): u64 {
  if (isMark(argument, FIRST)) return 0;
  return isMark(argument, LAST) ? arrayLength(array) - 1 : indexAt(argument);
}
