/** Parses the clauses of a pipeline. They name properties, which `plan.ts` resolves. */

import { lowerCase } from "../../base/byte_string.ts";
import { compileExpression } from "../expression/mod.ts";
import { excerpt } from "../expression/value.ts";
import { Arguments, badArguments } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import { parseReducer } from "./reducers.ts";
import { parseSortKeys } from "./sort_keys.ts";
import type { ApplyStep, FilterStep, GroupStep, SortKey } from "./steps.ts";

/** Each step is a frame on the stack. */
const CLAUSES_MAX = 256;
/** The paths of one `LOAD` or `RETURN`. */
const PATHS_MAX = 2048;
/** The properties and the reducers of one `GROUPBY`, each. */
const GROUP_ITEMS_MAX = 256;

/** A field or path to read, and the name of its property. */
export interface NamedPath {
  readonly path: string;
  readonly name: string;
}

/** `SORTBY` and `LIMIT` between two `GROUPBY`s are one clause, at the place of the first. */
export interface ArrangeClause {
  readonly kind: "arrange";
  keys: readonly SortKey[] | undefined;
  offset: number;
  count: number | undefined;
}

export type Clause =
  | { readonly kind: "load"; readonly paths: readonly NamedPath[] | "*" }
  | ApplyStep
  | FilterStep
  | ArrangeClause
  | GroupStep;

/** Parses one clause if the arguments are at one, and returns whether they were. */
export function parseClause(args: Arguments, clauses: Clause[]): boolean {
  if (args.accept("limit")) {
    Object.assign(arrangeClauseOf(clauses), parseLimit(args));
  } else if (args.accept("sortby")) parseSortBy(args, arrangeClauseOf(clauses));
  else if (args.accept("groupby")) clauses.push(parseGroupBy(args));
  else if (args.accept("load")) clauses.push(parseLoad(args));
  else if (args.accept("filter")) {
    const expression = compileExpression(args.text("APPLY/FILTER"));
    clauses.push({ kind: "filter", expression });
  } else if (args.accept("apply")) {
    const text = args.text("APPLY/FILTER");
    const name = args.accept("as") ? args.text("AS") : text;
    clauses.push({ kind: "apply", expression: compileExpression(text), name });
  } else return false;
  if (clauses.length <= CLAUSES_MAX) return true;
  throw new SearchError(
    `A pipeline may have at most ${CLAUSES_MAX} steps`,
    "LIMIT_OVER",
  );
}

/** The clause that a `SORTBY` or `LIMIT` at the end belongs to, which is added if need be. */
export function arrangeClauseOf(clauses: Clause[]): ArrangeClause {
  const last = clauses.findLast(({ kind }) => /arrange|group/.test(kind));
  if (last?.kind === "arrange") return last;
  clauses.push({
    kind: "arrange",
    keys: undefined,
    offset: 0,
    count: undefined,
  });
  return clauses.at(-1) as ArrangeClause;
}

export function parseLimit(args: Arguments): { offset: number; count: number } {
  if (args.remaining < 2) throw new SearchError("LIMIT requires two arguments");
  const [offset, count] = [args.text("LIMIT"), args.text("LIMIT")].map((text) =>
    /^\d+$/.test(text) ? Number(text) : undefined
  );
  if (offset !== undefined && count !== undefined) return { offset, count };
  throw new SearchError("LIMIT needs two numeric arguments");
}

function parseSortBy(args: Arguments, clause: ArrangeClause): void {
  if (clause.keys?.length) {
    throw new SearchError(
      "Multiple SORTBY steps are not allowed. Sort multiple fields in a single step",
    );
  }
  clause.keys = parseSortKeys(args);
  if (!args.accept("max")) return;
  const count = args.integer("MAX") || undefined;
  // `LIMIT 0 0` asks only for the total.
  if (clause.count !== 0) clause.count = count;
}

function parseGroupBy(args: Arguments): GroupStep {
  const properties = args.counted("GROUPBY").map((word) => {
    if (word[0] === "@") return word.slice(1);
    const name = excerpt(word);
    throw new SearchError(
      `Bad arguments for GROUPBY: Unknown property \`${name}\`. Did you mean \`@${name}\`?`,
    );
  });
  const reducers: GroupStep["reducers"][number][] = [];
  while (reducers.length <= GROUP_ITEMS_MAX && args.accept("reduce")) {
    const name = args.text("REDUCE");
    const words = args.counted(name);
    const bare = words.map((word) => word.replace(/^@+/, ""));
    const alias = args.accept("as")
      ? args.text("AS")
      : lowerCase(`__generated_alias${name}${bare.join(",")}`);
    reducers.push({ ...parseReducer(name, new Arguments(words)), alias });
  }
  if (Math.max(properties.length, reducers.length) > GROUP_ITEMS_MAX) {
    throw new SearchError(
      `GROUPBY may have at most ${GROUP_ITEMS_MAX} properties and ${GROUP_ITEMS_MAX} reducers`,
      "LIMIT_OVER",
    );
  }
  return { kind: "group", properties, reducers };
}

function parseLoad(args: Arguments): Clause {
  if (args.accept("*")) return { kind: "load", paths: "*" };
  if (!args.isAtEnd && !/^[+-]?\d+$/.test(args.peek()!)) {
    throw badArguments("LOAD", "Expected number of fields or `*`");
  }
  return { kind: "load", paths: parsePaths(args, "LOAD") };
}

/** The counted arguments of `LOAD` or `RETURN`. Only `LOAD` drops a leading `@`. */
export function parsePaths(
  args: Arguments,
  clause: "LOAD" | "RETURN",
): NamedPath[] {
  const words = new Arguments(args.counted(clause));
  const paths: NamedPath[] = [];
  while (!words.isAtEnd) {
    let path = words.text(clause);
    if (clause === "LOAD" && path[0] === "@") path = path.slice(1);
    let name = path;
    if (words.accept("as")) {
      if (words.isAtEnd) {
        throw new SearchError(
          `${clause} path AS name - must be accompanied with NAME`,
        );
      }
      if (words.accept("as")) {
        throw new SearchError(`Alias for ${clause} cannot be \`AS\``);
      }
      name = words.text(clause);
    }
    if (paths.push({ path, name }) > PATHS_MAX) {
      throw new SearchError(
        `${clause} may have at most ${PATHS_MAX} fields`,
        "LIMIT_OVER",
      );
    }
  }
  return paths;
}
