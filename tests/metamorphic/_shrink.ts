/** Reduces a failing plan to a short one that fails in the same way, and prints it. */

import { keysOf } from "../unit/types/suite/_commands.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { CHOICES } from "./_configuration.ts";
import type { Plan, Step } from "./_plan.ts";
import type { Failure } from "./_run.ts";

const kindOf = ({ error }: Failure) => error.message.split(/[:\n]/)[0];

/** The steps with only these commands, and these of the steps that have none. */
function keeping(
  steps: readonly Step[],
  isKept: (part: Step | Command) => boolean,
): Step[] {
  return steps.flatMap((step) => {
    if (step.commands === undefined) return isKept(step) ? [step] : [];
    const commands = step.commands.filter(isKept);
    return commands.length === 0 ? [] : [{ ...step, commands }];
  });
}

/** The backward slice: the commands that can have affected the keys that a message names. */
function slice(steps: readonly Step[], message: string): Step[] {
  const related = new Set<string>();
  const isRelated = (key: string) => related.has(key) || message.includes(key);
  const dropped = new Set<Step | Command>();
  for (
    const command of steps.flatMap((step) => step.commands ?? []).reverse()
  ) {
    const keys = keysOf(command);
    if (keys.length > 0 && !keys.some(isRelated)) dropped.add(command);
    else for (const key of keys) related.add(key);
  }
  return keeping(steps, (part) => !dropped.has(part));
}

/** Delta debugging over the configuration, the events and the commands, in at most `runsMax` runs. */
export async function shrink(
  plan: Plan,
  failure: Failure,
  run: (plan: Plan) => Promise<Failure | undefined>,
  runsMax: number,
): Promise<[Plan, Failure]> {
  const accept = (smaller: Plan, found: Failure) => {
    plan = { ...smaller, steps: smaller.steps.slice(0, found.stepCount) };
    failure = found;
  };
  const attempt = async (change: Partial<Plan>) => {
    const found = runsMax-- > 0 && await run({ ...plan, ...change });
    if (!found || kindOf(found) !== kindOf(failure)) return;
    accept({ ...plan, ...change }, found);
  };
  const simplify = async () => {
    for (const [name, [plain]] of Object.entries(CHOICES)) {
      if (plan.configuration[name] === plain) continue;
      await attempt({
        configuration: { ...plan.configuration, [name]: plain },
      });
    }
  };
  const parts = () => plan.steps.flatMap((step) => step.commands ?? [step]);

  accept(plan, failure);
  await attempt({ steps: slice(plan.steps, failure.error.message) });
  await simplify();
  for (let size = parts().length; size > 1 && runsMax > 0;) {
    const all = parts();
    size = Math.ceil(Math.min(size, all.length) / 2);
    for (let at = 0; at < all.length; at += size) {
      const dropped = new Set(all.slice(at, at + size));
      await attempt({
        steps: keeping(plan.steps, (part) => !dropped.has(part)),
      });
    }
  }
  await simplify();
  return [plan, failure];
}

function quote(word: string): string {
  if (word.length > 200) return `<${word.length} bytes>`;
  return /^[!-~]+$/.test(word) ? word : JSON.stringify(word);
}

/** The choices that are not plain, and the steps. */
export function describePlan({ configuration, steps }: Plan): string {
  const choices = Object.entries(configuration)
    .filter(([name, value]) => value !== CHOICES[name][0])
    .map((choice) => choice.join("="));
  return [
    `configuration: ${choices.join(" ")}`,
    ...steps.flatMap(({ name, number = [], keys = [], commands = [] }) => [
      [name, number, keys].flat().join(" "),
      ...commands.map((command) => `  ${command.map(quote).join(" ")}`),
    ]),
  ].join("\n");
}
