/** Vectors in the arguments of a command: one at a time, which the next calls are about. */
import { lowerByte } from "../../../base/bytes";
import { parsedF64, parseF64 } from "../../../base/float_parse";
import { parsedI64, parseI64 } from "../../../base/number";
import { entryRest } from "../../../paged/layout";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import { DIMENSION_MAX, NO_NODE } from "../../../structures/hnsw/layout";
import { given, givenDimension, giveNode, givenRoom, projectGiven } from "../given";
import { graphOf, SET_MATRIX } from "../layout";
import { setFind } from "../vector_set";

const FP32: u32 = <u32>memory.data<u8>([0x66, 0x70, 0x33, 0x32]);
const VALUES: u32 = <u32>memory.data<u8>([0x76, 0x61, 0x6c, 0x75, 0x65, 0x73]);

function isWord(argument: u32, word: u32, length: u32): bool {
  if (argLength(argument) != length) return false;
  const ptr = argPtr(argument);
  for (let i: u32 = 0; i < length; i++) {
    if (lowerByte(<u32>load<u8>(ptr + i)) != <u32>load<u8>(word + i)) return false;
  }
  return true;
}

/**
 * Takes the vector that begins at an argument, `FP32 blob` or `VALUES count value …`;
 * returns how many arguments that are, 0 if they are none, -1 when out of memory.
 */
export function vectorParse(argument: u32): i32 {
  if (argument + 1 >= frameArgc) return 0;
  const ptr = argPtr(argument + 1);
  const length = argLength(argument + 1);
  if (isWord(argument, FP32, 4)) {
    if (length == 0 || length & 3 || length > DIMENSION_MAX << 2) return 0;
    if (!givenRoom(length >> 2)) return -1;
    memory.copy(given, ptr, length);
    return 2;
  }
  if (!isWord(argument, VALUES, 6) || !parseI64(ptr, length)) return 0;
  const count = parsedI64();
  if (count < 1 || count > <i64>DIMENSION_MAX) return 0;
  if (<u32>count > frameArgc - argument - 2) return 0;
  if (!givenRoom(<u32>count)) return -1;
  for (let i: u32 = 0; i < <u32>count; i++) {
    const at = argument + 2 + i;
    if (!parseF64(argPtr(at), argLength(at), 0)) return 0;
    store<f32>(given + (i << 2), <f32>parsedF64());
  }
  return <i32>count + 2;
}

/** Components of the vector given. */
export function vectorDimension(): u32 {
  return givenDimension;
}

/** The vector given becomes that of an element: 1, 0 if there is none of that name, -1 when out of memory. */
export function vectorOfElement(entry: u32, argument: u32): i32 {
  const set = entryRest(entry);
  const number = setFind(set, argPtr(argument), argLength(argument));
  if (number == NO_NODE) return 0;
  return giveNode(graphOf(set), number) ? 1 : -1;
}

/** The vector given is projected to as many components as the entry's set keeps. */
export function vectorProject(entry: u32): void {
  const set = entryRest(entry);
  projectGiven(graphOf(set).dimension, load<u32>(set, SET_MATRIX));
}
