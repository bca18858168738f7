/**
 * The table of types: a row of operations for each tag. Code that handles values of any
 * type calls through it and names no type; hot paths of one type call its functions directly.
 *
 * A type is a folder `types/<type>/` and its lines in registry.ts. The folder has:
 *
 *   tag.ts         TYPE_<TYPE>, a free tag (keyspace/entry.ts), and encodings of its own
 *   constants.ts   numbers for the host, which build.ts writes to `wasm/constants.ts`
 *   exports.ts     functions for the host
 *   operations.ts  an exported `@unmanaged` class without fields, with a method for each required
 *                  operation of `TypeOperations`, and a function that calls `registerType`
 *
 * That function also sets the optional operations, declares what `load` reads
 * (`registerRdbType`, `registerModule`), and adds kernels (commands/kernels.ts).
 * A class that lacks a required operation does not compile. A tag, RDB type or module name
 * that is taken traps when the core is instantiated, and an unregistered tag when it is used.
 *
 * `value` is the pointer in the entry; of a string that is not paged, it is the entry.
 * `rdbType`, `save` and `rewrite` can run in the middle of another command, so they must
 * leave shared walks and views alone (rdb/out.ts).
 */
import { DefragCursor } from "../base/relocation";
import { entryType, TAG_COUNT, tagIndex, tagIsEscaped } from "../keyspace/entry";
import { MODULE_VERSION_BITS, moduleId, moduleVersion } from "../rdb/module_id";

/** The result of a search for a type that found none. */
export const NO_TYPE: i32 = -1;

/** A row of the table. An optional operation that a type does not set is null. */
@unmanaged
export class TypeOperations {
  /** The number of elements. A value of many is freed lazily. */
  length!: (encoding: u32, value: u32) => u32;
  /** The bytes of all blocks of the value; an estimate if it is large. */
  memory!: (encoding: u32, value: u32) => f64;
  /** A deep copy, or 0 when out of memory. It records nothing in the undo log. */
  copy!: (encoding: u32, value: u32) => u32;
  /** Frees about `limit` elements, and the value with the last; true while more remain. */
  freeSome!: (encoding: u32, value: u32, limit: u32) => bool;
  /** The RDB type (RDB_*) that AiKv saves the value as. */
  rdbType!: (entry: u32) => u32;
  /** Writes the value as a result of `rdbType` or `olderRdbType`, without that byte. */
  save!: (entry: u32, rdbType: u32) => void;
  /**
   * Reads and validates a value, and returns `loaded(…)`. A module's ID has been read and
   * had `version`. After a problem (rdb/problem.ts) nothing is left allocated and the value is 0.
   */
  load!: (rdbType: u32, version: u32) => u64;
  /** Writes the next commands that recreate the value (rewrite/progress.ts); true while more remain. */
  rewrite!: (entry: u32) => bool;
  /** Adds the value, or its current piece (base/digest_piece.ts), to a digest; false when out of memory. */
  digest!: (digest: u32, entry: u32) => bool;
  /** Checks the invariants: 0, or a code for the one that is violated. */
  check!: (db: u32, entry: u32) => u32;

  /** Derived: frees a value of at most `limit` elements in one indirect call; false if it has more. */
  freeIfSmall!: (encoding: u32, value: u32, limit: u32) => bool;

  /** Optional: the RDB type to save instead of `rdbType` for a reader other than AiKv (FORM_*). */
  olderRdbType: ((rdbType: u32, form: u32) => u32) | null;
  /** Optional: whether that reader can hold a value that is saved at `saved` as `rdbType`. */
  savedFits: ((rdbType: u32, saved: u32, form: u32) => bool) | null;
  /** Optional: writes AUX fields in front of the key's record in a snapshot. */
  saveAux: ((entry: u32, rdbType: u32) => void) | null;
  /** Optional: applies those fields to the value that was loaded after them. */
  loadAux: ((encoding: u32, value: u32) => void) | null;
  /**
   * Optional: whether a long value may be extracted as commands that add some elements each
   * (rdb/extract_pieces.ts), for AiKv or for any Redis. Without it, it may for AiKv only.
   */
  isDivisible: ((rdbType: u32, isForAikv: bool) => bool) | null;
  /** Optional: writes those commands for a piece that is not decoded as a value of its own. */
  extractPiece: ((isFirst: bool) => void) | null;
  /**
   * Optional, for elements whose order differs between nodes: passes about `count` names to
   * `elementNameAdd` (digest.ts), with the cursors of SCAN. `digest` then only stops at a full piece.
   */
  scanNames: ((entry: u32, cursor: f64, count: u32) => f64) | null;
  /** With `scanNames`: the number of names, in any encoding. */
  countNames: ((entry: u32) => u32) | null;
  /** With `scanNames`: adds the element of a name to a digest, if it exists. */
  digestElement: ((digest: u32, entry: u32, name: u32, length: u32) => void) | null;
  /** Optional: passes all elements to `sortAdd`; false when out of memory. */
  sortLoad: ((entry: u32) => bool) | null;
  /** Optional: the dict of the value's members, or 0, for the fast lane to prefetch from. */
  memberDict: ((encoding: u32, value: u32) => u32) | null;
  /**
   * Optional: relocates the blocks that the value points to, until `workIsOver` (base/relocation.ts);
   * true while more remain. The caller moves the block at `value`, to which only the entry
   * may point. It is not called for paged values. Without it, all blocks of the value stay.
   */
  defrag: ((encoding: u32, value: u32, cursor: DefragCursor) => bool) | null;

  /** Whether commands name the member at argument 2 even if more arguments follow. */
  isMemberFirst: bool;
  /** Whether `INFO keysizes` counts the type (keyspace/sizes.ts). */
  hasSizeClasses: bool;
  /** A bit for each FORM_* whose reader has no such type. */
  refusedForms: u32;
  /** The module ID with version 0, or 0 if Redis has the type built in. */
  moduleId: u64;
  /** A bit for each version of the module's encoding that `load` reads. */
  moduleVersions: u32;
  /** The tag plus one, or 0 in a free row. */
  tagPlusOne: u32;
}

const ROW_BYTES: u32 = 128;
const rows: u32 = <u32>memory.data(TAG_COUNT * ROW_BYTES, 64);

/** RDB types are below this, including Valkey's own (rdb/dialect.ts). */
const RDB_TYPE_COUNT: u32 = 512;
/** For each RDB type, a u16: the tag plus one of the type that reads it, or 0. */
const readers: u32 = <u32>memory.data(RDB_TYPE_COUNT * 2, 2);

// @ts-ignore: decorator
@inline
function rowAt(index: u32): TypeOperations {
  return changetype<TypeOperations>(rows + index * ROW_BYTES);
}

// @ts-ignore: decorator
@inline
function rowOf(tag: u32): TypeOperations {
  return rowAt(tagIndex(tag));
}

/** The operations of a registered type. */
// @ts-ignore: decorator
@inline
export function operationsOf(tag: u32): TypeOperations {
  const row = rowOf(tag);
  if (row.tagPlusOne != tag + 1) unreachable();
  return row;
}

/** The operations of an entry's type. */
// @ts-ignore: decorator
@inline
export function entryOperations(entry: u32): TypeOperations {
  return operationsOf(entryType(entry));
}

/** The result of `load`. A string or a document's text stays in the input, with a value of 0. */
// @ts-ignore: decorator
@inline
export function loaded(encoding: u32, value: u32): u64 {
  return <u64>encoding << 32 | <u64>value;
}

/** Fills the row of a tag with the methods of `T`, and returns it for the optional operations. */
export function registerType<T>(tag: u32): TypeOperations {
  if (offsetof<TypeOperations>() > ROW_BYTES) ERROR("a row is too small");
  if (offsetof<T>() != 0) ERROR("a class of operations has no fields");
  const row = rowOf(tag);
  const isTag = tag < 15 || tag < 128 && tagIsEscaped(tag);
  if (!isTag || row.tagPlusOne != 0) unreachable();
  row.tagPlusOne = tag + 1;
  row.length = (encoding: u32, value: u32): u32 =>
    changetype<T>(0).length(encoding, value);
  row.memory = (encoding: u32, value: u32): f64 =>
    changetype<T>(0).memory(encoding, value);
  row.copy = (encoding: u32, value: u32): u32 =>
    changetype<T>(0).copy(encoding, value);
  row.freeSome = (encoding: u32, value: u32, limit: u32): bool =>
    changetype<T>(0).freeSome(encoding, value, limit);
  row.freeIfSmall = (encoding: u32, value: u32, limit: u32): bool => {
    if (changetype<T>(0).length(encoding, value) > limit) return false;
    while (changetype<T>(0).freeSome(encoding, value, limit));
    return true;
  };
  row.rdbType = (entry: u32): u32 => changetype<T>(0).rdbType(entry);
  row.save = (entry: u32, rdbType: u32): void =>
    changetype<T>(0).save(entry, rdbType);
  row.load = (rdbType: u32, version: u32): u64 =>
    changetype<T>(0).load(rdbType, version);
  row.rewrite = (entry: u32): bool => changetype<T>(0).rewrite(entry);
  row.digest = (digest: u32, entry: u32): bool =>
    changetype<T>(0).digest(digest, entry);
  row.check = (db: u32, entry: u32): u32 =>
    INVARIANTS ? changetype<T>(0).check(db, entry) : 0;
  return row;
}

/** Declares that a type's `load` reads an RDB type other than a module's. */
export function registerRdbType(tag: u32, rdbType: u32): void {
  if (rdbType >= RDB_TYPE_COUNT || typeOfRdbType(rdbType) != NO_TYPE) unreachable();
  store<u16>(readers + (rdbType << 1), <u16>operationsOf(tag).tagPlusOne);
}

/** The tag of the type that reads an RDB type other than a module's, or NO_TYPE. */
// @ts-ignore: decorator
@inline
export function typeOfRdbType(rdbType: u32): i32 {
  return <i32>load<u16>(readers + (rdbType << 1)) - 1;
}

/** Declares that a type's `load` reads a module's type, with a bit for each version that it reads. */
export function registerModule(tag: u32, name: string, versions: u32): void {
  const id = moduleId(name, 0);
  const row = operationsOf(tag);
  if (row.moduleId != 0 || typeOfModuleName(id) != NO_TYPE) unreachable();
  row.moduleId = id;
  row.moduleVersions = versions;
}

/** The tag of the type with the name in a module ID, whatever the version, or NO_TYPE. */
export function typeOfModuleName(id: u64): i32 {
  const name = id >> MODULE_VERSION_BITS << MODULE_VERSION_BITS;
  for (let index: u32 = 0; index < TAG_COUNT && name != 0; index++) {
    if (rowAt(index).moduleId == name) return <i32>rowAt(index).tagPlusOne - 1;
  }
  return NO_TYPE;
}

/** The tag of the type that reads the values of a module ID with its version, or NO_TYPE. */
export function typeOfModule(id: u64): i32 {
  const tag = typeOfModuleName(id);
  const version = moduleVersion(id);
  return tag != NO_TYPE && version < 32 && (operationsOf(<u32>tag).moduleVersions >> version & 1) != 0 ? tag : NO_TYPE;
}

/** For the host: `forms` has a bit for each FORM_* whose reader has the type. At first all do. */
export function typeSetForms(tag: u32, forms: u32): void {
  operationsOf(tag).refusedForms = ~forms;
}
