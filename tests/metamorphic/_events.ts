/** Operations on the servers under test, none of which may change a reply or the data. */

import type { SeededRandom } from "../_support/random.ts";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { shutDown } from "../unit/cluster/node/_nodes.ts";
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
      const owns = ({ server }: SimulatedServer) =>
        server!.cluster!.view.ownerOf(slot) === server!.cluster!.view.myShard;
      const target = random.pick(subject.masters.filter((one) => !owns(one)));
      await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
      subject.pending.set("the slot has migrated", () => owns(target));
    },
  },
  "backup": { run: startBackup },
  "restore": { disconnects: true, run: restore },
};
