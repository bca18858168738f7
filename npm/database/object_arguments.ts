/** Objects as the last argument of a command's method: fields with their values, or options. */

import type { Argument } from "../aikv.d.ts";
import { invalid } from "../../src/sharing/errors.ts";
import { shown } from "./values.ts";

/** The options of a command in the order of its syntax, each with the number of its values. */
export type OptionCounts = Readonly<Record<string, number>>;

/** For each command that takes an object of options: the number of arguments before it, and the options. */
export type OptionTable = Readonly<
  Record<string, readonly [position: number, counts: OptionCounts]>
>;

/** The build takes these from the command table. */
declare const COMMAND_OPTIONS: OptionTable;

/** The commands that end with pairs, and the least and the most arguments before those. */
const PAIRS_AFTER: Readonly<Record<string, readonly [number, number]>> = {
  hset: [1, 1],
  hmset: [1, 1],
  mset: [0, 0],
  msetnx: [0, 0],
  xadd: [2, Infinity],
  zadd: [1, Infinity],
};

/** Unlike `instanceof`, this knows the objects of another realm, such as Jest's. */
export function classOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice("[object ".length, -1);
}

/** Whether it is a `Map`, or an object that is no array, date, promise or the like. */
export function isObjectArgument(value: unknown): value is object {
  return typeof value === "object" && !ArrayBuffer.isView(value) &&
    ["Object", "Map"].includes(classOf(value));
}

/** Throws unless it is an argument. The message names the field or the option that has it. */
function argumentOf(name: unknown, value: unknown): Argument {
  if (
    ["string", "number", "bigint"].includes(typeof value) ||
    ArrayBuffer.isView(value)
  ) return value as Argument;
  throw invalid(
    `${shown(name)} must be a string, a number or a typed array, not ${
      shown(value)
    }`,
  );
}

/** The fields of an object or a `Map`, without those that are undefined. */
export function pairsOf(fields: unknown): [Argument, Argument][] {
  if (!isObjectArgument(fields)) {
    throw invalid(`fields are an object or a Map, not ${shown(fields)}`);
  }
  const entries = classOf(fields) === "Map"
    ? [...fields as Map<Argument, unknown>]
    : Object.entries(fields);
  return entries.filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, argumentOf(name, value)]);
}

/** Throws unless it is an object with no other options than these. */
export function checkOptions(
  options: unknown,
  names: readonly string[],
): asserts options is Readonly<Record<string, unknown>> {
  if (classOf(options) !== "Object") {
    throw invalid(`options are an object, not ${shown(options)}`);
  }
  for (const name of Object.keys(options as object)) {
    if (names.includes(name)) continue;
    throw invalid(`unknown option ${shown(name)}: use ${names.join(", ")}`);
  }
}

/** Throws unless it is a boolean or undefined. */
export function isSet(name: string, value: unknown): boolean {
  if (value === undefined || typeof value === "boolean") return value === true;
  throw invalid(`${shown(name)} must be a boolean, not ${shown(value)}`);
}

/** The arguments for one option that takes `count` values. */
export function optionWords(
  name: string,
  count: number,
  value: unknown,
): Argument[] {
  const word = name.toUpperCase();
  if (count === 0) return isSet(name, value) ? [word] : [];
  if (value === undefined) return [];
  if (count === 1) return [word, argumentOf(name, value)];
  if (!Array.isArray(value) || value.length !== count) {
    throw invalid(`${shown(name)} must be an array of ${count} values`);
  }
  return [word, ...value.map((one) => argumentOf(name, one))];
}

/** The arguments for an object of options, which may also have those named in `others`. */
export function optionsOf(
  counts: OptionCounts,
  options: unknown,
  others: readonly string[] = [],
): Argument[] {
  checkOptions(options, [...Object.keys(counts), ...others]);
  return Object.entries(counts)
    .flatMap(([name, count]) => optionWords(name, count, options[name]));
}

/** Spells out the last argument. An object that has no meaning there stays, for the call to refuse. */
export function flattened(
  command: string,
  args: readonly Argument[],
): readonly Argument[] {
  const [before, last] = [args.slice(0, -1), args.at(-1)];
  const [position, counts] = COMMAND_OPTIONS[command] ?? [];
  if (before.length === position) {
    return [...before, ...optionsOf(counts, last)];
  }
  const [least, most] = PAIRS_AFTER[command] ?? [];
  if (!(before.length >= least && before.length <= most)) return args;
  const pairs = pairsOf(last);
  if (pairs.length === 0) throw invalid(`${command} needs at least one field`);
  // A score comes before its member.
  if (command === "zadd") pairs.forEach((pair) => pair.reverse());
  return [...before, ...pairs.flat()];
}
