/** The command lines of the tools. The server has Redis's grammar instead. */

import { parseArgs } from "node:util";
import { didYouMean } from "./suggestion.ts";

/** The command line cannot be understood; the message says why. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The options that a command takes, each with its leading `--`. */
export interface Grammar {
  readonly names: readonly string[];
  /** Those without a value. */
  readonly flags?: readonly string[];
  /** Those that may be given several times. */
  readonly repeatable?: readonly string[];
  /** The option that also takes the words after its value. */
  readonly variadic?: string;
  /** Whether a value that begins with `--` counts as a missing one. */
  readonly refusesDashedValues?: boolean;
  /** The error for any other word, which has had any password removed. */
  unknown?(word: string, position: number): string;
}

/** A parsed command line. The constructor and `need` throw {@linkcode UsageError}. */
export class ToolOptions {
  readonly #values = new Map<string, string[]>();

  constructor(args: readonly string[], grammar: Grammar) {
    const { names, flags = [], repeatable = [], variadic } = grammar;
    const options = Object.fromEntries(
      names.filter((name) => !flags.includes(name))
        .map((name) => [name.slice(2), { type: "string" as const }]),
    );
    const { tokens } = parseArgs({
      args: [...args],
      options,
      strict: false,
      tokens: true,
    });
    let name = "";
    for (const token of tokens) {
      const word = args[token.index];
      if (token.kind === "positional" && name === variadic) {
        this.#values.get(name)!.push(word);
      } else if (token.kind === "option" && names.includes(token.rawName)) {
        name = token.rawName;
        const value = valueOf(name, token.value, grammar);
        if (this.has(name) && !repeatable.includes(name)) {
          throw new UsageError(`${name} is given twice`);
        }
        this.#values.set(name, [...this.all(name), value]);
      } else throw unknown(grammar, word.split("=")[0], token.index + 1);
    }
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  /** Every value of an option, in order. */
  all(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  /** The last value of an option. */
  get(name: string): string | undefined {
    return this.all(name).at(-1);
  }

  need(name: string): string {
    if (this.has(name)) return this.get(name)!;
    throw new UsageError(`${name} is missing`);
  }

  /** The parsed value; undefined if the option is absent. */
  parse<Value>(
    name: string,
    parse: (name: string, text: string) => Value,
  ): Value | undefined {
    return this.has(name) ? parse(name, this.need(name)) : undefined;
  }
}

/** The value of an option that is `yes` or `no`. */
export function yesOrNo(name: string, text: string): boolean {
  if (text === "yes" || text === "no") return text === "yes";
  throw new UsageError(`${name} must be yes or no`);
}

function valueOf(
  name: string,
  value: string | undefined,
  grammar: Grammar,
): string {
  if (grammar.flags?.includes(name)) {
    if (value === undefined) return "yes";
    throw new UsageError(`${name} takes no value`);
  }
  const isOption = grammar.refusesDashedValues && value?.startsWith("--");
  if (value && !isOption) return value;
  throw new UsageError(`${name} requires a value`);
}

function unknown(grammar: Grammar, word: string, position: number): UsageError {
  const shown = word.replace(/\/\/.*@/, "//…@");
  const text = grammar.unknown?.(shown, position) ?? `Unknown option ${shown}`;
  const hint = didYouMean(word, [...grammar.names, "--help"], ". ");
  return new UsageError(text + hint);
}
