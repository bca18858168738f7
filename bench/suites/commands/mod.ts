/**
 * Every data command in its common forms, by the server's CPU time per command. A form's
 * name, its commands and their group all select it, as in `--workloads zadd,transactions`.
 */

import { type Deployment, STANDALONE } from "../../runner/lineup.ts";
import type { Measured } from "../../runner/results.ts";
import { alternate, naming } from "../../runner/rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "../../runner/suite.ts";
import { commandNames, type Form, formName } from "./form.ts";
import { Passes, PIPELINE, prepare } from "./passes.ts";

const WARM_UP_SECONDS = 1;
const QUICK_WARM_UP_SECONDS = 0.15;
/** A server without a JIT compiler only has to fill its caches. */
const NATIVE_WARM_UP_MS = 5;

async function measureForm(
  { options, rounds, seconds }: Run,
  sides: readonly Deployment[],
  form: Form,
): Promise<Measured> {
  using stack = new DisposableStack();
  const prepared = prepare(form);
  const warmUpSeconds = options["warm-up"] ??
    (options.quick ? QUICK_WARM_UP_SECONDS : WARM_UP_SECONDS);
  const loads = new Map<Deployment, Passes>();
  for (const side of sides) {
    const [server] = side.servers;
    const known = await server.call("COMMAND", "INFO", ...commandNames(form));
    if (side.isPeer && /^[$*]-1/m.test(known)) continue;
    const passes = stack.use(new Passes(server, prepared));
    loads.set(side, passes);
    await naming(side, () => {
      passes.setUp();
      if (side.isNative) passes.measure(NATIVE_WARM_UP_MS);
      else passes.warmUp(warmUpSeconds * 1000);
    });
  }
  const [row] = await alternate([...loads.keys()], rounds, (side) => (
    { [formName(form)]: loads.get(side)!.measure(seconds * 1000) }
  ));
  return { ...row, pipeline: PIPELINE };
}

async function casesOf(run: Run): Promise<Case[]> {
  // The groups come from the command table, which takes a second to load.
  const { FORMS, groupOf } = await import("./forms.ts");
  let sides: Promise<Deployment[]> | undefined;
  return FORMS.map((form) => ({
    name: formName(form),
    aliases: [groupOf(form), ...commandNames(form)],
    async *measure(): AsyncIterable<Measured> {
      sides ??= STANDALONE(run, run.stack);
      yield {
        ...await measureForm(run, await sides, form),
        group: groupOf(form),
      };
    },
  }));
}

export const COMMANDS: Suite = {
  name: "commands",
  summary: "the CPU time of every data command in its common forms",
  rounds: ROUNDS,
  seconds: 0.015,
  takes: ["seconds", "warm-up", "port", "flush", "modules"],
  cases: casesOf,
};
