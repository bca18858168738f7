/**
 * The generated operator on real machines. A seed chooses the engine and a few actions and faults,
 * but not their timing, so a failure prints the logs too.
 */

import { sleep } from "../../../src/base/sleep.ts";
import { scaled, SeededRandom, testSeed } from "../../_support/mod.ts";
import { someOf } from "../../operator/swarm.ts";
import { actionsOf } from "./_actions.ts";
import { Application } from "./_application.ts";
import { Cluster } from "./_cluster.ts";
import { faultsOf, MILD_FAULTS } from "./_faults.ts";
import { siteTest } from "./_site.ts";

const SEED = testSeed();
const STEP_COUNT = scaled(8, "AIKV_MACHINES_STEPS");
const DELAYS_MS = [500, 2000, 5000, 12_000];

function note(text) {
  console.log(`${new Date().toISOString()} ${text}`);
}

/** Strikes a machine at some moment, and resolves when the fault has ended. */
async function disturb(cluster, random, name) {
  await sleep(random.integer(0, random.pick(DELAYS_MS)));
  const machine = name === "command"
    ? cluster.running?.machine
    : random.pick([...cluster.members, ...cluster.leaving]);
  // The action itself may have turned it off.
  if (machine === undefined || machine.isLost) return;
  note(`  fault: ${name} of ${machine.address}`);
  cluster.struck = machine;
  await faultsOf(cluster, random)[name](machine);
  if (name !== "command") cluster.hasFailedOver = true;
  note("  the fault is over");
}

function drawSwarm(random, actions, faults) {
  return {
    actions: someOf(random, Object.keys(actions), 4, 7),
    faults: someOf(random, Object.keys(faults), 1, 4),
    faultChance: random.pick([0.3, 0.7, 1]),
  };
}

async function operate(site) {
  const random = new SeededRandom(SEED).fork();
  const options = `--storage-engine ${random.pick(["memory", "lsm"])}`;
  const cluster = new Cluster(site, options);
  await using application = new Application(cluster, random.fork());
  const actions = actionsOf(
    cluster,
    application,
    random.fork(),
    (text) => note(`  ${text}`),
  );
  const swarm = drawSwarm(random, actions, faultsOf(cluster, random));
  const shardCount = random.pick([1, 1, 2, 3]);
  note(JSON.stringify({ options, shardCount, ...swarm }));
  await cluster.found(shardCount);
  await cluster.converge();
  await application.install();
  application.start();
  for (let step = 1; step <= STEP_COUNT; step++) {
    const possible = swarm.actions
      .filter((name) => actions[name].isPossible?.() ?? true);
    // If few of the chosen actions can begin, any other prepares for them.
    const name = random.pick(
      possible.length > 2 ? possible : Object.keys(actions)
        .filter((name) => actions[name].isPossible?.() ?? true),
    );
    const { act, losesMachine, isUndisturbed } = actions[name];
    const faults = swarm.faults
      .filter((one) => !losesMachine || MILD_FAULTS.includes(one));
    const isDisturbed = !isUndisturbed && faults.length > 0 &&
      (name === "nothing" || random.chance(swarm.faultChance));
    note(`${step}. ${name}`);
    cluster.struck = undefined;
    cluster.disturbance = isDisturbed
      ? disturb(cluster, random.fork(), random.pick(faults))
      : undefined;
    try {
      await act();
    } finally {
      await cluster.disturbance;
    }
    await cluster.converge();
    await cluster.recycle(() => random.chance(0.5));
    await application.check();
    note(`  checked; ${application.acknowledgedCount} writes so far`);
  }
}

siteTest(
  ["etcdctl", "curl"],
  `the operator of seed ${SEED} loses nothing on real machines`,
  operate,
  3,
);
