/** What the generated operator does to a cluster of `serve`. */

import { someOf } from "../../operator/swarm.ts";

const MACHINES_MIN = 3;
const NODES_MAX = 12;
const SHARDS_MAX = 4;

/** Returns functions that choose a machine, and note the choice. */
function choicesOf(cluster, random, note) {
  const anyMember = (but) =>
    random.pick(cluster.members.filter((one) => one !== but));
  const noted = (role, machine) => {
    note(`${role} ${machine.address}`);
    return machine;
  };
  const at = (but) => noted("at", anyMember(but));
  const spare = () => noted("adding", random.pick(cluster.spares));
  const lost = async () => {
    const machine = noted("losing", anyMember());
    await machine.lose();
    return machine;
  };
  return { anyMember, noted, at, spare, lost };
}

function resizing(cluster, random, note) {
  const { at } = choicesOf(cluster, random, note);
  const resize = (shardCount, replicaCount) => {
    note(`shards ${shardCount}, replicas ${replicaCount ?? "as before"}`);
    return cluster.resize(at(), shardCount, replicaCount);
  };
  const shardsMax = (replicaCount) =>
    Math.min(SHARDS_MAX, Math.floor(NODES_MAX / (1 + replicaCount)));
  return {
    "more shards": {
      isPossible: () => cluster.shardCount < shardsMax(cluster.replicaCount),
      act: () =>
        resize(
          random.integer(
            cluster.shardCount + 1,
            shardsMax(cluster.replicaCount),
          ),
        ),
    },
    "fewer shards": {
      isPossible: () => cluster.shardCount > 1,
      act: () => resize(random.integer(1, cluster.shardCount - 1)),
    },
    "other replicas": {
      act() {
        const count = random.pick(
          [1, 2, 3].filter((one) => one !== cluster.replicaCount),
        );
        return resize(random.integer(1, shardsMax(count)), count);
      },
    },
  };
}

function membership(cluster, random, note) {
  const { anyMember, noted, at, spare, lost } = choicesOf(
    cluster,
    random,
    note,
  );
  const hasSpare = () => cluster.spares.length > 0;
  const canShrink = () => cluster.members.length > MACHINES_MIN;
  // With fewer copies, an acknowledged write may be on one disk only.
  const isRedundant = () => cluster.replicaCount >= 2;
  return {
    "join": {
      isPossible: hasSpare,
      act() {
        const listed = someOf(random, cluster.members);
        const count = random.integer(1, Math.min(2, cluster.spares.length));
        for (let left = count; left > 0; left--) cluster.join(spare(), listed);
      },
    },
    "remove a running machine": {
      isPossible: canShrink,
      act() {
        const removed = noted("removing", anyMember());
        return cluster.remove(at(removed), removed);
      },
    },
    "remove a dead machine": {
      losesMachine: true,
      isPossible: () => canShrink() && isRedundant(),
      async act() {
        const removed = await lost();
        await cluster.remove(at(removed), removed);
      },
    },
    "replace a running machine": {
      isPossible: hasSpare,
      act: () => cluster.replace(noted("removing", anyMember()), spare()),
    },
    "replace a dead machine": {
      losesMachine: true,
      isPossible: () => hasSpare() && isRedundant(),
      act: async () => cluster.replace(await lost(), spare()),
    },
    "wipe": {
      losesMachine: true,
      isPossible: isRedundant,
      act: () => cluster.wipe(noted("wiping", anyMember())),
    },
  };
}

/**
 * Returns the actions by name. `isPossible` says whether one may begin now, and `losesMachine`
 * that the cluster is a machine short while it runs.
 */
export function actionsOf(cluster, application, random, note) {
  const { at, spare } = choicesOf(cluster, random, note);
  return {
    "nothing": { act() {} },
    ...resizing(cluster, random, note),
    ...membership(cluster, random, note),
    "restart": { act: () => cluster.restart(at()) },
    "rotate-secret": {
      async act() {
        await cluster.rotateSecret(at());
        for (const machine of someOf(random, cluster.members, 0)) {
          cluster.handSecret(machine);
        }
      },
    },
    "stop and start all": {
      isUndisturbed: true,
      async act() {
        const isOrderly = random.chance(0.5);
        note(isOrderly ? "with SIGTERM" : "by a power cut");
        await Promise.all(
          cluster.members.map((one) => isOrderly ? one.stop() : one.lose()),
        );
        for (const machine of cluster.members) {
          machine.reconnect();
          machine.serve();
        }
        cluster.hasFailedOver = true;
      },
    },
    "take-over": {
      isUndisturbed: true,
      // Each machine has a copy of each shard.
      isPossible: () =>
        cluster.shardCount === 1 ||
        cluster.members.length <= 1 + cluster.replicaCount,
      async act() {
        const last = at();
        const others = cluster.members.filter((one) => one !== last);
        await Promise.all(others.map((one) => one.lose()));
        application.mayLoseLatest();
        await cluster.takeOver(last);
        await cluster.converge();
        await application.check();
        await cluster.recycle(() => random.chance(0.3));
        while (cluster.members.length < MACHINES_MIN) cluster.join(spare());
      },
    },
  };
}
