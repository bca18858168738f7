/** One run of the generated operator: a deployment and a sequence of actions, all from one seed. */

import assert from "node:assert/strict";
import { SEED_DEFAULT, SeededRandom, testSeed } from "../_support/random.ts";
import { scaled, wholeNumberIn } from "../_support/scale.ts";
import { synchronousWasm } from "../_support/simulation/backup_tool.ts";
import { World } from "../_support/simulation/mod.ts";
import { backups, clocks } from "./actions/backups.ts";
import { definitions, redefine, storage } from "./actions/data.ts";
import { disks } from "./actions/disks.ts";
import { apply, layout, migration } from "./actions/layout.ts";
import { restarts } from "./actions/restarts.ts";
import { options, users } from "./actions/settings.ts";
import { store } from "./actions/store.ts";
import { check } from "./check.ts";
import { DEFINITIONS } from "./definitions.ts";
import { withFaults } from "./faults.ts";
import { Load } from "./load.ts";
import { Site } from "./site.ts";
import { someOf, type Swarm } from "./swarm.ts";

/** The runs of one test file. */
interface Runs {
  readonly file: string;
  readonly drawSwarm: (random: SeededRandom) => Swarm;
  /**
   * Seeds that reach a delicate transition, each with what its journal then shows. A change of
   * the generator's choices needs new ones.
   */
  readonly chosen: Readonly<Record<string, [seed: number, journal: RegExp]>>;
  /** The chosen seeds reach it within this many steps. */
  readonly chosenStepCount: number;
  /** The number of other seeds. */
  readonly count: number;
}

const ACTIONS_MAX = 9;
const STEPS_MAX = 20;
/** No step begins after this much simulated work, so that runs of costly actions are shorter. */
const TASKS_MAX = 50_000;
/** The subjects, each with the probability that a run has it. */
const SUBJECTS = [
  [0.6, restarts],
  [0.4, options],
  [0.3, users],
  [0.3, definitions],
  [0.2, storage],
  [0.45, layout],
  [0.25, store],
  [0.3, backups],
  [0.3, clocks],
] as const;

const LYING_SUBJECTS = [
  [1, disks],
  [1, migration],
  ...SUBJECTS.map(([chance, subject]) => [chance / 2, subject] as const),
] as const;

/** A deployment that acknowledged nothing would lose nothing, so these writes must succeed. */
async function writeAndCheck(site: Site, load: Load): Promise<void> {
  for (let count = 0; count < 20; count++) {
    assert(await load.write(), "a healthy deployment refuses a write");
  }
  await check(site);
}

async function deploy(site: Site, load: Load): Promise<void> {
  const { shardCount, replicaCount } = site.swarm;
  do site.shards.push(await site.addNodes(1 + replicaCount)); while (
    site.shards.length < shardCount
  );
  if (site.isCluster) await apply(site);
  await site.recover();
  for (const name of someOf(site.random, Object.keys(DEFINITIONS), 0)) {
    await redefine(site, name);
  }
  await writeAndCheck(site, load);
}

/** Returns the few actions of this run, with their weights. */
function drawActions(site: Site, load: Load) {
  const { random } = site;
  const subjects = site.swarm.hasLyingDisks ? LYING_SUBJECTS : SUBJECTS;
  for (;;) {
    const share = random.pick([0.35, 0.6, 0.9]);
    const actions = subjects.filter(([chance]) => random.chance(chance))
      .flatMap(([, subject]) =>
        Object.entries(subject(site, load))
          .filter(() => random.chance(share))
          .map(([name, act]) => [random.integer(1, 4), { name, act, subject }])
      );
    if (actions.length >= 2 && actions.length <= ACTIONS_MAX) return actions;
  }
}

async function operate(site: Site, stepCount: number): Promise<void> {
  const { random, world } = site;
  const load = new Load(site);
  const actions = drawActions(site, load);
  site.note(`actions: ${actions.map(([, { name }]) => name).join(", ")}`);
  // Each step has its own choices, so that a change of timing leaves the sequence as it is.
  site.random = random.fork();
  await deploy(site, load);
  for (
    let step = 1;
    step <= stepCount && world.time.taskCount < TASKS_MAX;
    step++
  ) {
    const { name, act, subject } = random.pickWeighted(actions);
    site.journal.push(`${step}. ${name}`);
    site.random = random.fork();
    site.isDisturbed = false;
    // A write can repair what an action has broken, so some actions run without any.
    if (random.chance(0.8)) load.start();
    await world.run(random.integer(0, 10));
    await withFaults(site, act, subject === store);
    await site.recover();
    await load.stop();
    // A change without a reply may still be on its way to some nodes.
    if (site.isDisturbed && site.isCluster) {
      await world.run(1_000);
      await site.recover();
    }
    await check(site);
  }
  await writeAndCheck(site, load);
}

/** Resolves to the journal. Rejects with the seed, the deployment and the actions, if anything breaks a promise. */
async function runSeed(
  seed: number,
  { file, drawSwarm }: Runs,
  stepCount = STEPS_MAX,
): Promise<string> {
  const world = new World(seed);
  const random = new SeededRandom(seed).fork().fork();
  const site = new Site(world, random, drawSwarm(random));
  const uninstall = world.time.install();
  using _ = synchronousWasm();
  try {
    await operate(site, stepCount);
    return site.journal.join("\n");
  } catch (cause) {
    const logs = Deno.env.get("AIKV_OPERATOR_LOGS")
      ? world.servers.flatMap(({ log }) => log)
        .sort((one, other) => parseFloat(one) - parseFloat(other))
      : [];
    const lines = [
      `AIKV_OPERATOR_SEED=${seed} deno task test tests/operator/${file}`,
      JSON.stringify(site.swarm),
      ...logs,
      ...site.journal,
      `It failed at ${site.nowMs.toFixed()} ms.`,
    ];
    throw new Error(lines.join("\n"), { cause });
  } finally {
    await world.time.stop();
    uninstall();
  }
}

/**
 * `AIKV_OPERATOR_RUNS` sets the number of runs, and `AIKV_OPERATOR_SEED` repeats one. With
 * `AIKV_OPERATOR_LOGS`, a failure prints the servers' logs too.
 */
export function testRuns(runs: Runs): void {
  const test = (seed: number) =>
    Deno.test(`the operator of seed ${seed} loses nothing`, async () => {
      await runSeed(seed, runs);
    });
  const only = wholeNumberIn("AIKV_OPERATOR_SEED", 0);
  if (only !== undefined) return test(only);
  const first = testSeed();
  if (first === SEED_DEFAULT) {
    for (const [name, [seed, journal]] of Object.entries(runs.chosen)) {
      Deno.test(`the operator loses nothing in ${name}`, async () => {
        assert.match(await runSeed(seed, runs, runs.chosenStepCount), journal);
      });
    }
  }
  const count = scaled(runs.count, "AIKV_OPERATOR_RUNS");
  for (let index = 0; index < count; index++) test((first + index) >>> 0);
}
