/**
 * Extracts a large value as commands that add some of its elements each, so that the
 * host never holds all of it and no command blocks a server for long. A type that is not
 * listed here is extracted whole.
 *
 * A command is written to the output (out.ts) as its name and its arguments without the
 * key, each as a u64 length and the bytes.
 */
import { F64_TEXT_BYTES_MAX, writeF64 } from "../base/float_print";
import { free } from "../base/memory";
import { lpFirst, lpLength, lpNext, lpPtr, lpView } from "../structures/listpack";
import { at, inputBegin, read64, readLength, readString, textLength, textPtr } from "./input";
import {
  CONTAINER_PACKED,
  CONTAINER_PLAIN,
  RDB_HASH,
  RDB_LIST,
  RDB_LIST_QUICKLIST_2,
  RDB_SET,
  RDB_ZSET_2,
} from "./layout";
import {
  outFailed,
  outTruncate,
  put64Bits,
  putByte,
  putRaw,
  rdbOutLength,
  rdbOutReset,
} from "./out";
import { takeListpack } from "./packs";
import {
  problem,
  PROBLEM_LISTPACK,
  PROBLEM_MEMORY,
  PROBLEM_QUICKLIST,
  PROBLEM_SHORT,
  PROBLEM_ZSET_NAN,
  problemNote,
  problemReset,
} from "./problem";

/** A command ends with the element that takes it to one of these limits. */
const COMMAND_BYTES: u32 = 256 * 1024;
const COMMAND_ARGUMENTS: u32 = 2048;

const scoreText: u32 = <u32>memory.data(F64_TEXT_BYTES_MAX);

let valueType: u32 = 0;
/** Elements of the value, or nodes of a list, that have not been extracted. */
export let piecesLeft: u64 = 0;
let argumentCount: u32 = 0;

/** The command that adds elements to a value of an RDB type; empty if there is none. */
function commandOf(type: u32): string {
  if (type == RDB_LIST || type == RDB_LIST_QUICKLIST_2) return "RPUSH";
  if (type == RDB_SET) return "SADD";
  if (type == RDB_HASH) return "HSET";
  return type == RDB_ZSET_2 ? "ZADD" : "";
}

/** Whether values of an RDB type can be extracted in pieces. */
export function piecesHave(type: u32): bool {
  return commandOf(type).length > 0;
}

/** Reads the number of elements of a value; false if there is a problem. */
export function piecesBegin(type: u32): bool {
  const count = readLength();
  if (problem != 0) return false;
  valueType = type;
  piecesLeft = count;
  return true;
}

function putArgument(ptr: u32, length: u32): void {
  put64Bits(<u64>length);
  putRaw(ptr, length);
  argumentCount++;
}

function copyString(): void {
  if (readString()) putArgument(textPtr, textLength);
}

function copyScoredMember(): void {
  readString();
  const score = reinterpret<f64>(read64());
  if (isNaN<f64>(score)) problemNote(PROBLEM_ZSET_NAN);
  if (problem != 0) return;
  putArgument(scoreText, writeF64(scoreText, score));
  putArgument(textPtr, textLength);
}

function copyListNode(): void {
  const container = readLength();
  if (container == CONTAINER_PLAIN) return copyString();
  if (container != CONTAINER_PACKED) problemNote(PROBLEM_QUICKLIST);
  readString();
  const pack = takeListpack(PROBLEM_LISTPACK);
  if (pack == 0) return;
  // An empty node could leave a command without arguments.
  if (lpFirst(pack) == 0) problemNote(PROBLEM_QUICKLIST);
  for (let element = lpFirst(pack); element != 0; element = lpNext(pack, element)) {
    lpView(element);
    putArgument(lpPtr, lpLength);
  }
  free(pack);
}

function copyElement(): void {
  if (valueType == RDB_ZSET_2) copyScoredMember();
  else if (valueType == RDB_LIST_QUICKLIST_2) copyListNode();
  else copyString();
  if (valueType == RDB_HASH) copyString();
  if (outFailed()) problemNote(PROBLEM_MEMORY);
}

/**
 * Writes a command with the next elements that are complete in a window, and returns the
 * bytes that they take there. It is PROBLEM_SHORT if there is not even one.
 */
export function piecesNext(ptr: u32, length: u32): u32 {
  rdbOutReset();
  const name = commandOf(valueType);
  put64Bits(<u64>name.length);
  for (let i = 0; i < name.length; i++) putByte(name.charCodeAt(i));
  argumentCount = 0;
  inputBegin(ptr, length);
  let consumed: u32 = 0;
  while (
    piecesLeft > 0 && rdbOutLength() < COMMAND_BYTES && argumentCount < COMMAND_ARGUMENTS
  ) {
    const written = rdbOutLength();
    copyElement();
    if (problem != 0) {
      outTruncate(written);
      break;
    }
    consumed = at - ptr;
    piecesLeft--;
  }
  if (problem == PROBLEM_SHORT && consumed > 0) problemReset();
  return consumed;
}
