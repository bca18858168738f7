/**
 * Transfers between accounts in different shards, and readers of all accounts, on three shards
 * of two processes each. In every round the slot of an account's key migrates while a node is
 * killed or cut off. The sum never changes, every acknowledged transfer is there, the history
 * is strictly serializable, and no lock or record is left.
 *
 * `AIKV_CRASH_ROUNDS` sets the number of rounds (2) and prints the progress;
 * `AIKV_TEST_SEED` repeats the choices.
 */

import { scaledUp, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { Namespaces } from "../_support/namespaces.ts";
import { slotOfKey } from "../_support/slots.ts";
import { Bank } from "../property/_bank.ts";
import { connectionOf, work } from "./_bank_clients.ts";
import { NetworkedNodes, networkTest, PORT } from "./_networked_nodes.ts";

const ROUNDS = scaledUp(2, "AIKV_CRASH_ROUNDS");
const IS_REPORTED = Deno.env.has("AIKV_CRASH_ROUNDS");
/** The nodes of each shard; the first is its master at the start. */
const SHARDS = [[0, 1], [2, 3], [4, 5]] as const;
const NODES = SHARDS.flat();
const SLOT_COUNT = 16384;
const ACCOUNTS = 5;
const CLIENTS = 4;
/** Some partitions end before a failover, and some after it. */
const PARTITION_MS_MAX = 2000;
const OPTIONS = ["--cluster-forward", "yes", "--appendonly", "yes"];

/** Three shards, each with a replica. */
class Cluster extends NetworkedNodes {
  async start(): Promise<void> {
    await this.untilAllReport("replication", "role:master");
    const startOf = (at: number) => Math.ceil(SLOT_COUNT * at / SHARDS.length);
    for (const [at, [master, replica]] of SHARDS.entries()) {
      const range = [startOf(at), startOf(at + 1) - 1];
      await this.ask(master, "CLUSTER", "ADDSLOTSRANGE", ...range);
      if (at > 0) {
        const { address } = this.machines[0];
        await this.ask(master, "CLUSTER", "MEET", address, PORT);
      }
      await this.replicate(replica, master);
    }
    await this.inSync();
    for (const [at, shard] of SHARDS.entries()) {
      await this.untilOwned(startOf(at), shard);
    }
  }

  inSync(): Promise<void> {
    return this.untilAllReport("cluster", "in_sync:2\r");
  }

  /** The master of a slot, as a node knows it. */
  async ownerOf(slot: number, asked: number): Promise<number> {
    const rows = await this.ask(asked, "CLUSTER", "SLOTS") as [
      number,
      number,
      [string],
    ][];
    const [, , [host]] = rows.find(([first, last]) =>
      first <= slot && slot <= last
    )!;
    return this.machines.findIndex(({ address }) => address === host);
  }

  /** Waits until every node knows that a shard owns a slot. */
  async untilOwned(slot: number, shard: readonly number[]): Promise<void> {
    for (const node of NODES) {
      await this.until(
        `${this.places[node]} knows that ${
          this.places[shard[0]]
        } or its replica owns slot ${slot}`,
        async () => shard.includes(await this.ownerOf(slot, node)),
      );
    }
  }

  /** What each node says of its transactions and its latest migration. */
  async describe(): Promise<string> {
    const reports = await Promise.all(NODES.map(async (node) => {
      const ask = (...command: string[]) =>
        this.ask(node, ...command).catch((error) => [String(error)]);
      const info = String(await ask("INFO", "cluster")).split("\r\n")
        .filter((line) => line.includes("transactions_"));
      const moves = await ask("CLUSTER", "MIGRATION", "STATUS", "ALL");
      return `${this.places[node]}: ${info} ${(moves as unknown[])[0]}`;
    }));
    return reports.join("\n");
  }

  /** Starts to migrate a slot to another shard, and returns that shard. */
  async migrate(
    slot: number,
    random: SeededRandom,
  ): Promise<readonly number[]> {
    const owner = await this.ownerOf(slot, 0);
    const target: readonly number[] = random.pick(
      SHARDS.filter((shard: readonly number[]) => !shard.includes(owner)),
    );
    // A master that has only just been elected, or cannot reach the store, may refuse.
    await this.until(`an import of slot ${slot} starts`, async () => {
      if (target.includes(await this.ownerOf(slot, 0))) return true;
      const master = await this.masterAmong(target);
      await this.ask(master, "CLUSTER", "MIGRATION", "IMPORT", slot, slot);
      return true;
    });
    return target;
  }
}

/** Migrates a slot during one fault, and waits until the cluster has recovered. */
async function disturb(
  cluster: Cluster,
  network: Namespaces,
  bank: Bank,
  random: SeededRandom,
  isKill: boolean,
): Promise<void> {
  const shard = random.pick(SHARDS);
  const victim = random.chance(0.8)
    ? await cluster.masterAmong(shard)
    : random.pick(shard);
  const slot = slotOfKey(random.pick(bank.keys));
  const target = await cluster.migrate(slot, random);
  await sleep(random.pick([0, 10, 50, 200]));
  if (isKill) {
    await cluster.kill(victim);
    cluster.launch(victim);
  } else {
    network.cut(victim);
    await sleep(random.integer(100, PARTITION_MS_MAX));
    network.heal(victim);
  }
  await cluster.inSync();
  await cluster.untilOwned(slot, target);
  const { transfers } = bank;
  await cluster.until(
    "a transfer succeeds",
    () => Promise.resolve(bank.transfers > transfers),
  );
}

async function transferThroughFaults(): Promise<void> {
  const random = new SeededRandom(testSeed());
  const directory = await Deno.makeTempDir({ prefix: "aikv-transfers-" });
  using network = new Namespaces(NODES.length + 1);
  const cluster = new Cluster(directory, network.machines, OPTIONS);
  const bank = new Bank(ACCOUNTS);
  const end = new AbortController();
  let tasks: Promise<void>[] = [];
  let round = 0;
  const disturbAll = async (): Promise<void> => {
    while (round < ROUNDS && !end.signal.aborted) {
      await disturb(cluster, network, bank, random, ++round % 2 === 1);
      if (IS_REPORTED && (round % 10 === 0 || round === ROUNDS)) {
        console.log(
          `round ${round}: ${bank.transfers} transfers, ${bank.reads} reads, ` +
            `${bank.unknown} transfers without a reply`,
        );
      }
    }
    end.abort();
  };
  try {
    await cluster.start();
    tasks = Array.from(
      { length: CLIENTS },
      () =>
        work(
          (one) => cluster.connect(one.pick(NODES)),
          bank,
          random.fork(),
          end.signal,
        ),
    );
    tasks.push(disturbAll());
    await Promise.all(tasks);
    await cluster.inSync();
    await cluster.untilAllReport("cluster", "cluster_transactions_active:0\r");
    await cluster.untilAllReport("cluster", "cluster_transactions_records:0\r");
    using client = await cluster.connect(0);
    await bank.verify(connectionOf(client));
  } catch (error) {
    const { stack } = error as Error;
    throw new Error(
      `seed ${random.seed}, round ${round}: ${stack}\n` +
        `${await cluster.describe()}\n${cluster.logs}`,
    );
  } finally {
    end.abort();
    await Promise.allSettled(tasks);
    await cluster.stop();
    await Deno.remove(directory, { recursive: true });
  }
}

networkTest(
  "transfers between shards are strictly serializable through kills, partitions and migrations",
  transferThroughFaults,
);
