/** Chooses few plans that use all that many do. */

import { entryOf } from "../unit/types/suite/_commands.ts";
import type { Plan } from "./_plan.ts";

/** The choices, steps and commands of a plan, alone and with its engine. */
export function featuresOf({ configuration, steps }: Plan): Set<string> {
  return new Set([
    ...Object.entries(configuration).map(String),
    ...steps.flatMap(({ name, commands = [] }) => [
      name,
      ...commands.map((command) => entryOf(command).fullName),
    ]),
  ].flatMap((name) => [name, `${name} on ${configuration.engine}`]));
}

/** A greedy set cover of the plans' features. */
export function coverOf(plans: readonly Plan[]): Plan[] {
  const chosen: Plan[] = [];
  for (let unused = plans.map(featuresOf);;) {
    const best = unused.reduce((a, b) => b.size > a.size ? b : a);
    if (best.size === 0) return chosen;
    chosen.push(plans[unused.indexOf(best)]);
    unused = unused.map((features) => features.difference(best));
  }
}
