/** `FT.SUGADD`, `FT.SUGDEL`, `FT.SUGGET` and `FT.SUGLEN`. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { SUGGESTION_BYTES_MAX, TYPE_SUGGESTIONS } from "../../../core/mod.ts";
import { counting } from "../../_handlers.ts";
import { complete } from "../completion.ts";

const PREFIX_BYTES_MAX = 200;
const DEFAULT_COUNT = 5;
/** `TRIM` drops the completions that score less than this share of the best. */
const TRIM_SHARE = 1 / 3;
const INVALID_SCORE = "ERR invalid score";

const COMMON = { since: "1.0.0", group: "suggestion" } as const;

export const ftSugadd: CommandSpec = {
  ...COMMON,
  name: "ft.sugadd",
  summary: "Puts a scored string in a suggestion dictionary.",
  complexity: "O(log N) for N suggestions",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    string("string"),
    double("score"),
    token("incr", "INCR", OPTIONAL),
    string("payload", { token: "PAYLOAD", optional: true }),
  ],
  handler: addHandler,
};

export const ftSugdel: CommandSpec = {
  ...COMMON,
  name: "ft.sugdel",
  summary: "Takes a string out of a suggestion dictionary.",
  complexity: "O(log N) for N suggestions",
  arity: 3,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("string")],
  handler: deleteHandler,
};

export const ftSugget: CommandSpec = {
  ...COMMON,
  name: "ft.sugget",
  summary: "Lists the best completions of a prefix.",
  complexity: "O(log N + M) for M of N suggestions examined",
  arity: -3,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("prefix"),
    ...["FUZZY", "WITHSCORES", "WITHPAYLOADS", "TRIM"]
      .map((name) => token(name.toLowerCase(), name, OPTIONAL)),
    integer("max", { token: "MAX", optional: true }),
  ],
  handler: getHandler,
};

export const ftSuglen: CommandSpec = {
  ...COMMON,
  name: "ft.suglen",
  summary: "Counts a dictionary's suggestions.",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_SUGGESTIONS, (x, entry) => x.suggestionsCount(entry)),
};

interface Addition {
  readonly score: number;
  readonly isIncrement: boolean;
  /** The index of the payload's argument; 0 to keep the payload. */
  readonly payloadIndex: number;
}

/** The arguments of `FT.SUGADD`, or the error in them. */
function parseAddition(call: Call): Addition | string {
  let isIncrement = false;
  let payloadIndex = 0;
  for (let i = 4; i < call.argc; i++) {
    if (call.argIs(i, "incr")) isIncrement = true;
    else if (!call.argIs(i, "payload")) {
      return `Unknown argument \`${call.argPrinted(i).slice(0, 128)}\``;
    } else if (++i === call.argc) {
      return "Invalid payload: Expected an argument, but none provided";
    } else if (call.argLength(i) > 0) payloadIndex = i;
  }
  const length = call.argLength(2);
  if (
    length === 0 || length > SUGGESTION_BYTES_MAX ||
    call.argText(2).includes("\0")
  ) {
    return `ERR a suggestion must have 1 to ${SUGGESTION_BYTES_MAX} bytes, none of them zero`;
  }
  const score = call.argDouble(3);
  if (score === undefined) return INVALID_SCORE;
  return { score: Math.fround(score), isIncrement, payloadIndex };
}

function addHandler(call: Call): void {
  const { x, db, reply } = call;
  const addition = parseAddition(call);
  if (typeof addition === "string") return reply.error(addition);
  const found = call.lookupWriteOf(1, TYPE_SUGGESTIONS);
  if (found === WRONG) return;
  const old = found === 0 ? 0n : x.suggestionFind(found);
  const { isIncrement, payloadIndex } = addition;
  const score = old && isIncrement
    ? addition.score + x.suggestionScore(old)
    : addition.score;
  if (Number.isNaN(score)) return reply.error(INVALID_SCORE);
  const [payload, payloadLength] = payloadIndex
    ? [call.argPtr(payloadIndex), call.argLength(payloadIndex)]
    : old
    ? [x.suggestionPayload(old), x.suggestionPayloadLength(old)]
    : [0, 0];
  const count = allOrNone(call, () => {
    const entry = found || x.suggestionsCreate(db);
    const isDone = entry &&
      x.suggestionPut(db, entry, score, payload, payloadLength);
    return isDone ? x.suggestionsCount(entry) : -1;
  });
  if (found === 0) call.notify("new", "new", 1);
  reply.integer(count);
}

function deleteHandler(call: Call): void {
  const { x, db } = call;
  const entry = call.lookupWriteOf(1, TYPE_SUGGESTIONS);
  if (entry === WRONG) return;
  if (entry === 0 || x.suggestionFind(entry) === 0n) {
    return call.reply.integer(0);
  }
  if (x.suggestionsCount(entry) === 1) call.removeIfEmpty(entry, 1, 0);
  else allOrNone(call, () => x.suggestionRemove(db, entry) ? 0 : -1);
  call.reply.integer(1);
}

function getHandler(call: Call): void {
  const { x, reply } = call;
  if (call.argLength(2) >= PREFIX_BYTES_MAX) {
    return reply.error("Invalid query length");
  }
  const flags = { fuzzy: 0, withscores: 0, withpayloads: 0, trim: 0 };
  let count = DEFAULT_COUNT;
  for (let i = 3; i < call.argc; i++) {
    const word = call.argWord(i);
    if (Object.hasOwn(flags, word)) flags[word as keyof typeof flags] = 1;
    else if (word !== "max") {
      const printed = call.argPrinted(i).slice(0, 128);
      return reply.error(`Unrecognized argument: ${printed}`);
    } else {
      count = ++i < call.argc ? Number(call.argInteger(i) ?? 0) : 0;
      if (count < 1) return reply.error("MAX: Expected a positive integer");
    }
  }
  const entry = call.lookupReadOf(1, TYPE_SUGGESTIONS);
  if (entry === WRONG) return;
  if (entry === 0) return reply.array(0);
  const found = complete(call.core, entry, call.argText(2), flags.fuzzy, count)
    .filter(({ score }, index, [best]) =>
      !flags.trim || index === 0 || score >= best.score * TRIM_SHARE
    );
  reply.array(found.length * (1 + flags.withscores + flags.withpayloads));
  for (const { rank, score } of found) {
    const member = x.suggestionAt(entry, rank);
    reply.bulk(x.suggestionText(member), x.suggestionTextLength(member));
    if (flags.withscores) reply.double(Math.fround(score));
    if (!flags.withpayloads) continue;
    const length = x.suggestionPayloadLength(member);
    if (length === 0) reply.null();
    else reply.bulk(x.suggestionPayload(member), length);
  }
}
