/** A master with one replica, for measurements. */

import { sleep } from "../src/base/sleep.ts";
import { infoField, type RawClient } from "./_client.ts";
import { BenchServer } from "./_process.ts";

const POLL_MS = 20;
const SETTLE_MS_MAX = 30_000;

/** Polls until a condition holds, and fails with `problem` after 30 s. */
export async function until(
  isSo: () => Promise<boolean>,
  problem = "no replica in sync",
): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS_MAX;
  while (!await isSo()) {
    if (performance.now() > deadlineMs) throw new Error(problem);
    await sleep(POLL_MS);
  }
}

/** A master of all slots, with a replica. `await using` stops both. */
export class Shard {
  private constructor(
    readonly master: BenchServer,
    readonly replica: BenchServer,
    readonly store: string,
  ) {}

  static async start(
    binary: string,
    extraOptions: readonly string[] = [],
  ): Promise<Shard> {
    const store = await Deno.makeTempDir({ prefix: "aikv-store-" });
    const options = [
      ...["--cluster-enabled", "yes", "--cluster-store", `file:${store}`],
      ...extraOptions,
    ];
    const [master, replica] = await Promise.all(
      ["master", "replica"].map((name) =>
        BenchServer.start(name, binary, options)
      ),
    );
    using client = await master.connect();
    using other = await replica.connect();
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await client.call("CLUSTER", "MEET", "127.0.0.1", replica.port);
    const id = await client.call("CLUSTER", "MYID");
    await until(async () =>
      (await other.call("CLUSTER", "NODES")).includes(id)
    );
    await other.call("CLUSTER", "REPLICATE", id);
    const field = "cluster_shard_nodes_in_sync";
    await until(async () => await infoField(client, "cluster", field) === 2);
    return new Shard(master, replica, store);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The replica first: it has nobody to hand over to, and nothing to do so for.
    await this.replica.stop();
    await this.master.stop();
    await Deno.remove(this.store, { recursive: true });
  }
}

/** Whether the server is a replica whose link to its master is up. */
export async function follows(client: RawClient): Promise<boolean> {
  const info = await client.call("INFO", "replication");
  return info.includes("master_link_status:up");
}
