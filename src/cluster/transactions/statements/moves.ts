/**
 * Commands that move elements between two collections. Only the elements travel: the
 * command is evaluated in the source's shard with an empty destination, which then holds
 * what is to be removed from the source and added to the real destination.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import { DISCARD, QUIET, type Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import {
  type Context,
  derived,
  type Key,
  type Outcome,
  outcomeOf,
} from "./context.ts";
import {
  bulkOf,
  elementsOf,
  errorReply,
  isError,
  lineOf,
  stringsOf,
} from "./resp.ts";

const EVALUATED = DISCARD | QUIET;

/** A move's evaluation in the source's shard. */
interface Evaluation {
  readonly outcome: Outcome;
  /** Whether it may move something: it has no error, and its source exists. */
  readonly isPossible: boolean;
  readonly destinationType: string;
  /** The replies of the commands that looked at the result. */
  readonly seen: readonly string[];
}

async function evaluate(
  context: Context,
  statement: Statement,
  [source, destination]: readonly Key[],
  before: readonly (readonly string[])[],
  after: readonly (readonly string[])[],
): Promise<Evaluation> {
  const here = (args: readonly string[]): Piece =>
    context.piece(derived(statement, args, EVALUATED), [source]);
  const flags = statement.flags | EVALUATED;
  const [type, exists, , ...rest] = await context.transaction.run([
    context.on(statement, destination, ["type", destination.name], QUIET),
    here(["exists", source.name]),
    // A migration may have left a hidden key of this name.
    here(["del", destination.name]),
    ...before.map(here),
    context.piece({ ...statement, flags }, [source]),
    ...after.map(here),
  ]);
  const [result, ...seen] = rest.slice(before.length);
  return {
    outcome: outcomeOf(statement, result),
    isPossible: exists.reply === ":1\r\n" && !isError(result.reply),
    destinationType: lineOf(type.reply),
    seen: seen.map(({ reply }) => reply),
  };
}

function fits({ destinationType }: Evaluation, type: string): boolean {
  return destinationType === "none" || destinationType === type;
}

const WRONG: Outcome = {
  reply: errorReply(
    "WRONGTYPE Operation against a key holding the wrong kind of value",
  ),
};

/** Runs the two halves of a move. */
async function apply(
  context: Context,
  statement: Statement,
  [source, destination]: readonly Key[],
  removal: readonly string[],
  addition: readonly string[],
): Promise<void> {
  await context.transaction.run([
    context.on(statement, destination, addition),
    context.on(statement, source, removal),
  ]);
}

/** LMOVE, LMOVEM, RPOPLPUSH and their blocking forms. */
export async function moveInLists(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Promise<Outcome> {
  const [{ name: source }, { name: destination }] = keys;
  const evaluation = await evaluate(
    context,
    statement,
    keys,
    [],
    [["lrange", destination, "0", "-1"]],
  );
  const moved = stringsOf(evaluation.seen[0]);
  if (moved.length === 0) return evaluation.outcome;
  if (!fits(evaluation, "list")) return WRONG;
  // RPOPLPUSH and its blocking form do not name the two ends.
  const [from, to] = statement.args.length < 5
    ? ["right", "left"]
    : statement.args.slice(3, 5).map((word) => lowerCase(word));
  await apply(
    context,
    statement,
    keys,
    [from.startsWith("left") ? "lpop" : "rpop", source, String(moved.length)],
    to.startsWith("left")
      ? ["lpush", destination, ...moved.reverse()]
      : ["rpush", destination, ...moved],
  );
  return evaluation.outcome;
}

/** SMOVE */
export async function moveInSets(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Promise<Outcome> {
  const [, source, destination, member] = statement.args;
  const evaluation = await evaluate(context, statement, keys, [], []);
  if (!evaluation.isPossible) return evaluation.outcome;
  if (!fits(evaluation, "set")) return WRONG;
  if (evaluation.outcome.reply === ":1\r\n") {
    const removal = ["srem", source, member];
    await apply(context, statement, keys, removal, [
      "sadd",
      destination,
      member,
    ]);
  }
  return evaluation.outcome;
}

/** ZMOVE and BZMOVE, or ZMOVEMEMBER if the members are named. */
export async function moveInSortedSets(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
  isNamed = false,
): Promise<Outcome> {
  const [{ name: source }, { name: destination }] = keys;

  // Options among them do no harm: they are at most members that stay where they are.
  const named = statement.args.slice(3);
  const scores = ["zmscore", source, ...named];
  const evaluation = await evaluate(
    context,
    statement,
    keys,
    isNamed ? await seedOf(context, statement, keys[1], named) : [],
    [
      ["zrange", destination, "0", "-1", "withscores"],
      ...isNamed ? [scores] : [],
    ],
  );
  if (!evaluation.isPossible) return evaluation.outcome;
  if (!fits(evaluation, "zset")) return WRONG;
  const [contents, left] = evaluation.seen;
  const stayed = new Set(
    isNamed
      ? elementsOf(left).flatMap((one, at) => bulkOf(one) ? [named[at]] : [])
      : [],
  );
  const words = stringsOf(contents);
  const removal = ["zrem", source];
  const addition = ["zadd", destination];
  for (let at = 0; at < words.length; at += 2) {
    if (stayed.has(words[at])) continue;
    removal.push(words[at]);
    addition.push(words[at + 1], words[at]);
  }
  if (removal.length === 2) return evaluation.outcome;
  // A move from one end is notified as a pop.
  const end = /^(min|max)/.exec(lowerCase(named[0]))?.[0];
  const pop = end && [`zpop${end}`, source, String(removal.length - 2)];
  await apply(context, statement, keys, pop || removal, addition);
  return evaluation.outcome;
}

/** The commands that give the temporary destination the named members of the real one. */
async function seedOf(
  context: Context,
  statement: Statement,
  destination: Key,
  members: readonly string[],
): Promise<string[][]> {
  const [{ reply }] = await context.transaction.run([
    context.on(statement, destination, [
      "zmscore",
      destination.name,
      ...members,
    ], QUIET),
  ]);
  if (isError(reply)) return [];
  const pairs = elementsOf(reply).flatMap((element, at) => {
    const score = bulkOf(element);
    return score === undefined ? [] : [score, members[at]];
  });
  return pairs.length === 0 ? [] : [["zadd", destination.name, ...pairs]];
}
