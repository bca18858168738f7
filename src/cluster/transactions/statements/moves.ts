/**
 * Commands that move elements between two collections. Only the elements travel: the
 * command is evaluated in the source's shard with an empty destination, which then holds
 * what is to be removed from the source and added to the real destination.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import { WRONG_TYPE } from "../../../framework/errors.ts";
import { DISCARD, QUIET, type Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import {
  type Context,
  type Key,
  type Outcome,
  outcomeOf,
  type Strategy,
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

const WRONG: Outcome = { reply: errorReply(WRONG_TYPE) };

type Words = readonly string[];

/** A move's evaluation in the source's shard. */
interface Evaluation {
  readonly outcome: Outcome;
  /** Whether it may move something: it has no error, and its source exists. */
  readonly isPossible: boolean;
  /** The replies of the commands that looked at the result. */
  readonly seen: readonly string[];
  /** Runs the two halves of the move, if there are any, unless the destination has another type. */
  finish(type: string, removal?: Words, addition?: Words): Promise<Outcome>;
}

async function evaluate(
  context: Context,
  statement: Statement,
  [source, destination]: readonly Key[],
  after: readonly Words[] = [],
  before: readonly Words[] = [],
): Promise<Evaluation> {
  const here = (args: Words): Piece =>
    context.on(statement, source, args, EVALUATED);
  const flags = statement.flags | EVALUATED;
  const [found, exists, , ...rest] = await context.transaction.run([
    context.on(statement, destination, ["type", destination.name], QUIET),
    here(["exists", source.name]),
    // A migration may have left a hidden key of this name.
    here(["del", destination.name]),
    ...before.map(here),
    context.piece({ ...statement, flags }, [source]),
    ...after.map(here),
  ]);
  const [result, ...seen] = rest.slice(before.length);
  const outcome = outcomeOf(statement, result);
  return {
    outcome,
    isPossible: exists.reply === ":1\r\n" && !isError(result.reply),
    seen: seen.map(({ reply }) => reply),
    finish: async (type, removal, addition) => {
      if (!["none", type].includes(lineOf(found.reply))) return WRONG;
      if (removal === undefined) return outcome;
      await context.transaction.run([
        context.on(statement, destination, addition!),
        context.on(statement, source, removal),
      ]);
      return outcome;
    },
  };
}

/** LMOVE, LMOVEM, RPOPLPUSH and their blocking forms. */
export const moveInLists: Strategy = async (context, statement, keys) => {
  const [{ name: source }, { name: destination }] = keys;
  const look = ["lrange", destination, "0", "-1"];
  const move = await evaluate(context, statement, keys, [look]);
  const moved = stringsOf(move.seen[0]);
  if (moved.length === 0) return move.outcome;
  // RPOPLPUSH and its blocking form do not name the two ends.
  const [from, to] = statement.args.length < 5
    ? ["right", "left"]
    : statement.args.slice(3, 5).map((word) => lowerCase(word));
  return await move.finish(
    "list",
    [from.startsWith("left") ? "lpop" : "rpop", source, String(moved.length)],
    to.startsWith("left")
      ? ["lpush", destination, ...moved.reverse()]
      : ["rpush", destination, ...moved],
  );
};

/** SMOVE */
export const moveInSets: Strategy = async (context, statement, keys) => {
  const [, source, destination, member] = statement.args;
  const move = await evaluate(context, statement, keys);
  const { finish, isPossible, outcome } = move;
  if (!isPossible) return outcome;
  if (outcome.reply !== ":1\r\n") return await finish("set");
  const removal = ["srem", source, member];
  return await finish("set", removal, ["sadd", destination, member]);
};

/** ZMOVE and BZMOVE, or ZMOVEMEMBER, which names the members. */
export const moveInSortedSets: Strategy = async (context, statement, keys) => {
  const [{ name: source }, { name: destination }] = keys;
  const { spanning } = context.facts.entryOf(statement).traits;
  const isNamed = spanning === "member move";
  // Options among them do no harm: they are at most members that stay where they are.
  const named = statement.args.slice(3);
  const looks = [["zrange", destination, "0", "-1", "withscores"]];
  if (isNamed) looks.push(["zmscore", source, ...named]);
  const seed = isNamed ? await seedOf(context, statement, keys[1], named) : [];
  const move = await evaluate(context, statement, keys, looks, seed);
  if (!move.isPossible) return move.outcome;
  const [contents, left] = move.seen;
  const scores = isNamed ? elementsOf(left) : [];
  const stayed = new Set(
    named.filter((_, at) => scores[at] && bulkOf(scores[at])),
  );
  const words = stringsOf(contents);
  const removal = ["zrem", source];
  const addition = ["zadd", destination];
  for (let at = 0; at < words.length; at += 2) {
    if (stayed.has(words[at])) continue;
    removal.push(words[at]);
    addition.push(words[at + 1], words[at]);
  }
  if (removal.length === 2) return await move.finish("zset");
  // A move from one end is notified as a pop.
  const end = /^(min|max)/.exec(lowerCase(named[0]))?.[0];
  const pop = end && [`zpop${end}`, source, String(removal.length - 2)];
  return await move.finish("zset", pop || removal, addition);
};

/** The commands that give the temporary destination the named members of the real one. */
async function seedOf(
  context: Context,
  statement: Statement,
  destination: Key,
  members: readonly string[],
): Promise<string[][]> {
  const args = ["zmscore", destination.name, ...members];
  const piece = context.on(statement, destination, args, QUIET);
  const [{ reply }] = await context.transaction.run([piece]);
  if (isError(reply)) return [];
  const pairs = elementsOf(reply).flatMap((element, at) => {
    const score = bulkOf(element);
    return score === undefined ? [] : [score, members[at]];
  });
  return pairs.length === 0 ? [] : [["zadd", destination.name, ...pairs]];
}
