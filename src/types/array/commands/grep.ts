/** `ARGREP`: searching the values of an array. */

import {
  GREP_ALL,
  GREP_ASK,
  GREP_CONTAINS,
  GREP_EXACT,
  GREP_GLOB,
  GREP_IGNORE_CASE,
  GREP_OUT_OF_MEMORY,
  GREP_REGEX,
  GREP_VALUES,
  TYPE_ARRAY,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { replyMark } from "../../string/commands/_values.ts";
import { INVALID_INDEX } from "./_array.ts";
import {
  compilePosix,
  invalid,
  type PosixRegex,
  RegexError,
} from "./_regex.ts";
import { needLimit } from "./get.ts";

/** `ARGREP` */
export const argrep: CommandSpec = {
  name: "argrep",
  summary: "Finds the values in an index range that match texts or patterns.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S + N) for S slices and N places visited, plus matching",
  arity: -6,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("start"),
    string("end"),
    oneOf("predicate", [
      block("exact", [token("exact", "EXACT"), string("string")]),
      block("match", [token("match", "MATCH"), string("string")]),
      block("glob", [token("glob", "GLOB"), string("pattern")]),
      block("re", [token("re", "RE"), string("pattern")]),
    ], MULTIPLE),
    oneOf("options", [
      token("and", "AND"),
      token("or", "OR"),
      integer("limit", { token: "LIMIT" }),
      token("withvalues", "WITHVALUES"),
      token("nocase", "NOCASE"),
    ], { optional: true, multiple: true }),
  ],
  handler: argrepHandler,
};

/** Conditions of one command, and bytes of a regular expression. */
const CONDITIONS_MAX = 250;
const REGEX_BYTES_MAX = 2048;

/**
 * Instructions of all regular expressions of one command: a few bytes make many of
 * them (`.{0,255}`), and the server would be held up while they are compiled.
 */
const INSTRUCTIONS_MAX = 2 ** 16;

/** Steps that the regular expressions of one command may take, and how many more per value and character. */
const REGEX_STEPS_MAX = 2 ** 24;
const VALUE_STEPS = 160;
const CHARACTER_STEPS = 16;

const KINDS: ReadonlyMap<string, number> = new Map([
  ["exact", GREP_EXACT],
  ["match", GREP_CONTAINS],
  ["glob", GREP_GLOB],
  ["re", GREP_REGEX],
]);

/** A condition: its kind, and the argument that has its text. */
interface Condition {
  readonly kind: number;
  readonly argument: number;
}

/** Conditions and options of one command. */
interface Search {
  readonly conditions: readonly Condition[];
  readonly regexes: readonly PosixRegex[];
  /** GREP_… */
  readonly flags: number;
  readonly limit: number;
}

function argrepHandler(call: Call): void {
  const { reply, x } = call;
  if (!x.arrayBoundIsValid(2) || !x.arrayBoundIsValid(3)) {
    return reply.error(INVALID_INDEX);
  }
  const search = readSearch(call);
  if (search === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (entry === 0) reply.array(0);
  else replyFound(call, entry, search);
}

/** The conditions and options, in any order; undefined if they are wrong, which has been replied. */
function readSearch(call: Call): Search | undefined {
  const conditions: Condition[] = [];
  let flags = 0;
  let limit = Infinity;
  for (let i = 4; i < call.argc; i++) {
    const word = call.argWord(i);
    const kind = KINDS.get(word);
    const hasValue = kind !== undefined || word === "limit";
    if (hasValue && i + 1 === call.argc) return call.refuse(errors.SYNTAX);
    if (kind !== undefined) {
      const problem = checkCondition(call, kind, ++i, conditions.length);
      if (problem !== undefined) return call.refuse(problem);
      conditions.push({ kind, argument: i });
    } else if (word === "limit") {
      const value = needLimit(call, ++i);
      if (value === undefined) return undefined;
      limit = value;
    } else if (word === "withvalues") flags |= GREP_VALUES;
    else if (word === "nocase") flags |= GREP_IGNORE_CASE;
    else if (word === "and") flags |= GREP_ALL;
    else if (word === "or") flags &= ~GREP_ALL;
    else return call.refuse(errors.SYNTAX);
  }
  if (conditions.length === 0) return call.refuse(errors.SYNTAX);
  const regexes = compileAll(call, conditions, flags);
  return regexes && { conditions, regexes, flags, limit };
}

/** The error of one more condition, if there is one. */
function checkCondition(
  call: Call,
  kind: number,
  argument: number,
  count: number,
): string | undefined {
  if (count === CONDITIONS_MAX) {
    return `ERR too many predicates, maximum is ${CONDITIONS_MAX}`;
  }
  if (kind === GREP_REGEX && call.argLength(argument) > REGEX_BYTES_MAX) {
    return `ERR regular expression is too long, maximum is ${REGEX_BYTES_MAX} bytes`;
  }
}

/** The regular expressions among the conditions; undefined if one is none, which has been replied. */
function compileAll(
  call: Call,
  conditions: readonly Condition[],
  flags: number,
): PosixRegex[] | undefined {
  const ignoresCase = (flags & GREP_IGNORE_CASE) !== 0;
  const regexes: PosixRegex[] = [];
  let instructions = 0;
  try {
    for (const { kind, argument } of conditions) {
      if (kind !== GREP_REGEX) continue;
      const regex = compilePosix(call.argText(argument), ignoresCase);
      instructions += regex.regex.size;
      if (instructions > INSTRUCTIONS_MAX) throw invalid("Out of memory");
      regexes.push(regex);
    }
    return regexes;
  } catch (error) {
    if (!(error instanceof RegexError)) throw error;
    return call.refuse(error.message);
  }
}

function replyFound(call: Call, entry: number, search: Search): void {
  const { x } = call;
  const { conditions, flags, limit } = search;
  call.keyspace.need(x.arrayGrepBegin(conditions.length));
  try {
    for (const { kind, argument } of conditions) x.arrayGrepAdd(kind, argument);
    const mark = replyMark(call);
    x.arrayGrepStart(entry, flags, limit);
    const problem = run(call, search);
    if (problem === undefined) return x.arrayGrepReplied();
    const output = x.outputSelected();
    if (output !== 0) x.outputTruncate(output, mark);
    call.reply.error(problem);
  } finally {
    x.arrayGrepEnd();
  }
}

/** Searches to the end; returns why it could not. */
function run(call: Call, { regexes, flags }: Search): string | undefined {
  const { core, x } = call;
  const wantsAll = (flags & GREP_ALL) !== 0;
  let stepsLeft = REGEX_STEPS_MAX;
  for (;;) {
    const state = x.arrayGrepRun();
    if (state === GREP_OUT_OF_MEMORY) return errors.OUT_OF_MEMORY;
    if (state !== GREP_ASK) return undefined;
    const length = x.arrayGrepTextLength() >>> 0;
    const text = core.text(x.arrayGrepTextPtr(), length);
    stepsLeft += VALUE_STEPS + length * CHARACTER_STEPS;
    let matches: boolean | undefined = wantsAll;
    for (const { regex, test } of regexes) {
      matches = test(text);
      if (matches === undefined) {
        return "ERR text too long for the regular expression";
      }
      stepsLeft -= regex.lastSteps;
      if (stepsLeft < 0) {
        return "ERR regular expression is too expensive to evaluate";
      }
      if (matches !== wantsAll) break;
    }
    if (matches) x.arrayGrepFound();
  }
}
