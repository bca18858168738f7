/** Figures of the table that holds the keys of a database: O(1), in a cluster O(slots). */
import { databaseDict } from "./database";
import { DICT_BYTES, dictResizing } from "../structures/dict/dict";
import {
  dictBuckets,
  dictChains,
  dictLeavingBytes,
  dictOverhead,
} from "../structures/dict/dict_figures";
import { hasSlots } from "./key_hash";
import { slotKeysAreSettled, slotKeysOwnBytes, slotKeysSum } from "./slot_keys";

/** A figure of all dicts that a database has. */
function sum(db: u32, figure: (dict: u32) => f64): f64 {
  const keys = databaseDict(db);
  return hasSlots ? slotKeysSum(keys, figure) : figure(keys);
}

/** Bytes of the table, without the entries. */
export function databaseOverhead(db: u32): f64 {
  const keys = databaseDict(db);
  if (!hasSlots) return dictOverhead(keys);
  return slotKeysOwnBytes(keys) + slotKeysSum(keys, (dict) => dictOverhead(dict) - <f64>DICT_BYTES);
}

/** Bytes that resizing will give up; 0 while not resizing. */
export function databaseLeavingBytes(db: u32): f64 {
  if (hasSlots && slotKeysAreSettled(databaseDict(db))) return 0;
  return sum(db, dictLeavingBytes);
}

export function databaseIsResizing(db: u32): bool {
  return sum(db, (dict) => dictResizing(dict) ? 1 : 0) != 0;
}

export function databaseBuckets(db: u32): f64 {
  return sum(db, (dict) => <f64>dictBuckets(dict));
}

let chainLength: u32 = 0;

/** `dictChains` of the table. */
export function databaseChains(db: u32, length: u32): f64 {
  chainLength = length;
  return sum(db, (dict) => <f64>dictChains(dict, chainLength));
}
