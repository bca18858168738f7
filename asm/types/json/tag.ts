/** The tag of JSON documents (keyspace/entry.ts). */
import { ENCODING_RAW } from "../../keyspace/entry";

/** Redis's OBJ_MODULE: there JSON is a module's type. */
export const TYPE_JSON: u32 = 5;

// @ts-ignore: decorator
@inline
export function isDocumentTag(tag: u32): bool {
  return tag == TYPE_JSON;
}

/** Whether an entry holds a JSON document that is not paged. */
// @ts-ignore: decorator
@inline
export function entryIsDocument(entry: u32): bool {
  return <u32>load<u8>(entry) == (TYPE_JSON | ENCODING_RAW << 4);
}
