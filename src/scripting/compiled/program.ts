/** A script compiled to a function of JavaScript. */

import { isEngineLimit } from "../../base/engine_limits.ts";
import {
  meter,
  modulo,
  parseTrees,
  power,
  SyntaxProblem,
  Table,
} from "../lua/mod.ts";
import { ChunkContext } from "./chunk_context.ts";
import { Unsupported } from "./code.ts";
import * as constructors from "./constructors.ts";
import * as fields from "./field_site.ts";
import { FunctionTranslator } from "./functions.ts";
import { newFactory } from "./generated_code.ts";
import { type LoadedFunction, LoadedTranslator } from "./loaded_function.ts";
import type { Library } from "./library.ts";
import * as operations from "./operations.ts";
import { back, enter, passed } from "./stack.ts";
import { Traversal } from "./traversal.ts";
import * as values from "./values.ts";

/** A script's latin1 text, or a function of a library. */
export type ProgramSource = string | LoadedFunction;

/** A compiled script. */
export interface Program {
  /** Runs the script; throws `Bail` and whatever else may happen. */
  readonly run: (keys: Table, args: Table) => unknown;
  /** Characters of its generated code. */
  readonly codeLength: number;
}

/**
 * Compiles a script, which is known to be right. Undefined if it has to be interpreted.
 *
 * @param pause called when a script has done much work
 */
export function compileProgram(
  source: ProgramSource,
  library: Library,
  pause: () => void,
): Program | undefined {
  try {
    const { names, text } = translate(source, library);
    const run = newFactory<Program["run"]>(text)({ ...names, pause });
    return { run, codeLength: text.length };
  } catch (error) {
    // Trees may be too deep for the engine's stack: here, or where it reads the text.
    const isLeft = error instanceof Unsupported ||
      error instanceof SyntaxProblem || isEngineLimit(error);
    if (isLeft) return undefined;
    throw error;
  }
}

/** Text for `new Function`, and the values that it names. */
export interface ProgramText {
  readonly names: Readonly<Record<string, unknown>>;
  /** Of the script's own text it has only numbers and quoted strings. */
  readonly text: string;
}

/** Translates a script. Throws what `compileProgram` catches. */
export function translate(
  source: ProgramSource,
  library: Library,
): ProgramText {
  const { chunk, run } = typeof source === "string"
    ? translateScript(source, library)
    : translateFunction(source, library);
  const names: Readonly<Record<string, unknown>> = {
    ...{ meter, modulo, power, Traversal, back, enter, passed },
    method: library.method,
    ...constructors,
    ...fields,
    ...operations,
    ...values,
    ...Object.fromEntries(chunk.given),
  };
  const text = `"use strict";
const { pause, ${Object.keys(names).join(", ")} } = names;
${chunk.functionsOfAllRuns.join("")}return ${run};`;
  return { names, text };
}

/** A chunk, and the text of a `Program`. */
interface Translated {
  readonly chunk: ChunkContext;
  readonly run: string;
}

function translateScript(source: string, library: Library): Translated {
  const trees = parseTrees(source, "@user_script");
  const chunk = new ChunkContext(trees, library.find);
  const main = new FunctionTranslator(chunk, trees.main, []).translate();
  return { chunk, run: main };
}

function translateFunction(
  source: LoadedFunction,
  library: Library,
): Translated {
  const translator = new LoadedTranslator(source, library.find);
  const run = translator.translate(source.closure);
  return { chunk: translator.chunk, run };
}
