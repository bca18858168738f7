/** Runs a sequence of statements in a transaction, in as few rounds as their keys allow. */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import { fanOut } from "../../forwarding/fan_out.ts";
import type { FanOutPlan } from "../../forwarding/plan.ts";
import type { Shards } from "../../forwarding/subrequests.ts";
import type { Statement } from "../statement.ts";
import { Coalesced, type Split } from "./coalesce.ts";
import {
  type Context,
  type Key,
  type Outcome,
  outcomeOf,
  type Strategy,
} from "./context.ts";
import {
  gather,
  gatherSeries,
  sortPatternsOf,
  sortWithPatterns,
} from "./gather.ts";
import { moveInLists, moveInSets, moveInSortedSets } from "./moves.ts";
import { popFirst, readStreams } from "./pops.ts";
import { writeAllOrNone } from "./split.ts";
import type { SpanningStrategy } from "../../../framework/traits.ts";
import { Retry } from "../errors.ts";
import { UNSETTLED } from "../../forwarding/unavailable.ts";

const STRATEGIES: Readonly<Record<SpanningStrategy, Strategy>> = {
  "all or none": writeAllOrNone,
  "first pop": popFirst,
  "gather": gather,
  "list move": moveInLists,
  "member move": moveInSortedSets,
  "series read": gatherSeries,
  "set move": moveInSets,
  "sorted set move": moveInSortedSets,
  "stream read": readStreams,
};

/**
 * Runs statements that have keys or concern the whole key space, in order. Those that need no
 * other's reply share a round.
 * @param isLast nothing but the commit follows
 */
export async function execute(
  context: Context,
  statements: readonly Statement[],
  isLast = false,
): Promise<Outcome[]> {
  const { facts, transaction, transaction: { map } } = context;
  const outcomes: Outcome[] = [];
  const round: Split[] = [];
  const runRound = async (isEnd: boolean): Promise<void> => {
    const all = round.flatMap(({ pieces }) => pieces);
    const results = await transaction.run(all, isEnd);
    let at = 0;
    for (const { pieces, join } of round.splice(0)) {
      for (const one of join(results.slice(at, at += pieces.length))) {
        outcomes.push(one);
      }
    }
  };
  // The first round locks the keys of all.
  const steps: (Coalesced | { statement: Statement; keys: Key[] })[] = [];
  let open: Coalesced | undefined = undefined;
  for (const statement of statements) {
    if (open?.takes(statement)) continue;
    open = map.hasOpenSlots ? undefined : Coalesced.of(context, statement);
    steps.push(open ?? { statement, keys: context.lockKeys(statement) });
  }
  for (const step of steps) {
    if (step instanceof Coalesced) {
      round.push(step.split());
      continue;
    }
    const { statement, keys } = step;
    if (map.hasOpenSlots) await context.locate(keys);
    const { traits } = facts.entryOf(statement);
    const hasPatterns = sortPatternsOf(traits, statement.args).length > 0;
    const split = keys.length > 0 && !hasPatterns &&
      splitOf(context, statement, keys);
    if (split && round.push(split)) continue;
    if (round.length > 0) await runRound(false);
    const own = hasPatterns ? sortWithPatterns : STRATEGIES[traits.spanning];
    const strategy = keys.length === 0 ? runEverywhere : own;
    outcomes.push(await strategy(context, statement, keys));
  }
  if (round.length > 0) await runRound(isLast);
  return outcomes;
}

/**
 * Tries a blocking statement under shared locks, so that idle workers do not wait for each
 * other. Undefined if it would write: it is then rolled back, and has to be executed.
 */
export async function probe(
  context: Context,
  statement: Statement,
): Promise<Outcome | undefined> {
  const { transaction } = context;
  const savepoint = transaction.savepoint();
  context.isProbing = true;
  const [outcome] = await execute(context, [statement]);
  context.isProbing = false;
  if (!transaction.hasWrites) return outcome;
  transaction.rollBackTo(savepoint);
  return undefined;
}

/** Undefined if a statement needs rounds of its own. */
function splitOf(
  context: Context,
  statement: Statement,
  keys: readonly Key[],
): Split | undefined {
  const { facts } = context;
  const shard = context.shardOf(keys[0]);
  // XREAD's next attempt needs the ID of each stream.
  const isXread = facts.entryOf(statement).traits.spanning === "stream read" &&
    !facts.mayWrite(statement);
  if (isXread || keys.some((key) => context.shardOf(key) !== shard)) {
    return Coalesced.of(context, statement)?.split(keys);
  }
  const pieces = [context.piece(statement, keys)];
  return { pieces, join: ([result]) => [outcomeOf(statement, result)] };
}

/** KEYS, FLUSHALL and the other commands on the whole key space. */
async function runEverywhere(
  context: Context,
  statement: Statement,
): Promise<Outcome> {
  const { facts, random, transaction, transaction: { map } } = context;
  await transaction.lockWhole(context.modeOf(statement));
  // The transaction has one round at a time.
  let turn: Promise<unknown> = Promise.resolve();
  const run: Shards["run"] = (slot, words) => {
    const args = words.map((word) =>
      typeof word === "string" ? word : fromBytes(word)
    );
    // RANDOMKEY asks for the shards' sizes first, and SCAN for a step.
    const helper = args[0] === "cluster" ? "cluster|scanstep" : "dbsize";
    const name = args[0] === statement.args[0] ? statement.name : helper;
    // The target of a migration that has no slots yet is not locked.
    if (typeof slot === "string") throw new Retry(UNSETTLED);
    const command = { statement: { ...statement, name, args }, slots: [] };
    const reply = turn
      .then(() => transaction.run([{ shard: map.ownerOf(slot), command }]))
      .then(([{ reply }]) => toBytes(reply));
    turn = reply;
    return reply;
  };
  const plan = facts.entryOf(statement).traits.forwarding as FanOutPlan;
  const command = statement.args.map(toBytes);
  const reply = await fanOut(plan, command, { map, run }, random);
  return { reply: fromBytes(reply) };
}
