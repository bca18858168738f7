/** What the methods for commands take, from the arguments in the command table. */

import type { ArgumentSpec, CommandSpec } from "../../src/framework/spec.ts";
import { methodOf } from "../database/method_names.ts";

/** An option: a word, and a fixed number of values. */
export interface CommandOption {
  /** The word in lower case. */
  readonly name: string;
  readonly values: readonly ArgumentSpec[];
}

function isPlain({ optional, multiple, token, type }: ArgumentSpec): boolean {
  return !optional && !multiple && !token && !["oneof", "block"].includes(type);
}

/** The arguments that always come first. */
export function leadingOf(
  { arguments: all = [] }: CommandSpec,
): ArgumentSpec[] {
  const end = all.findIndex((spec) => !isPlain(spec));
  return all.slice(0, end < 0 ? undefined : end);
}

export function labelOf({ name }: ArgumentSpec): string {
  return methodOf(name).replaceAll(/\W/g, "_");
}

/** The words, such as `NX`, among some arguments and their parts. */
export function wordsOf(specs: readonly ArgumentSpec[] = []): string[] {
  const words = specs.flatMap(({ token, arguments: parts }) => [
    ...token ? [token] : [],
    ...wordsOf(parts),
  ]);
  return [...new Set(words)];
}

/** The options that an argument offers. One of a more complex form is undefined. */
function optionsIn(spec: ArgumentSpec): (CommandOption | undefined)[] {
  const { token, type, multiple, arguments: parts = [] } = spec;
  if (multiple) return [undefined];
  if (!token && type === "oneof") return parts.flatMap(optionsIn);
  if (!token && type === "block") {
    const [first, ...rest] = parts;
    const [head] = first.token ? optionsIn(first) : [];
    return [
      head && rest.every(isPlain)
        ? { name: head.name, values: [...head.values, ...rest] }
        : undefined,
    ];
  }
  const isFixed = type === "oneof"
    ? parts.every((part) => part.type === "pure-token")
    : parts.every(isPlain);
  if (!token || !isFixed) return [undefined];
  const values = type === "pure-token" ? [] : type === "block" ? parts : [spec];
  return [{ name: token.toLowerCase(), values }];
}

/** The options of a command, if nothing else can follow its leading arguments. */
export function optionsOf(spec: CommandSpec): CommandOption[] | undefined {
  const rest = spec.arguments?.slice(leadingOf(spec).length) ?? [];
  const options = rest.flatMap(optionsIn);
  const isSimple = rest.length > 0 && rest.every(({ optional }) => optional) &&
    options.every((option) => option !== undefined);
  return isSimple ? options : undefined;
}
