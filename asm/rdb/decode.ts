/**
 * Values from RDB: every type that Redis up to 8.12 and Valkey 9 write that we have, verified to the last
 * byte whatever their source. What is not sound is a problem (problem.ts), and
 * leaves nothing behind.
 */
import { ENTRY_EXPIRES, entryBody, entryNew, entryShape } from "../keyspace/entry";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { isDocumentTag } from "../types/json/tag";
import { NO_TYPE, operationsOf, typeOfModule, typeOfRdbType } from "../types/table";
import { valueFree } from "../types/value";
import { readLength } from "./input";
import { RDB_MODULE, RDB_MODULE_2 } from "./layout";
import { longTextDrop } from "./long_text";
import { moduleVersion } from "./module_id";
import { problem, PROBLEM_MODULE_VALUE, PROBLEM_TYPE, problemNoteAbout } from "./problem";

/** The value last decoded, nobody's yet: a string, or a document's text, is the input's (`textPtr`). */
export let decodedType: u32 = 0;
export let decodedEncoding: u32 = 0;
export let decodedPtr: u32 = 0;

/** Whether an RDB type is one that `decodeValue` reads, or refuses by the name of its module. */
export function isValueType(rdbType: u32): bool {
  return typeOfRdbType(rdbType) != NO_TYPE || rdbType == RDB_MODULE ||
    rdbType == RDB_MODULE_2;
}

/**
 * Reads a value of an RDB type; false if there is a problem. `decodedStore` or
 * `decodedDrop` must follow.
 */
export function decodeValue(rdbType: u32): bool {
  decodedPtr = 0;
  const type = typeOfRdbType(rdbType);
  if (type != NO_TYPE) return decodeAs(<u32>type, rdbType, 0);
  if (isValueType(rdbType)) return decodeModuleValue(rdbType);
  problemNoteAbout(PROBLEM_TYPE, rdbType);
  return false;
}

function decodeModuleValue(rdbType: u32): bool {
  const id = readLength();
  const type = rdbType == RDB_MODULE_2 ? typeOfModule(id) : NO_TYPE;
  if (type != NO_TYPE) return decodeAs(<u32>type, rdbType, moduleVersion(id));
  problemNoteAbout(PROBLEM_MODULE_VALUE, id);
  return false;
}

// @ts-ignore: decorator
@inline
function decodeAs(type: u32, rdbType: u32, version: u32): bool {
  decodedBegin(type);
  const wasOpen = undoSuspend();
  const result = operationsOf(type).load(rdbType, version);
  undoResume(wasOpen);
  return decodedEnd(result);
}

/** A value of a type is decoded next. */
export function decodedBegin(type: u32): void {
  decodedType = type;
  decodedPtr = 0;
}

/** Takes the result of the type's `load`; false if there is a problem. */
export function decodedEnd(result: u64): bool {
  decodedPtr = <u32>result;
  decodedEncoding = <u32>(result >> 32);
  return problem == 0;
}

/** Gives the value last decoded what the AUX fields in front of its key have said. */
export function decodedTakeAux(): void {
  const loadAux = operationsOf(decodedType).loadAux;
  if (loadAux) loadAux(decodedEncoding, decodedPtr);
}

/** Whether the value last decoded is the text of a document, which the host must store. */
export function decodedIsDocument(): bool {
  return isDocumentTag(decodedType) && decodedPtr == 0;
}

/** Frees the value last decoded. */
export function decodedDrop(): void {
  if (decodedPtr != 0) valueFree(decodedType, decodedEncoding, decodedPtr);
  decodedPtr = 0;
  longTextDrop();
}

/** The value last decoded is somebody's now. */
export function decodedForget(): void {
  decodedPtr = 0;
}

/**
 * An entry of its own, in no database, with the collection last decoded; 0 when
 * out of memory: the collection is freed then.
 */
export function decodedEntry(key: u32, keyLength: u32, expires: bool): u32 {
  const entry = entryNew(
    key,
    keyLength,
    entryShape(decodedType, decodedEncoding),
    expires ? ENTRY_EXPIRES : 0,
    8,
  );
  if (entry == 0) {
    decodedDrop();
    return 0;
  }
  store<u32>(entryBody(entry), decodedPtr);
  store<u32>(entryBody(entry), 0, 4);
  decodedPtr = 0;
  return entry;
}
