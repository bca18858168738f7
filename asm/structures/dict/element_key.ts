/** Keys of elements of any kind (element.ts), by which dicts find them. */
import { fieldKey, fieldKeyLength } from "./field";
import {
  KIND_ENTRY,
  KIND_FIELD,
  KIND_SCORED,
  memberKey,
  memberKeyLength,
} from "./element";
import { entryKey, entryKeyLength } from "../../keyspace/entry";

/** The key of an element. */
// @ts-ignore: decorator
@inline
export function elementKey(kind: u32, element: u32): u32 {
  if (kind == KIND_ENTRY) return entryKey(element);
  if (kind == KIND_FIELD) return fieldKey(element);
  return memberKey(kind == KIND_SCORED ? element + 8 : element);
}

/** The length of an element's key. */
// @ts-ignore: decorator
@inline
export function elementKeyLength(kind: u32, element: u32): u32 {
  if (kind == KIND_ENTRY) return entryKeyLength(element);
  if (kind == KIND_FIELD) return fieldKeyLength(element);
  return memberKeyLength(kind == KIND_SCORED ? element + 8 : element);
}
