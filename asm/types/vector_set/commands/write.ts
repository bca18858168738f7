/**
 * Commands that change vector sets. Where they tell that memory ran out, an undo log
 * must be open to take back what they have done; removing needs none.
 */
import { collectionNew } from "../../../keyspace/collection";
import { ENCODING_RAW, valuePtr } from "../../../keyspace/entry";
import { touched } from "../../../keyspace/touched";
import { argLength, argPtr } from "../../../resp/frame";
import { vectorSetFreeSome } from "../mod";
import {
  setAdd,
  setAttributes,
  setFind,
  setNew,
  setRemove,
  setReplace,
} from "../vector_set";
import { TYPE_VECTOR_SET } from "../tag";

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
  const set = setNew(dimension, quantisation, m, input);
  if (set == 0) return 0;
  const entry = collectionNew(
    db,
    key,
    keyLength,
    TYPE_VECTOR_SET,
    ENCODING_RAW,
    set,
  );
  if (entry == 0) while (vectorSetFreeSome(set, 1));
  return entry;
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
  const set = valuePtr(entry);
  const ptr = argPtr(argument);
  const length = argLength(argument);
  let element = setFind(set, ptr, length);
  const isNew = element == 0;
  if (isNew) element = setAdd(set, ptr, length, ef);
  else if (!setReplace(set, element, ef)) return FAILED;
  if (element == 0) return FAILED;
  if (
    attributes != 0 &&
    !setAttributes(set, element, argPtr(attributes), argLength(attributes))
  ) return FAILED;
  touched(db, entry, 1);
  return isNew ? 1 : 0;
}

/** VREM: 1 if there was an element of that name, else 0; -1 when out of memory for undoing it. */
export function vectorSetRemove(db: u32, entry: u32, argument: u32): i32 {
  const set = valuePtr(entry);
  const element = setFind(set, argPtr(argument), argLength(argument));
  if (element == 0) return 0;
  if (!setRemove(set, element)) return FAILED;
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
  const set = valuePtr(entry);
  const element = setFind(set, argPtr(argument), argLength(argument));
  if (element == 0) return 0;
  if (!setAttributes(set, element, argPtr(attributes), argLength(attributes))) {
    return FAILED;
  }
  touched(db, entry, 1);
  return 1;
}
