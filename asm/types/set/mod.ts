/** Sets as values: what `types/table.ts` asks of every type. */
import { usableSize } from "../../base/memory";
import { dictCount } from "../../structures/dict/dict";
import { dictOverhead } from "../../structures/dict/dict_figures";
import { memberHeaderBytes } from "../../structures/dict/element";
import { ENCODING_HASHTABLE, ENCODING_PAGED, ENCODING_TABLE } from "../../keyspace/entry";
import { tableUsage } from "../../structures/field_table/table";
import { eachBegin, eachNext } from "./each";
import { viewLength, viewPtr } from "./member";
import { valueDrop } from "../value";
import { TYPE_SET } from "./tag";
import { pagedUsage } from "../../paged/value";

/** Members of a large set whose bytes stand for all. */
const SAMPLE: u32 = 1000;

/** Bytes of all blocks; of a large set, as far as its first members tell. */
export function setUsage(encoding: u32, ptr: u32): f64 {
  if (encoding == ENCODING_TABLE) return tableUsage(ptr);
  if (encoding == ENCODING_PAGED) return pagedUsage(ptr);
  if (encoding != ENCODING_HASHTABLE) return <f64>usableSize(ptr);
  const count = dictCount(ptr);
  let bytes: f64 = 0;
  let seen: u32 = 0;
  eachBegin(encoding, ptr);
  while (seen < SAMPLE && eachNext()) {
    // The block begins with the header of the member's length.
    bytes += <f64>usableSize(viewPtr - memberHeaderBytes(viewLength));
    seen++;
  }
  if (seen != 0) bytes *= <f64>count / <f64>seen;
  return dictOverhead(ptr) + bytes;
}

/** Frees a dict of members that is no key's value; a large one lazily. */
export function memberDictDrop(dict: u32): void {
  valueDrop(TYPE_SET, ENCODING_HASHTABLE, dict);
}
