/**
 * The operations of a type whose bulk is in flat arrays (paged/flat.ts), in both of its forms.
 * The `rest` of a paged value is laid out as a whole one, without the arrays.
 *
 * `T` is an `@unmanaged` class without fields. Its methods take a whole value or a `rest`:
 *
 *   tag()                        the type's tag
 *   pages(value)                 the head, or 0
 *   arrayCount(value), arrayAt(value, index), arrayBytes(value, index)
 *   shell(value, pages)          a copy for that head, with zeros in its arrays; 0 when out of memory
 *   saveBefore(value, index)     writes the RDB before an array, or behind the last
 *   loadPart(loading)            as in paged/operations.ts
 *   length(value), memory(value), freeSome(value, limit), rewrite(entry), digest(digest, value),
 *   check(value)                 as in table.ts, without what is in pages
 */
import { collectionNew } from "../keyspace/collection";
import { ENCODING_PAGED, ENCODING_RAW, entryIsPaged, valuePtr } from "../keyspace/entry";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { BULK_STEP_BYTES, BulkLoad } from "../paged/bulk_load";
import { pagedBytesCheck, pagedBytesNew, pagedSaveBytes } from "../paged/bytes";
import { FIRST_PLACE, flatWrite } from "../paged/flat";
import { hostPageFailed, PAGE_NO_MEMORY } from "../paged/host";
import { entryRest, HEAD_REST, pagedRest, pagedTree, restOf, treeLength } from "../paged/layout";
import { pagedOperations } from "../paged/operations";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../paged/value";
import { readLength } from "../rdb/input";
import { MODULE_STRING, RDB_MODULE_2 } from "../rdb/layout";
import { expect } from "../rdb/module_checks";
import { moduleVersion } from "../rdb/module_id";
import { Loading } from "../rdb/loading";
import { putStringPiece } from "../rdb/long_string";
import { loadInParts, loadRestInParts } from "../rdb/module_loading";
import { putModuleString } from "../rdb/module_value";
import { putLength } from "../rdb/out";
import { argLength, argPtr } from "../resp/frame";
import { goOnAt, part, place } from "../rewrite/progress";
import { registerType, typeOfModule, TypeOperations } from "./table";
import { valueFree } from "./value";

/** Copies the arrays of a whole value to a whole shell. */
function fill<T>(value: u32, shell: u32): void {
  const type = changetype<T>(0);
  for (let i: u32 = 0; i < type.arrayCount(value); i++) {
    flatWrite(0, type.arrayAt(shell, i), <u32>type.arrayAt(value, i), type.arrayBytes(value, i));
  }
}

/** The part of the progress is an array, and the place an offset in it. */
function bulkLoad<T>(paged: u32, value: u32, progress: BulkLoad): void {
  const type = changetype<T>(0);
  if (pagedRest(paged) == 0) giveShell<T>(paged, value);
  for (; progress.part < type.arrayCount(value); progress.nextPart()) {
    const from = <u32>type.arrayAt(value, progress.part);
    const to = type.arrayAt(pagedRest(paged), progress.part);
    const length = type.arrayBytes(value, progress.part);
    for (let at = <u32>progress.place; at < length; at += BULK_STEP_BYTES) {
      if (progress.pausesAt(paged, at)) return;
      flatWrite(paged, to + at, from + at, min<u32>(length - at, BULK_STEP_BYTES));
      progress.spend(BULK_STEP_BYTES);
    }
  }
}

/** Gives a head a shell of a value as its `rest`. */
function giveShell<T>(paged: u32, value: u32): void {
  store<u32>(paged, changetype<T>(0).shell(value, paged), HEAD_REST);
  if (pagedRest(paged) == 0) hostPageFailed(PAGE_NO_MEMORY);
}

/** Writes the next piece of an array. Returns `done` for the next; 0 after the last. */
function saveArray<T>(value: u32, index: u32, done: u32): u32 {
  const type = changetype<T>(0);
  const at = type.arrayAt(value, index);
  const length = type.arrayBytes(value, index);
  if (done == 0) putLength(MODULE_STRING);
  if (type.pages(value) != 0) return pagedSaveBytes(type.pages(value), at - FIRST_PLACE, length, done);
  return putStringPiece(<u32>at, length, done);
}

/** The part of the progress is an array, and the place an offset in it. */
function savePiece<T>(entry: u32): bool {
  const value = entryRest(entry);
  if (place == 0) changetype<T>(0).saveBefore(value, part);
  if (part == changetype<T>(0).arrayCount(value)) return false;
  const done = saveArray<T>(value, part, place);
  goOnAt(part + <u32>(done == 0), done);
  return true;
}

@unmanaged
export class FlatOperations<T> {
  length(encoding: u32, value: u32): u32 {
    const rest = restOf(encoding, value);
    const records = encoding == ENCODING_PAGED ? treeLength(pagedTree(value, 0)) : 0;
    return records + (rest == 0 ? 0 : changetype<T>(0).length(rest));
  }

  memory(encoding: u32, value: u32): f64 {
    return changetype<T>(0).memory(restOf(encoding, value)) + (encoding == ENCODING_PAGED ? pagedUsage(value) : 0);
  }

  copy(encoding: u32, value: u32): u32 {
    const wasOpen = undoSuspend();
    const copy = encoding == ENCODING_PAGED ? pagedCopy(value) : changetype<T>(0).shell(value, 0);
    if (encoding == ENCODING_PAGED) giveShell<T>(copy, pagedRest(value));
    else if (copy != 0) fill<T>(value, copy);
    undoResume(wasOpen);
    return copy;
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    const rest = restOf(encoding, value);
    if (rest != 0 && changetype<T>(0).freeSome(rest, limit)) return true;
    if (encoding != ENCODING_PAGED) return false;
    store<u32>(value, 0, HEAD_REST);
    return pagedFreeSome(value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    const type = changetype<T>(0);
    const value = entryRest(entry);
    for (let i: u32 = 0; i < type.arrayCount(value); i++) {
      type.saveBefore(value, i);
      if (!entryIsPaged(entry)) putModuleString(<u32>type.arrayAt(value, i), type.arrayBytes(value, i));
      else for (let done = saveArray<T>(value, i, 0); done != 0;) done = saveArray<T>(value, i, done);
    }
    type.saveBefore(value, type.arrayCount(value));
  }

  load(_rdbType: u32, version: u32): u64 {
    return loadInParts(changetype<T>(0).tag(), version);
  }

  rewrite(entry: u32): bool {
    return changetype<T>(0).rewrite(entry);
  }

  digest(digest: u32, entry: u32): bool {
    return changetype<T>(0).digest(digest, entryRest(entry));
  }

  check(_db: u32, entry: u32): u32 {
    const value = entryRest(entry);
    const pages = changetype<T>(0).pages(value);
    if (pages != (entryIsPaged(entry) ? valuePtr(entry) : 0)) return 903;
    const code = changetype<T>(0).check(value);
    return code != 0 || pages == 0 ? code : pagedBytesCheck(pages, u64.MAX_VALUE);
  }
}

/** `registerType` of such a type, with its paged operations. */
export function registerFlatType<T>(): TypeOperations {
  const tag = changetype<T>(0).tag();
  const paged = pagedOperations(tag);
  paged.weight = (entry: u32): f64 => changetype<T>(0).memory(valuePtr(entry));
  paged.create = (): u32 => pagedBytesNew(changetype<T>(0).tag());
  paged.bulkLoad = (paged: u32, entry: u32, progress: BulkLoad): bool => {
    bulkLoad<T>(paged, valuePtr(entry), progress);
    return true;
  };
  paged.savePiece = (entry: u32, _rdbType: u32): bool => savePiece<T>(entry);
  paged.loadPart = (loading: Loading): bool => changetype<T>(0).loadPart(loading);
  paged.saveRest = (paged: u32): void => {
    const type = changetype<T>(0);
    for (let i: u32 = 0; i <= type.arrayCount(pagedRest(paged)); i++) type.saveBefore(pagedRest(paged), i);
  };
  paged.loadRest = (paged: u32): u32 => {
    const id = readLength();
    const tag = changetype<T>(0).tag();
    return expect(typeOfModule(id) == <i32>tag) ? loadRestInParts(tag, moduleVersion(id), paged) : 0;
  };
  return registerType<FlatOperations<T>>(tag);
}

/**
 * Stores a new value under the absent key at argument 1: a whole one, or the `rest` of `pages`.
 * Returns its entry. Out of memory, which `value` 0 also means, it frees both and returns 0.
 */
export function flatStore(db: u32, tag: u32, pages: u32, value: u32): u32 {
  if (pages != 0) store<u32>(pages, value, HEAD_REST);
  const encoding = pages == 0 ? ENCODING_RAW : ENCODING_PAGED;
  const ptr = pages == 0 ? value : pages;
  const entry = value == 0 ? 0 : collectionNew(db, argPtr(1), argLength(1), tag, encoding, ptr);
  if (entry == 0 && ptr != 0) valueFree(tag, encoding, ptr);
  return entry;
}
