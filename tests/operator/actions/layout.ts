/** The routine operations of docs/operating/cluster.md. */

import { toBytes } from "../../../src/base/byte_string.ts";
import type { Node } from "../node.ts";
import type { Site } from "../site.ts";
import type { Subject } from "./action.ts";
import { rewritten } from "./settings.ts";

const NODES_MAX = 5;

const listOf = (nodes: readonly Node[]) =>
  nodes.map(({ address }) => address).join();

/** Makes the cluster match `site.shards`. */
export function apply(site: Site): Promise<void> {
  const shards = site.shards.flatMap((shard) => ["--shard", listOf(shard)]);
  return site.administer("apply", "--remove", "yes", ...shards);
}

/** Puts other nodes in the place of one in the wanted layout. */
function exchange(site: Site, old: Node, others: readonly Node[]): void {
  site.shards = site.shards
    .map((shard) => shard.flatMap((node) => node === old ? others : [node]));
}

function administer(site: Site, command: string, ...args: string[]) {
  const { address } = site.random.pick(site.members);
  return site.administer(command, "--node", address, ...args);
}

/** Switches a node off for good, and waits until its shard has gone on without it. */
async function loseMachine(site: Site, node: Node): Promise<void> {
  site.note(`${node.name} fails for good`);
  site.retire([node]);
  await site.world.run(site.random.pick([1_500, 6_000]));
  // After a second fault the shard may wait for the node, or have its only whole copy there.
  if (site.isDisturbed) site.nodes.push(node);
  await site.startNodes();
}

async function rotateSecret(site: Site): Promise<void> {
  const secret = site.model.newValue().padEnd(32, "x");
  site.tools.files.put("/secret", toBytes(secret));
  const begun = site.nodes.flatMap(({ name }) =>
    rewritten(site).map((setting) => setting.save(name))
  );
  await administer(site, "rotate-secret", "--secret-file", "/secret");
  if (!site.isDisturbed) { for (const acknowledge of begun) acknowledge(); }
  site.configuration["cluster-secret"] = secret;
}

async function replace(site: Site): Promise<void> {
  const shard = site.random.pick(site.shards);
  const old = site.random.pick(shard);
  const [fresh] = await site.addNodes(1);
  exchange(site, old, [fresh]);
  const isLost = shard.length > 1 && site.random.chance(0.4);
  if (isLost) await loseMachine(site, old);
  const known = listOf([...site.members, old, fresh]);
  await site.administer(
    ...["replace", "--node", known],
    ...["--old", old.address, "--new", fresh.address],
  );
  site.retire([old]);
}

async function changeShards(site: Site): Promise<void> {
  const { random, shards, nodes } = site;
  if (shards.length > 1 && (nodes.length >= NODES_MAX || random.chance(0.5))) {
    const leaving = random.pick(shards);
    site.shards = shards.filter((shard) => shard !== leaving);
    await administer(site, "remove-shard", "--shard", leaving[0].address);
    return site.retire(leaving);
  }
  const added = await site.addNodes(random.pick([1, 1, 2]));
  site.shards = [...shards, added];
  await administer(site, "add-shard", "--shard", listOf(added));
}

async function changeReplicas(site: Site): Promise<void> {
  const { random, shards, nodes } = site;
  const shard = random.pick(shards);
  const node = random.pick(shard);
  const isFull = nodes.length >= NODES_MAX;
  if (shard.length > 1 && (isFull || random.chance(0.5))) {
    exchange(site, node, []);
    await apply(site);
    site.retire([node]);
  } else if (!isFull) {
    exchange(site, node, random.shuffle([node, ...await site.addNodes(1)]));
    await apply(site);
  }
}

/** Leaves a master without replicas until another shard's spare replica has come to it. */
async function orphanMaster(site: Site): Promise<void> {
  const { random, world } = site;
  if (site.shards.length < 2) return;
  const [donor, orphan] = site.shards.toSorted((one, other) =>
    other.length - one.length
  );
  if (donor.length < 3) {
    const added = await site.addNodes(3 - donor.length);
    exchange(site, donor[0], [donor[0], ...added]);
    await apply(site);
    await site.recover();
  }
  const [staying, ...others] = random.shuffle(orphan);
  site.crash(others, "kill");
  const hasCome = () =>
    staying.cluster?.view.myShard.replicas.length !== others.length;
  await world.time.runUntil(hasCome, 20_000);
  await world.run(random.pick([0, 20, 1_000]));
}

export const migration: Subject = (site) =>
  site.swarm.hasReplicaMigration
    ? { "orphan a master": () => orphanMaster(site) }
    : {};

export const layout: Subject = (site) =>
  !site.isCluster ? {} : {
    "replace a node": () => replace(site),
    "add or remove a shard": () => changeShards(site),
    "add or remove a replica": () => changeReplicas(site),
    "rotate the secret": () => rotateSecret(site),
    "restore the masters": () => administer(site, "restore-masters"),
    async "promote a replica"() {
      const command = ["CLUSTER", "FAILOVER"];
      await site.command(
        site.anyNode(),
        command,
        "own",
        /to a replica|Failover aborted/,
      );
      await site.world.run(500);
    },
  };
