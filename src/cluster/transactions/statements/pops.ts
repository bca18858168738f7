/** Commands that read from the first of several keys that has something, or from all streams. */

import { MAY_BLOCK, type Statement } from "../statement.ts";
import { type Context, type Key, outcomeOf, type Strategy } from "./context.ts";
import { bodyOf, isError, isNull } from "./resp.ts";
import { piecesOf } from "./split.ts";
import { entriesWithinBudget } from "./stream_budget.ts";

/**
 * A woken client's statement with only the keys at which it has its turn. Its other keys were
 * empty when it was woken, or are reserved for others.
 */
export async function narrowed(
  context: Context,
  statement: Statement,
  waiter: { useTurn(): readonly string[] },
): Promise<Statement> {
  const { facts, transaction } = context;
  const { spanning } = facts.entryOf(statement).traits;
  const isStream = spanning === "stream read" && facts.mayWrite(statement);
  const keys = context.lockKeys(statement);
  const hasChoice = keys.length > 1 && (isStream || spanning === "first pop");
  // A transaction that has filled several keys has woken it for all once it has the locks.
  if (hasChoice) await transaction.run([]);
  const names = waiter.useTurn();
  const others = keys.filter(({ name }) => !names.includes(name));
  if (!hasChoice || others.length % keys.length === 0) return statement;
  const dropped = new Set(
    others.flatMap(({ index }) =>
      isStream ? [index, index + keys.length] : index
    ),
  );
  const args = statement.args.filter((_, at) => !dropped.has(at));
  if (facts.countsKeys(statement)) {
    args[keys[0].index - 1] = String(keys.length - others.length);
  }
  return { ...statement, args };
}

/** BLPOP, LMPOP, BZPOPMIN and related commands. An existing key has an element, or the wrong type. */
export const popFirst: Strategy = async (context, statement, keys) => {
  const { transaction } = context;
  if (keys.at(-1)!.index === statement.args.length - 1) {
    // It lacks its last argument, and its handler says so before it reads a key.
    const piece = context.piece(statement, [keys[0]]);
    return outcomeOf(statement, (await transaction.run([piece]))[0]);
  }
  const existing = await transaction.run(
    keys.map((key) => context.on(statement, key, ["exists", key.name])),
  );
  const first = keys.find((_, at) => existing[at].reply !== ":0\r\n");
  const groups = first === undefined ? context.byShard(keys) : [[first]];
  const pieces = piecesOf(context, statement, groups, 1, keys);
  return outcomeOf(statement, (await transaction.run(pieces))[0]);
};

/** XREAD and XREADGROUP: each stream is read by itself, and an error undoes the others. */
export const readStreams: Strategy = async (context, statement, keys) => {
  const { transaction } = context;
  const { args } = statement;
  const options = args.slice(0, keys[0].index);
  const isBalanced = options.length + 2 * keys.length === args.length;
  const savepoint = transaction.savepoint();
  const results = await transaction.run(
    !isBalanced ? [context.piece(statement, [keys[0]])] : keys.map((key) => {
      const own = [...options, key.name, args[key.index + keys.length]];
      return context.piece({ ...statement, args: own }, [key]);
    }),
  );
  const replies = results.map(({ reply }) => reply);
  const error = replies.find(isError);
  if (error !== undefined) {
    transaction.rollBackTo(savepoint);
    return { reply: error };
  }
  const counts = entriesWithinBudget(options, replies);
  if (counts !== undefined) {
    transaction.rollBackTo(savepoint);
    return { reply: await readAgain(context, statement, keys, counts) };
  }
  const reply = joinStreams(replies);
  if (reply !== undefined) return { reply };
  const waits = results.flatMap(({ wait }) => wait ?? []);
  if (waits.length === 0) return { reply: replies[0] };
  const fixed = [
    ...args.slice(0, options.length + keys.length),
    ...waits.map(({ lastArgument }) => lastArgument),
  ];
  const againMs = waits.map((one) => one.againMs ?? Infinity)
    .reduce((least, ms) => Math.min(least, ms));
  const next = { ...statement, args: fixed };
  return { reply: replies[0], wait: { ...waits[0], againMs, statement: next } };
};

/** The replies about single streams as one; undefined if all are null. */
function joinStreams(replies: readonly string[]): string | undefined {
  const found = replies.filter((reply) => !isNull(reply));
  if (found.length === 0) return undefined;
  // An array of pairs in RESP2, and a map in RESP3.
  return `${found[0][0]}${found.length}\r\n${found.map(bodyOf).join("")}`;
}

/** Reading behind this ID delivers nothing, but creates the consumer and marks it as seen. */
const LAST_HISTORY_ID = "18446744073709551615-18446744073709551614";

/** Reads so many entries of the first streams, after the first reading was over the budget. */
async function readAgain(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
  counts: readonly number[],
): Promise<string> {
  const { transaction } = context;
  const [{ args }, flags] = [statement, statement.flags & ~MAY_BLOCK];
  const options = args.slice(0, keys[0].index - 1);
  const read = context.facts.mayWrite(statement)
    ? keys
    : keys.slice(0, counts.length);
  const savepoint = transaction.savepoint();
  const results = await transaction.run(read.map((key, at) => {
    const id = at < counts.length
      ? args[key.index + keys.length]
      : LAST_HISTORY_ID;
    // The last COUNT overrides one that the client has given.
    const count = String(counts[at] || 1);
    const own = [...options, "COUNT", count, "STREAMS", key.name, id];
    return context.piece({ ...statement, args: own, flags }, [key]);
  }));
  const replies = results.map(({ reply }) => reply);
  const error = replies.find(isError);
  if (error !== undefined) transaction.rollBackTo(savepoint);
  return error ?? joinStreams(replies.slice(0, counts.length)) ?? replies[0];
}
