/** Operations on the servers under test, none of which may change a reply or the data. */

import type { SeededRandom } from "../_support/random.ts";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { nodeIdOf, shutDown } from "../unit/cluster/node/_nodes.ts";
import { restore, startBackup } from "./_backup.ts";
import type { Configuration } from "./_configuration.ts";
import { type Deployment, isMaster } from "./_deployment.ts";
import { TAGS } from "./_topics.ts";

interface Event {
  suits?(configuration: Configuration): boolean;
  /** Clients reconnect after it. Every other event overlaps the steps that follow. */
  readonly disconnects?: true;
  run(subject: Deployment, random: SeededRandom): Promise<void>;
}

async function pair(subject: Deployment, random: SeededRandom) {
  await subject.settle();
  const shard = random.pick(subject.shards);
  return [shard.find(isMaster)!, shard.find((node) => !isMaster(node))!];
}

/** A node of a cluster finds its master by itself. */
async function follow(
  { isCluster }: Deployment,
  node: SimulatedServer,
  { host, port }: SimulatedServer,
) {
  if (!isCluster) await node.call("REPLICAOF", host, port);
}

async function inBackground(node: SimulatedServer, ...command: string[]) {
  await node.call(...command).catch((error) => {
    if (!/in progress|^LOADING/.test(error.message)) throw error;
  });
}

/** Starts to import ranges of slots, which have one owner. */
async function importSlots(
  subject: Deployment,
  target: SimulatedServer,
  ranges: readonly { first: number; last: number }[],
) {
  if (ranges.length === 0) return;
  const ends = ranges.flatMap(({ first, last }) => [first, last]);
  await target.call("CLUSTER", "MIGRATION", "IMPORT", ...ends);
  subject.pending.set(
    "the slots have migrated",
    () => ends.every((slot) => owns(target, slot)),
  );
}

function owns({ server }: SimulatedServer, slot: number): boolean {
  const { view } = server!.cluster!;
  return view.ownerOf(slot) === view.myShard;
}

/** Starts to move all slots of a shard to another, and returns the shard. */
async function drain(subject: Deployment, random: SeededRandom) {
  await subject.settle();
  const [source, target] = random.shuffle(subject.shards);
  const { slots } = source[0].server!.cluster!.view.myShard;
  await importSlots(subject, target.find(isMaster)!, slots);
  return source;
}

export const EVENTS: Readonly<Record<string, Event>> = {
  "restart": {
    disconnects: true,
    async run(subject, random) {
      const node = random.pick(subject.nodes);
      if (!subject.isCluster) await node.call("CONFIG", "REWRITE");
      await random.pick([
        () => shutDown(subject.world, node),
        () => node.kill(),
      ])();
      await node.start();
    },
  },
  "rewrite": {
    async run({ nodes }) {
      for (const node of nodes) await inBackground(node, "BGREWRITEAOF");
    },
  },
  "save": {
    run: ({ nodes }, random) =>
      inBackground(random.pick(nodes), "BGSAVE", "SCHEDULE"),
  },
  "pause": {
    async run({ world, masters, pending }, random) {
      const master = random.pick(masters);
      const client = await master.connect();
      await client.call("CLIENT", "PAUSE", 1e9, "WRITE");
      world.after(
        random.integer(5, 150),
        () => client.post("CLIENT", "UNPAUSE"),
      );
      pending.set(
        "the pause has ended",
        () => master.server!.pause.mode === undefined,
      );
    },
  },
  "full sync": {
    suits: ({ hasReplicas, shards }) => hasReplicas && shards === 0,
    async run(subject, random) {
      const [master, replica] = await pair(subject, random);
      await replica.call("REPLICAOF", "NO", "ONE");
      await replica.call("SET", "diverged", "1");
      await follow(subject, replica, master);
    },
  },
  "partial sync": {
    suits: ({ hasReplicas }) => hasReplicas,
    async run({ masters }, random) {
      await random.pick(masters).call("CLIENT", "KILL", "TYPE", "replica");
    },
  },
  "planned failover": {
    suits: ({ hasReplicas }) => hasReplicas,
    disconnects: true,
    async run(subject, random) {
      const [master, replica] = await pair(subject, random);
      if (subject.isCluster) await replica.call("CLUSTER", "FAILOVER");
      else await master.call("FAILOVER");
      await subject.world.until("the replica leads", () => isMaster(replica));
    },
  },
  "failover after a crash": {
    suits: ({ hasReplicas }) => hasReplicas,
    disconnects: true,
    async run(subject, random) {
      const [master, replica] = await pair(subject, random);
      master.kill();
      if (!subject.isCluster) await replica.call("REPLICAOF", "NO", "ONE");
      await subject.world.until("the replica leads", () => isMaster(replica));
      await master.start();
      await follow(subject, master, replica);
    },
  },
  "slot migration": {
    suits: ({ shards }) => shards > 0,
    async run(subject, random) {
      await subject.settle();
      const slot = slotOfKey(random.pick(TAGS));
      const others = subject.masters.filter((one) => !owns(one, slot));
      await importSlots(subject, random.pick(others), [{
        first: slot,
        last: slot,
      }]);
    },
  },
  "add a shard": {
    suits: ({ shards }) => shards > 0,
    async run(subject, random) {
      await subject.settle();
      const slot = slotOfKey(random.pick(TAGS));
      const { slots } = subject.masters[0].server!.cluster!.view.ownerOf(slot)!;
      const range = slots.find(({ last }) => last >= slot)!;
      await importSlots(subject, await subject.addShard(), [range]);
    },
  },
  "drain a shard": {
    suits: ({ shards }) => shards > 0,
    run: async (subject, random) => void await drain(subject, random),
  },
  "remove a shard": {
    suits: ({ shards }) => shards > 0,
    disconnects: true,
    async run(subject, random) {
      if (subject.shards.length === 2) await subject.addShard();
      const shard = await drain(subject, random);
      await subject.settle();
      subject.shards.splice(subject.shards.indexOf(shard), 1);
      for (const node of shard.toSorted((a, b) => isMaster(a) - isMaster(b))) {
        const id = await nodeIdOf(node);
        await subject.masters[0].call("CLUSTER", "FORGET", id);
        node.kill();
      }
    },
  },
  "backup": { run: startBackup },
  "restore": { disconnects: true, run: restore },
};
