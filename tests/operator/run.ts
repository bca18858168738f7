/** One run of the generated operator: a deployment and a sequence of actions, all from one seed. */

import assert from "node:assert/strict";
import { SeededRandom } from "../_support/random.ts";
import { synchronousWasm } from "../_support/simulation/backup_tool.ts";
import { World } from "../_support/simulation/mod.ts";
import { backups, clocks } from "./actions/backups.ts";
import { definitions, redefine, storage } from "./actions/data.ts";
import { apply, layout } from "./actions/layout.ts";
import { restarts } from "./actions/restarts.ts";
import { options, users } from "./actions/settings.ts";
import { store } from "./actions/store.ts";
import { check } from "./check.ts";
import { DEFINITIONS } from "./definitions.ts";
import { withFaults } from "./faults.ts";
import { Load } from "./load.ts";
import { Site } from "./site.ts";
import { drawSwarm, someOf } from "./swarm.ts";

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
  for (;;) {
    const share = random.pick([0.35, 0.6, 0.9]);
    const actions = SUBJECTS.filter(([chance]) => random.chance(chance))
      .flatMap(([, subject]) =>
        Object.entries(subject(site, load))
          .filter(() => random.chance(share))
          .map(([name, act]) => [random.integer(1, 4), { name, act, subject }])
      );
    if (actions.length >= 2 && actions.length <= ACTIONS_MAX) return actions;
  }
}

async function operate(site: Site): Promise<void> {
  const { random, world } = site;
  const load = new Load(site);
  const actions = drawActions(site, load);
  site.note(`actions: ${actions.map(([, { name }]) => name).join(", ")}`);
  // Each step has its own choices, so that a change of timing leaves the sequence as it is.
  site.random = random.fork();
  await deploy(site, load);
  for (
    let step = 1;
    step <= STEPS_MAX && world.time.taskCount < TASKS_MAX;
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

/** Rejects with the seed, the deployment and the actions, if anything breaks a promise. */
export async function runSeed(seed: number): Promise<void> {
  const world = new World(seed);
  const random = new SeededRandom(seed).fork().fork();
  const site = new Site(world, random, drawSwarm(random));
  const uninstall = world.time.install();
  using _ = synchronousWasm();
  try {
    await operate(site);
  } catch (cause) {
    const logs = Deno.env.get("AIKV_OPERATOR_LOGS")
      ? world.servers.flatMap(({ log }) => log)
        .sort((one, other) => parseFloat(one) - parseFloat(other))
      : [];
    const lines = [
      `AIKV_OPERATOR_SEED=${seed} deno task test tests/operator`,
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
