/**
 * Inputs of ZUNION and its kin: sorted sets, and sets, whose members count with
 * a score of 1. The one place to say how a type is read.
 */
import { entryEncoding, entryIs, valuePtr } from "../../keyspace/entry";
import { lpNext } from "../../structures/listpack";
import { lpIndexFind } from "../../structures/listpack_index";
import { eachBegin, eachNext } from "../set/each";
import { viewAsText, viewLength, viewPtr } from "../set/member";
import { setCard, setHas } from "../set/set";
import { foundScore, isPaged, isSmall, zsetCount, zsetFind } from "./edit";
import { scoreAt } from "./small";
import { walkByHash, walkFrom, walkLength, walkNext, walkPtr, walkScore } from "./walk";
import { entryIsSet } from "../set/tag";
import { TYPE_ZSET } from "./tag";

/** The element the reading is at, or the score of the one looked for. */
export let inputPtr: u32 = 0;
export let inputLength: u32 = 0;
export let inputScore: f64 = 0;

/** Of a member of a set. */
const SET_SCORE: f64 = 1;

let isSet: bool = false;
let isAtEnd: bool = true;

/** Whether the value of an entry can be read. */
export function inputAccepts(entry: u32): bool {
  return entryIs(entry, TYPE_ZSET) || entryIsSet(entry);
}

/** Elements of an input; of no key, 0, there are none. */
export function inputCount(entry: u32): u32 {
  if (entry == 0) return 0;
  return entryIsSet(entry) ? setCard(entry) : zsetCount(entry);
}

/**
 * Begins to read an input. One is read at a time. A paged one is read in the order of
 * hashes, in which other paged inputs and a paged result have their members too.
 */
export function inputOpen(entry: u32): void {
  isAtEnd = inputCount(entry) == 0;
  if (isAtEnd) return;
  isSet = entryIsSet(entry);
  if (isSet) eachBegin(entryEncoding(entry), valuePtr(entry));
  else if (isPaged(entry)) walkByHash(valuePtr(entry), 0);
  else walkFrom(entryEncoding(entry), valuePtr(entry), 0, false);
}

function nextOfSet(): bool {
  if (!eachNext()) return false;
  viewAsText();
  inputPtr = viewPtr;
  inputLength = viewLength;
  inputScore = SET_SCORE;
  return true;
}

/** Goes to the next element; false at the end. */
export function inputNext(): bool {
  if (isAtEnd) return false;
  if (isSet) return nextOfSet();
  if (!walkNext()) return false;
  inputPtr = walkPtr;
  inputLength = walkLength;
  inputScore = walkScore;
  return true;
}

/** Looks a member up while another input may be read; its score is in `inputScore`. `lpIndexForget` comes first. */
export function inputFind(entry: u32, ptr: u32, length: u32): bool {
  if (entry == 0) return false;
  if (entryIsSet(entry)) {
    inputScore = SET_SCORE;
    return setHas(entry, ptr, length);
  }
  if (isSmall(entry)) {
    const at = lpIndexFind(valuePtr(entry), ptr, length, 1);
    if (at != 0) inputScore = scoreAt(lpNext(valuePtr(entry), at));
    return at != 0;
  }
  if (!zsetFind(entry, ptr, length)) return false;
  inputScore = foundScore;
  return true;
}
