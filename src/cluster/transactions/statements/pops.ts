/** Commands that read from the first of several keys that has something, or from all streams. */

import type { Statement } from "../messages.ts";
import { type Context, type Key, type Outcome, outcomeOf } from "./context.ts";
import { bodyOf, isError, isNull } from "./resp.ts";
import { piecesOf } from "./split.ts";

/** BLPOP, LMPOP, BZPOPMIN and related commands. An existing key has an element, or the wrong type. */
export async function popFirst(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Promise<Outcome> {
  const { transaction } = context;
  const existing = await transaction.run(
    keys.map((key) => context.on(statement, key, ["exists", key.name])),
  );
  const first = keys.find((_, at) => existing[at].reply !== ":0\r\n");
  const groups = first === undefined ? context.byShard(keys) : [[first]];
  const [result] = await transaction.run(
    piecesOf(context, statement, groups, 1, keys),
  );
  return outcomeOf(statement, result);
}

/** XREAD and XREADGROUP: each stream is read by itself, and an error undoes the others. */
export async function readStreams(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Promise<Outcome> {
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
  const found = replies.filter((reply) => !isNull(reply));
  if (found.length > 0) {
    // An array of pairs in RESP2, and a map in RESP3.
    const header = `${found[0][0]}${found.length}\r\n`;
    return { reply: header + found.map(bodyOf).join("") };
  }
  const waits = results.flatMap(({ wait }) => wait ?? []);
  if (waits.length === 0) return { reply: replies[0] };
  const fixed = [
    ...args.slice(0, options.length + keys.length),
    ...waits.map(({ lastArgument }) => lastArgument),
  ];
  const againMs = waits.reduce(
    (least, { againMs = Infinity }) => Math.min(least, againMs),
    Infinity,
  );
  return {
    reply: replies[0],
    wait: {
      timeoutMs: waits[0].timeoutMs,
      againMs,
      statement: { ...statement, args: fixed },
    },
  };
}
