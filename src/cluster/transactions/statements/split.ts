/** Statements that each shard runs for its own keys. */

import type { Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import type { Context, Key, Strategy } from "./context.ts";
import { gather } from "./gather.ts";
import { isError } from "./resp.ts";

/** The statement once for each group, with only that group's keys and their `size - 1` values. */
export function piecesOf(
  context: Context,
  statement: Statement,
  groups: readonly (readonly Key[])[],
  size: number,
  keys: readonly Key[] = groups.flat(),
): Piece[] {
  const { args } = statement;
  const isCounted = context.facts.countsKeys(statement);
  let [first, last] = [args.length, 0];
  for (const { index } of keys) {
    first = Math.min(first, index);
    last = Math.max(last, index);
  }
  return groups.map((group) => {
    const own = args.slice(0, first);
    if (isCounted) own[first - 1] = String(group.length);
    for (const { index } of group) {
      for (let at = index; at < index + size; at++) own.push(args[at]);
    }
    for (let at = last + size; at < args.length; at++) own.push(args[at]);
    return context.piece({ ...statement, args: own }, group);
  });
}

/** MSETNX, MSETEX and JSON.MSET, which write all their keys or none. */
export const writeAllOrNone: Strategy = async (context, statement, keys) => {
  const { transaction } = context;
  const size = context.facts.entryOf(statement).traits.argumentsPerKey || 2;
  // Only the whole command can report that its last key lacks a value.
  if (keys.at(-1)!.index + size > statement.args.length) {
    return await gather(context, statement, keys);
  }
  const savepoint = transaction.savepoint();
  const results = await transaction.run(
    piecesOf(context, statement, context.byShard(keys), size),
  );
  const replies = results.map(({ reply }) => reply);
  const refusal = replies.find(isError) ??
    replies.find((reply) => reply === ":0\r\n");
  if (refusal === undefined) return { reply: replies[0] };
  transaction.rollBackTo(savepoint);
  // Only the whole command can tell which of several errors comes first.
  return new Set(replies.filter(isError)).size > 1
    ? await gather(context, statement, keys)
    : { reply: refusal };
};
