/** Code of a function while it is generated: instructions, constants, registers. */

import type { ConstantExpression, FunctionTree, Variable } from "./ast.ts";
import { chunkId } from "./chunk_id.ts";
import type { TValue } from "./fengari.ts";
import { SyntaxProblem } from "./lexer.ts";
import { type OperandName, Proto, WORDS } from "./proto.ts";
import { tagged } from "./tags.ts";

const REGISTERS_MAX = 250;

/** Instructions whose c is to be the place that is not known yet. */
export type Labels = number[];

export class CodeBuffer {
  /** The first free register. */
  free = 0;
  lastLine = 0;
  readonly #words: number[] = [];
  readonly #lines: number[] = [];
  readonly #constants: TValue[] = [];
  readonly #constantIndexes = new Map<unknown, number>();
  readonly #bound: Variable[] = [];
  readonly #proto = new Proto();

  constructor(chunkName: string) {
    this.#proto.chunkName = chunkName;
  }

  /** Adds an instruction and gives its index, for {@linkcode land}. */
  emit(op: number, a: number, b: number, c: number, line: number): number {
    this.#words.push(op, a, b, c);
    this.lastLine = line;
    return this.#lines.push(line) - 1;
  }

  /** Where the next instruction will be. */
  here(): number {
    return this.#words.length;
  }

  /** Lets jumps lead to the next instruction. */
  land(labels: Labels): void {
    for (const label of labels) this.#words[label * WORDS + 3] = this.here();
  }

  /** Names the value in an operand (1 to 3) of the last instruction, or with 0 its callee. */
  name(operand: number, name: OperandName | undefined): void {
    if (name === undefined) return;
    const index = this.#lines.length - 1;
    this.#proto.operandNames.set(index * WORDS + operand, name);
  }

  /** Names the values that a concatenation joins. */
  nameItems(index: number, names: readonly (OperandName | undefined)[]): void {
    names.forEach((name, item) => {
      if (name === undefined) return;
      this.#proto.operandNames.set(itemNameKey(index, item), name);
    });
  }

  allocate(): number {
    const register = this.free++;
    this.reserve(this.free);
    return register;
  }

  /** Makes sure that there are so many registers. */
  reserve(count: number): void {
    if (count >= REGISTERS_MAX) {
      const { chunkName } = this.#proto;
      throw new SyntaxProblem(
        `${
          chunkId(chunkName, 80)
        }:${this.lastLine}: function or expression too complex`,
      );
    }
    const proto = this.#proto;
    if (count > proto.maxstacksize) proto.maxstacksize = count;
  }

  /** Frees the registers from `register` on. */
  release(register: number): void {
    this.free = register;
  }

  bind(variable: Variable, register: number): void {
    variable.register = register;
    this.#bound.push(variable);
  }

  constant(expression: ConstantExpression): number {
    if ("value" in expression) return this.indexOf(expression.value);
    const { kind } = expression;
    return this.indexOf(kind === "nil" ? undefined : kind === "true");
  }

  /** The constant with a value. As in PUC Lua, 0 and -0 are one. */
  indexOf(value: unknown): number {
    return this.#constantIndexes.getOrInsertComputed(
      value,
      () => this.#constants.push(tagged(value)) - 1,
    );
  }

  proto(proto: Proto): number {
    return this.#proto.protos.push(proto) - 1;
  }

  finish(tree: FunctionTree): Proto {
    const proto = this.#proto;
    proto.numparams = tree.parameters.length;
    proto.is_vararg = tree.isVararg;
    proto.code = Int32Array.from(this.#words);
    proto.lines = Int32Array.from(this.#lines);
    proto.k = this.#constants;
    const captured = this.#bound.filter(({ isCaptured }) => isCaptured);
    proto.captured = Int32Array.from(
      new Set(captured.map(({ register }) => register)),
    );
    return proto;
  }
}

/** Which name {@linkcode CodeBuffer.nameItems} gave an item. */
export function itemNameKey(instruction: number, item: number): number {
  return -(instruction * REGISTERS_MAX + item) - 1;
}
