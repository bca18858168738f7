/** Runs a sequence of statements in a transaction, in as few rounds as their keys allow. */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import type { Random } from "../../../base/interfaces.ts";
import { fanOut } from "../../forwarding/fan_out.ts";
import type { FanOutPlan } from "../../forwarding/plan.ts";
import type { Subrequests } from "../../forwarding/subrequests.ts";
import type { Result } from "../messages.ts";
import type { Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import { Coalesced, type Split } from "./coalesce.ts";
import { type Context, type Key, type Outcome, outcomeOf } from "./context.ts";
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

/** Runs a statement whose keys are in several shards, in rounds of its own. */
type Strategy = (
  context: Context,
  statement: Statement,
  keys: readonly Key[],
) => Promise<Outcome>;

const STRATEGIES: Readonly<Record<SpanningStrategy, Strategy>> = {
  "all or none": writeAllOrNone,
  "first pop": popFirst,
  "gather": gather,
  "list move": moveInLists,
  "member move": (...all) => moveInSortedSets(...all, true),
  "series read": gatherSeries,
  "set move": moveInSets,
  "sorted set move": moveInSortedSets,
  "stream read": readStreams,
};

/** Statements that share a round, since none needs another's reply. */
class Batch {
  readonly #pieces: Piece[] = [];
  readonly #callbacks:
    ((results: readonly Result[], outcomes: Outcome[]) => void)[] = [];

  get isEmpty(): boolean {
    return this.#callbacks.length === 0;
  }

  addWhole(statement: Statement, piece: Piece): void {
    const at = this.#pieces.push(piece) - 1;
    this.#callbacks.push((results, outcomes) =>
      outcomes.push(outcomeOf(statement, results[at]))
    );
  }

  addSplit({ pieces, join }: Split): void {
    const start = this.#pieces.length;
    for (const piece of pieces) this.#pieces.push(piece);
    this.#callbacks.push((results, outcomes) => {
      const replies = pieces.map((_, at) => results[start + at].reply);
      for (const reply of join(replies)) outcomes.push({ reply });
    });
  }

  /** Runs the statements, adds their outcomes, and is empty again. */
  async run(
    { transaction }: Context,
    outcomes: Outcome[],
    isLast = false,
  ): Promise<void> {
    const results = await transaction.run(this.#pieces.splice(0), isLast);
    for (const take of this.#callbacks.splice(0)) take(results, outcomes);
  }
}

/**
 * Runs statements that have keys or concern the whole key space, in order.
 * @param isLast nothing but the commit follows
 */
export async function execute(
  context: Context,
  statements: readonly Statement[],
  random: Random,
  isLast = false,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const batch = new Batch();
  for (const step of lockedSteps(context, statements)) {
    if (step instanceof Coalesced) {
      batch.addSplit(step.split());
      continue;
    }
    const { statement, keys } = step;
    if (!context.isLocated(keys)) await context.locate(keys);
    const traits = context.facts.traitsOf(statement);
    const hasPatterns = sortPatternsOf(traits, statement.args).length > 0;
    if (
      keys.length > 0 && !hasPatterns && add(context, batch, statement, keys)
    ) {
      continue;
    }
    if (!batch.isEmpty) await batch.run(context, outcomes);
    const strategy = hasPatterns
      ? sortWithPatterns
      : STRATEGIES[traits.spanning];
    outcomes.push(
      keys.length === 0
        ? await runEverywhere(context, statement, random)
        : await strategy(context, statement, keys),
    );
  }
  if (!batch.isEmpty) await batch.run(context, outcomes, isLast);
  return outcomes;
}

/** A statement with its keys, or several that run as one. */
type Step = Coalesced | { readonly statement: Statement; readonly keys: Key[] };

/** The steps of statements, whose keys the next round locks. */
function lockedSteps(
  context: Context,
  statements: readonly Statement[],
): Step[] {
  const steps: Step[] = [];
  let open: Coalesced | undefined = undefined;
  for (const statement of statements) {
    if (open?.takes(statement)) continue;
    open = context.transaction.map.hasOpenSlots
      ? undefined
      : Coalesced.of(context, statement);
    steps.push(
      open ??
        { statement, keys: context.lockKeys(statement) },
    );
  }
  return steps;
}

/**
 * Tries a blocking statement under shared locks, so that idle workers do not wait for each
 * other. Undefined if it would write: it is then rolled back, and has to be executed.
 */
export async function probe(
  context: Context,
  statement: Statement,
  random: Random,
): Promise<Outcome | undefined> {
  const { transaction } = context;
  const savepoint = transaction.savepoint();
  context.isProbing = true;
  const [outcome] = await execute(context, [statement], random);
  context.isProbing = false;
  if (!transaction.hasWrites) return outcome;
  transaction.rollBackTo(savepoint);
  return undefined;
}

/** Adds a statement to the batch; false if it needs rounds of its own. */
function add(
  context: Context,
  batch: Batch,
  statement: Statement,
  keys: readonly Key[],
): boolean {
  const shard = context.shardOf(keys[0]);
  const isTogether = keys.every((key) => context.shardOf(key) === shard);
  // XREAD's next attempt needs the ID of each stream.
  const isXread =
    context.facts.traitsOf(statement).spanning === "stream read" &&
    !context.facts.mayWrite(statement.name);
  if (isTogether && !isXread) {
    batch.addWhole(statement, context.piece(statement, keys));
    return true;
  }
  const split = Coalesced.of(context, statement)?.split(keys);
  if (split !== undefined) batch.addSplit(split);
  return split !== undefined;
}

/** KEYS, FLUSHALL and the other commands on the whole key space. */
async function runEverywhere(
  context: Context,
  statement: Statement,
  random: Random,
): Promise<Outcome> {
  const { transaction, transaction: { map } } = context;
  await transaction.lockWhole(context.modeOf(statement));
  // The transaction has one round at a time.
  let turn: Promise<unknown> = Promise.resolve();
  const run: Subrequests["run"] = (slot, words) => {
    const args = words.map((word) =>
      typeof word === "string" ? word : fromBytes(word)
    );
    // RANDOMKEY asks for the shards' sizes first, and SCAN for a step.
    const name = args[0] === statement.args[0]
      ? statement.name
      : args[0] === "cluster"
      ? "cluster|scanstep"
      : "dbsize";
    // The target of a migration that has no slots yet is not locked.
    if (typeof slot === "string") throw new Retry(UNSETTLED);
    const command = { statement: { ...statement, name, args }, slots: [] };
    const reply = turn
      .then(() => transaction.run([{ shard: map.ownerOf(slot), command }]))
      .then(([{ reply }]) => toBytes(reply));
    turn = reply;
    return reply;
  };
  const plan = context.facts.traitsOf(statement)
    .forwarding as FanOutPlan;
  const command = statement.args.map(toBytes);
  const reply = await fanOut(plan, command, map, { run }, random);
  return { reply: fromBytes(reply) };
}
