/**
 * Registers the differential tests of one group of commands: generated
 * sequences, run on `redis-server` and AiKv, in RESP2 and RESP3.
 *
 * `AIKV_DIFF_COMMANDS=N` sets how many commands each variant runs,
 * `AIKV_DIFF_SEQUENCE=N` how many between two comparisons of all data, and
 * `AIKV_DIFF_PIPELINE=N` how many are sent at once. `AIKV_TEST_SEED` repeats a
 * failure, and `AIKV_DIFF_FAILURES=N` goes on until N differences are found.
 */

import { type LatestServer, latestTest } from "../_support/latest.ts";
import {
  type Argument,
  redisTest,
  scaled,
  SeededRandom,
  type StartOptions,
  testSeed,
} from "../_support/mod.ts";
import {
  type Mismatch,
  type Pair,
  type Protocol,
  type SequenceOptions,
  startPair,
} from "./_pair.ts";
import { PROPAGATION_OPTIONS, runPropagating } from "./_propagation.ts";
import { shrink } from "./_shrink.ts";
import {
  argumentText,
  formatStep,
  type Step,
  withLoginsOutsideTransactions,
} from "./_step.ts";

/** One group of commands. */
export interface Group {
  readonly name: string;
  /** Makes one sequence of about `length` steps. */
  readonly generate: (random: SeededRandom, length: number) => Step[];
  /** The latest server of this name is the reference, instead of Redis. */
  readonly beside?: LatestServer;
  /** Options of both servers. */
  readonly server?: StartOptions;
  /** Commands that bring both servers back to a known state. */
  readonly prelude?: readonly (readonly Argument[])[];
  /** Commands per variant when `AIKV_DIFF_COMMANDS` is not set. */
  readonly commandCount?: number;
  /** Run it once more with AiKv's fast lane closed, so that its handlers answer all. */
  readonly alsoWithLaneClosed?: boolean;
  /** Compare also what both write into their append-only files. */
  readonly propagates?: boolean;
  /** Steps a sequence. */
  readonly sequenceLength?: number;
}

const COMMAND_COUNT_DEFAULT = 1200;
const SEQUENCE_LENGTH_DEFAULT = 60;
const PIPELINE_STEPS_DEFAULT = 16;
const SHRINK_TIME_LIMIT_MS = 20_000;

/** Declares one test, whose steps run the group's variants on one pair of servers. */
export function differentialGroup(group: Group): void {
  const name = `${group.name} act as in Redis`;
  const run = (context: Deno.TestContext) => runVariants(context, group);
  if (group.beside === undefined) redisTest(name, run);
  else latestTest(group.beside, name, run);
}

async function runVariants(
  context: Deno.TestContext,
  group: Group,
): Promise<void> {
  await using pair = await startPair({
    ...group.server,
    options: [
      ...group.server?.options ?? [],
      ...group.propagates ? PROPAGATION_OPTIONS : [],
    ],
  });
  // Each variant gets other commands.
  let seed = testSeed();
  const step = (name: string, protocol: Protocol, run?: RunSequence) =>
    context.step(name, () => runGroup(pair, group, protocol, seed++, run));
  if (group.propagates) {
    await step("propagation", 2, runPropagating);
    await pair.configure("appendonly", "no");
  }
  await step("RESP2", 2);
  await step("RESP3", 3);
  if (!group.alsoWithLaneClosed) return;
  using client = await pair.subject.connect();
  await client.call("CONFIG", "SET", "fast-lane", "no");
  await step("RESP2 with the fast lane closed", 2);
  await step("RESP3 with the fast lane closed", 3);
}

/** Runs a sequence on both servers and gives the first difference. */
type RunSequence = (
  pair: Pair,
  steps: readonly Step[],
  options: SequenceOptions,
) => Promise<Mismatch | undefined>;

const runPlainly: RunSequence = (pair, steps, options) =>
  pair.runSequence(steps, options);

async function runGroup(
  pair: Pair,
  group: Group,
  protocol: Protocol,
  seed: number,
  run: RunSequence = runPlainly,
): Promise<void> {
  const commandCount = scaled(
    group.commandCount ?? COMMAND_COUNT_DEFAULT,
    "AIKV_DIFF_COMMANDS",
  );
  const length = Number(
    Deno.env.get("AIKV_DIFF_SEQUENCE") ?? group.sequenceLength ??
      SEQUENCE_LENGTH_DEFAULT,
  );
  const pipeline = Deno.env.get("AIKV_DIFF_PIPELINE");
  const pipelineSteps = Number(pipeline ?? PIPELINE_STEPS_DEFAULT);
  // Commands sent one by one are for short runs: they take most of the time.
  const pipelinedShare = pipeline === undefined ? 0.7 : 0.99;
  const differencesMax = scaled(1, "AIKV_DIFF_FAILURES");
  const differences: string[] = [];
  const random = new SeededRandom(seed);
  for (let done = 0; done < commandCount;) {
    const steps = withLoginsOutsideTransactions(
      group.generate(random.fork(), length),
    );
    const options = {
      protocol,
      pipelineSteps: random.chance(pipelinedShare) ? pipelineSteps : 1,
      prelude: group.prelude,
    };
    const mismatch = await run(pair, steps, options).catch((error) => ({
      stepIndex: steps.length,
      problem: String(error),
    }));
    if (mismatch !== undefined) {
      differences.push(await explain(run, pair, steps, mismatch, options));
      if (differences.length >= differencesMax) break;
    }
    done += steps.length;
  }
  if (differences.length > 0) {
    throw new Error(`AIKV_TEST_SEED=${testSeed()}: ${differences.join("\n")}`);
  }
}

async function explain(
  run: RunSequence,
  pair: Pair,
  steps: readonly Step[],
  mismatch: Mismatch,
  options: SequenceOptions & { readonly pipelineSteps: number },
): Promise<string> {
  const prefix = steps.slice(0, mismatch.stepIndex + 1);
  let last: { steps: readonly Step[]; mismatch: Mismatch } | undefined;
  const fails = async (candidate: readonly Step[]) => {
    const found = await run(pair, candidate, options);
    // What one command is about may stand in the way of another.
    const isSame = found !== undefined &&
      placeOf(candidate, found) === placeOf(steps, mismatch);
    if (!isSame) return false;
    last = { steps: candidate, mismatch: found };
    return true;
  };
  const asFound = (remark: string) =>
    `${mismatch.problem}\n(${remark})\n` +
    formatSteps(prefix, mismatch.stepIndex);
  try {
    if (!await fails(prefix)) {
      return asFound("did not happen again when repeated");
    }
    await shrink(prefix, fails, SHRINK_TIME_LIMIT_MS);
  } catch (error) {
    // A server that has crashed or hangs cannot be asked again.
    return asFound(`could not be repeated: ${error}`);
  }
  const smallest = last!;
  return `${smallest.mismatch.problem}\n` +
    (options.pipelineSteps > 1 ? "(commands pipelined)\n" : "") +
    formatSteps(smallest.steps, smallest.mismatch.stepIndex);
}

/** The command whose reply differs, or the word for what else does. */
function placeOf(
  steps: readonly Step[],
  { stepIndex, problem }: Mismatch,
): string {
  const step = steps.at(stepIndex);
  return step === undefined
    ? problem.split(" ")[0]
    : argumentText(step.command[0]).toLowerCase();
}

function formatSteps(steps: readonly Step[], failing: number): string {
  return steps.map((step, index) =>
    `${index === failing ? "→" : " "} ${formatStep(step)}`
  ).join("\n");
}
