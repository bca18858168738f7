/** Commands whose keys have nothing to do with each other: each shard runs them for its own. */

import type { Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import type { Context, Key, Outcome } from "./context.ts";
import { gather } from "./gather.ts";
import { elementsOf, integerReply, isError, lineOf } from "./resp.ts";

/** The pieces of one or more statements, and the way from the pieces' replies to theirs. */
export interface Split {
  readonly pieces: readonly Piece[];
  join(replies: readonly string[]): string[];
}

/** A command that no key's value can make fail as a whole; undefined for any other. */
export function splitPlainly(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Split | undefined {
  const { forwarding: policy, spanning } = context.facts.traitsOf(statement);
  if (policy?.kind !== "groups" || spanning === "all or none") {
    return undefined;
  }
  if (lacksValue(statement, keys, policy.size)) return undefined;
  const groups = context.byShard(keys);
  return {
    pieces: piecesOf(context, statement, groups, policy.size),
    join: (replies) => {
      const error = replies.find(isError);
      if (error !== undefined || policy.joining === "first") {
        return [error ?? replies[0]];
      }
      if (policy.joining === "places") {
        return [interleave(groups, replies, policy.size)];
      }
      return [integerReply(
        replies.reduce((sum, reply) => sum + Number(lineOf(reply)), 0),
      )];
    },
  };
}

/** Whether the last key has fewer than `size - 1` values, which only the whole command can report. */
function lacksValue(
  { args }: Statement,
  keys: readonly Key[],
  size: number,
): boolean {
  return keys.at(-1)!.index + size > args.length;
}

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

function interleave(
  groups: readonly (readonly Key[])[],
  replies: readonly string[],
  size: number,
): string {
  const elements: string[] = [];
  groups.forEach((group, at) => {
    const found = elementsOf(replies[at]);
    group.forEach(({ index }, place) =>
      elements[(index - 1) / size] = found[place]
    );
  });
  return `*${elements.length}\r\n${elements.join("")}`;
}

/** MSETNX, MSETEX and JSON.MSET, which write all their keys or none. */
export async function writeAllOrNone(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Promise<Outcome> {
  const { transaction } = context;
  const size = context.facts.traitsOf(statement).argumentsPerKey || 2;
  if (lacksValue(statement, keys, size)) {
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
}
