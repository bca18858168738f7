/**
 * Joins consecutive MGETs or MSETs of a batch into one statement, so that each shard plans,
 * tries and logs one command instead of one for each client.
 */

import type { Statement } from "../messages.ts";
import type { CommandFacts, Outcome } from "./context.ts";
import { elementsOf } from "./resp.ts";

/** Statements with the same meaning, and the way back to the outcomes of the original ones. */
export interface Coalesced {
  readonly statements: readonly Statement[];
  outcomesOf(outcomes: readonly Outcome[]): Outcome[];
}

/** See the top of the file. */
export function coalesce(
  facts: CommandFacts,
  statements: readonly Statement[],
): Coalesced {
  const runs: Statement[][] = [];
  let isOpen = false;
  for (const one of statements) {
    const isJoinable = mayJoin(facts, one);
    const run = runs.at(-1)!;
    if (isJoinable && isOpen && isAlike(run[0], one)) run.push(one);
    else runs.push([one]);
    isOpen = isJoinable;
  }
  return {
    statements: runs.map(joined),
    outcomesOf: (outcomes) =>
      runs.flatMap((run, at) => shares(run, outcomes[at])),
  };
}

/** Its arguments are whole groups, and its reply has an element for each argument or is always the same. */
function mayJoin(facts: CommandFacts, statement: Statement): boolean {
  const { forwarding: policy, spanning } = facts.traitsOf(statement);
  return policy?.kind === "groups" && policy.trailing === 0 &&
    (policy.joining === "first" ||
      policy.joining === "places" && policy.size === 1) &&
    spanning !== "all or none" &&
    (statement.args.length - 1) % policy.size === 0;
}

function isAlike(one: Statement, other: Statement): boolean {
  return one.name === other.name && one.db === other.db &&
    one.protocol === other.protocol && one.flags === other.flags;
}

function joined(run: readonly Statement[]): Statement {
  if (run.length === 1) return run[0];
  const all = [run[0].args[0]];
  for (const { args } of run) {
    for (let at = 1; at < args.length; at++) all.push(args[at]);
  }
  return { ...run[0], args: all };
}

function shares(run: readonly Statement[], outcome: Outcome): Outcome[] {
  if (run.length === 1 || outcome.reply[0] !== "*") {
    return run.map(() => outcome);
  }
  const elements = elementsOf(outcome.reply);
  let at = 0;
  return run.map(({ args }) => {
    const count = args.length - 1;
    return {
      reply: `*${count}\r\n${elements.slice(at, at += count).join("")}`,
    };
  });
}
