/**
 * Writing and reading the value of a module (RDB_MODULE_2): its ID, then parts that each
 * follow an opcode, then MODULE_END. The ID has been read when a type's `load` is called.
 * A reader that finds another opcode notes the problem (PROBLEM_*) that it is given.
 */
import { passString, read64, readLength, readString } from "./input";
import {
  MODULE_DOUBLE,
  MODULE_END,
  MODULE_STRING,
  MODULE_UNSIGNED,
} from "./layout";
import { moduleId } from "./module_id";
import { put64Bits, putLength, putRaw, putString } from "./out";
import { problemNote } from "./problem";

/** Begins a value. */
export function putModuleId(name: string, version: u32): void {
  putLength(moduleId(name, version));
}

export function putModuleUnsigned(value: u64): void {
  putLength(MODULE_UNSIGNED);
  putLength(value);
}

export function putModuleDouble(value: f64): void {
  putLength(MODULE_DOUBLE);
  put64Bits(reinterpret<u64>(value));
}

/** Writes a string, compressed if that makes it shorter. */
export function putModuleString(ptr: u32, length: u32): void {
  putLength(MODULE_STRING);
  putString(ptr, length);
}

/** Writes a string that is not worth compressing. */
export function putModuleBytes(ptr: u32, length: u32): void {
  putLength(MODULE_STRING);
  putLength(length);
  putRaw(ptr, length);
}

export function putModuleEnd(): void {
  putLength(MODULE_END);
}

// @ts-ignore: decorator
@inline
function expect(opcode: u64, code: u32): void {
  if (readLength() != opcode) problemNote(code);
}

export function readModuleUnsigned(code: u32): u64 {
  expect(MODULE_UNSIGNED, code);
  return readLength();
}

export function readModuleDouble(code: u32): f64 {
  expect(MODULE_DOUBLE, code);
  return reinterpret<f64>(read64());
}

/** Reads a string into `textPtr` and `textLength`; false if there is a problem. */
export function readModuleString(code: u32): bool {
  expect(MODULE_STRING, code);
  return readString();
}

export function passModuleString(code: u32): void {
  expect(MODULE_STRING, code);
  passString();
}

export function readModuleEnd(code: u32): void {
  expect(MODULE_END, code);
}
