/**
 * Commands that change vector sets. Where they tell that memory ran out, an undo log
 * must be open to take back what they have done; removing needs none.
 */
import { collectionAdopt } from "../../../keyspace/collection";
import { ENCODING_RAW } from "../../../keyspace/entry";
import { touched } from "../../../keyspace/touched";
import { entryRest } from "../../../paged/layout";
import { argLength, argPtr } from "../../../resp/frame";
import { NO_NODE } from "../../../structures/hnsw/layout";
import { setCount } from "../layout";
import { TYPE_VECTOR_SET } from "../tag";
import { setAdd, setAttributes, setFind, setNew, setRemove, setReplace } from "../vector_set";

const FAILED: i32 = -1;

/** The key, which is not there, holds a vector set of nothing; 0 when out of memory. */
export function vectorSetCreate(
  db: u32,
  key: u32,
  keyLength: u32,
  dimension: u32,
  quantisation: u32,
  m: u32,
  input: u32,
): u32 {
  const set = setNew(dimension, quantisation, m, input, 0);
  return collectionAdopt(db, key, keyLength, TYPE_VECTOR_SET, ENCODING_RAW, set);
}

/**
 * VADD: puts the vector given under the name in an argument; 1 if that is new, 0 if
 * not, -1 when out of memory. `attributes` is an argument, or 0 if none are given.
 */
export function vectorSetAdd(
  db: u32,
  entry: u32,
  argument: u32,
  ef: u32,
  attributes: u32,
): i32 {
  const set = entryRest(entry);
  const ptr = argPtr(argument);
  const length = argLength(argument);
  const found = setFind(set, ptr, length);
  const isNew = found == NO_NODE;
  const number = isNew ? setCount(set) : found;
  if (!(isNew ? setAdd(set, ptr, length, ef) : setReplace(set, number, ef))) return FAILED;
  if (
    attributes != 0 &&
    !setAttributes(set, number, argPtr(attributes), argLength(attributes))
  ) return FAILED;
  touched(db, entry, 1);
  return isNew ? 1 : 0;
}

/** VREM: 1 if there was an element of that name, else 0; -1 when out of memory for undoing it. */
export function vectorSetRemove(db: u32, entry: u32, argument: u32): i32 {
  const set = entryRest(entry);
  const number = setFind(set, argPtr(argument), argLength(argument));
  if (number == NO_NODE) return 0;
  if (!setRemove(set, number)) return FAILED;
  touched(db, entry, 1);
  return 1;
}

/** VSETATTR: 1 if there is an element of that name, else 0; -1 when out of memory. */
export function vectorSetPutAttributes(
  db: u32,
  entry: u32,
  argument: u32,
  attributes: u32,
): i32 {
  const set = entryRest(entry);
  const number = setFind(set, argPtr(argument), argLength(argument));
  if (number == NO_NODE) return 0;
  if (!setAttributes(set, number, argPtr(attributes), argLength(attributes))) {
    return FAILED;
  }
  touched(db, entry, 1);
  return 1;
}
