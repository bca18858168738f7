/**
 * Functions of libraries, which have been there before the call that runs them: with
 * variables around them that other functions have, too.
 *
 * What a function changes of those would stay when it has to begin again, so one that
 * could is left to the interpreter. It may read what nobody changes any more: variables
 * that only the library's main function assigns, which has ended. Their values are
 * known, whatever they were made of. Tables among them may be changed by others at any
 * time; so they are only read, and nothing in them gets to where it could be changed.
 */

import type { FunctionTree, Variable } from "../lua/ast.ts";
import {
  latin1FromBytes,
  LuaClosure,
  parseTrees,
  Table,
  type TValue,
  untagged,
} from "../lua/mod.ts";
import { upvaluesOf } from "./assignments.ts";
import { ChunkContext } from "./chunk_context.ts";
import { type StaticType, unsupported } from "./code.ts";
import { FunctionTranslator } from "./functions.ts";
import type { FindName } from "./names.ts";
import { returnsOne } from "./returns.ts";

/** A function of a loaded library, with the source from which it can be compiled. */
export interface LoadedFunction {
  readonly closure: LuaClosure;
  /** Text of the chunk that it is from. */
  readonly code: Uint8Array;
}

/** Translates a function, and those that it calls. */
export class LoadedTranslator {
  readonly chunk: ChunkContext;
  /** Functions of the library, and their trees, in the same order. */
  readonly #protos: readonly LuaClosure["p"][];
  readonly #trees: readonly FunctionTree[];
  /** Names in the generated code of functions that belong to it. */
  readonly #names = new Map<LuaClosure, string>();
  /** The slot of each variable. */
  readonly #slots = new Map<Variable, TValue>();

  constructor({ closure, code }: LoadedFunction, find: FindName) {
    const { chunk, chunkName } = closure.p;
    const trees = parseTrees(latin1FromBytes(code), chunkName);
    this.chunk = new ChunkContext(trees, find, true);
    this.chunk.nameOfLoaded = (each) => this.#nameOf(each);
    this.#protos = chunk;
    this.#trees = [...trees.inner.values()];
  }

  /** Translates a function. Returns its name. */
  translate(closure: LuaClosure): string {
    const { chunk } = this;
    const name = this.#nameOf(closure);
    // Their number grows by those that they call.
    for (const [each, itsName] of this.#names) {
      const text = this.#textOf(each);
      chunk.functionsOfAllRuns.push(`const ${itsName} = ${text};\n`);
    }
    // Functions have them as their arguments.
    if (chunk.argumentUses > 0) unsupported("the global KEYS or ARGV");
    return name;
  }

  #nameOf(closure: LuaClosure): string {
    return this.#names.getOrInsertComputed(
      closure,
      () => this.chunk.newName("v"),
    );
  }

  #treeOf({ p }: LuaClosure): FunctionTree {
    return this.#trees[this.#protos.indexOf(p)] ??
      unsupported("a function of another chunk");
  }

  #textOf(closure: LuaClosure): string {
    const { chunk } = this;
    const tree = this.#treeOf(closure);
    const outer = chunk.outerOf(tree);
    for (const [index, variable] of upvaluesOf(tree, outer).entries()) {
      this.#take(variable, closure.upvals[index]);
    }
    return new FunctionTranslator(chunk, tree, outer).translate();
  }

  /** Tells the translator of functions what a variable is that one of them reads. */
  #take(variable: Variable, slot: TValue): void {
    const { chunk } = this;
    if (chunk.isAssigned(variable)) unsupported("a variable that changes");
    // Functions that were made in a loop have each its own.
    const known = this.#slots.get(variable);
    if (known !== undefined && known !== slot) {
      unsupported("a variable that there is several times");
    }
    this.#slots.set(variable, slot);
    const facts = chunk.factsOf(variable);
    const value = untagged(slot);
    if (value instanceof LuaClosure) {
      facts.name = this.#nameOf(value);
      facts.type = "function";
      facts.isSingle = returnsOne(this.#treeOf(value));
      return;
    }
    facts.name = chunk.nameOfValue(value);
    if (value instanceof Table) facts.shared = value;
    else facts.type = typeOfConstant(value);
  }
}

function typeOfConstant(value: unknown): StaticType {
  const type = typeof value;
  switch (type) {
    case "undefined":
      return "nil";
    case "boolean":
    case "string":
      return type;
    case "number":
      // Which sign a NaN has, the interpreter knows.
      if (value === value) return type;
  }
  return unsupported(`a variable that is a ${type}`);
}
