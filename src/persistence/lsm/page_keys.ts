/** The keys of pages, and the start of a paged value's head (docs/internals/formats/lsm.md). */

import { strict as assert } from "node:assert";
import {
  MODULE_ID_BYTES,
  PAGE_KEY_BYTES,
  RDB_MODULE_2,
  SPACE_OF_PAGES,
  VALUE_EXPIRES,
  VALUE_HEAD_BYTES,
  VALUE_PAGED,
} from "../../core/mod.ts";
import { type KeyRange, spaceRange } from "./spaces.ts";

/** The page whose value is the key of the value's head. */
export const OWNER_PAGE = 0;
/** Bytes at the start of a stored value that `pagedHeadOf` needs. */
export const HEAD_START_BYTES: number = VALUE_HEAD_BYTES + 8 + 16;
/** The keys of all pages. */
export const PAGES: KeyRange = spaceRange(SPACE_OF_PAGES >>> 0);

const ID_AT = 4;
const NUMBER_AT = 12;

/** The first fields of a paged value's head. */
export interface PagedHead {
  readonly id: number;
  /** The numbers of its pages are below this. */
  readonly nextPage: number;
}

export function pageKey(id: number, page: number): Uint8Array<ArrayBuffer> {
  assert.ok(id >= 0 && page >= 0, "the ID and the number of a page are valid");
  const bytes = new Uint8Array(PAGE_KEY_BYTES);
  const view = new DataView(bytes.buffer);
  bytes.set(PAGES.from);
  view.setBigUint64(ID_AT, BigInt(id));
  view.setBigUint64(NUMBER_AT, BigInt(page));
  return bytes;
}

/** The pages of the values from `first` to `last`, both included. */
export function valuesRange(first: number, last: number): KeyRange {
  return {
    from: pageKey(first, OWNER_PAGE),
    to: pageKey(last + 1, OWNER_PAGE),
  };
}

/** The ID of the value that a page belongs to. */
export function idOfPage(key: Uint8Array): number {
  assert.equal(key.length, PAGE_KEY_BYTES, "the length of a page's key");
  return Number(new DataView(key.buffer, key.byteOffset).getBigUint64(ID_AT));
}

/** The head in the stored value of a database's key; undefined if the value is not paged. */
export function pagedHeadOf(value: Uint8Array): PagedHead | undefined {
  if ((value[1] & VALUE_PAGED) === 0) return undefined;
  const at = VALUE_HEAD_BYTES + ((value[1] & VALUE_EXPIRES) !== 0 ? 8 : 0) +
    (value[0] === RDB_MODULE_2 ? MODULE_ID_BYTES : 0);
  const view = new DataView(value.buffer, value.byteOffset, value.length);
  return {
    id: Number(view.getBigUint64(at, true)),
    nextPage: Number(view.getBigUint64(at + 8, true)),
  };
}
