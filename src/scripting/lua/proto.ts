/** Compiled functions and closures. */

import type { TValue } from "./fengari.ts";
import type { Table } from "./table.ts";

/** Words of an instruction. */
export const WORDS = 4;

/** How an error message names the value in question: `global 'x'`. */
export type OperandName = readonly [
  kind: "global" | "local" | "method" | "field" | "upvalue",
  name: string,
];

/**
 * The code is of instructions of four words: an operation (vm.ts) and the
 * operands a, b and c. Names are those that fengari's `ldo` reads.
 */
export class Proto {
  maxstacksize = 2;
  numparams = 0;
  is_vararg = false;
  code: Int32Array = new Int32Array(0);
  k: TValue[] = [];
  protos: Proto[] = [];
  /** Of each upvalue: a register of the function that creates the closure, or ~index of an upvalue of it. */
  upvalueSources: Int32Array = new Int32Array(0);
  /** Registers of variables that functions inside use. */
  captured: Int32Array = new Int32Array(0);
  /** Line of each instruction. */
  lines: Int32Array = new Int32Array(0);
  /** By 4 * instruction + which operand (1 to 3), or 0 for the function that it calls. */
  operandNames: Map<number, OperandName> = new Map();
  chunkName = "";
  /** All functions of its chunk, in the order of their ends. */
  chunk: readonly Proto[] = [];
}

export class LuaClosure {
  constructor(
    readonly p: Proto,
    readonly upvals: TValue[],
    /** Its globals. */
    public env: Table,
  ) {}
}

/** Bytes of V8's heap that the parts of a compiled function take, about. */
const PROTO_BYTES = 1400;
const CONSTANT_BYTES = 80;
const OPERAND_NAME_BYTES = 100;

/** Memory of the compiled functions of a closure's chunk, about. */
export function chunkBytes({ p }: LuaClosure): number {
  let bytes = 0;
  for (const { code, k, lines, operandNames } of p.chunk) {
    bytes += PROTO_BYTES + code.byteLength + lines.byteLength +
      OPERAND_NAME_BYTES * operandNames.size;
    for (const { value } of k) {
      bytes += CONSTANT_BYTES + (typeof value === "string" ? value.length : 0);
    }
  }
  return bytes;
}
