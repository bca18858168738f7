/** Restores of a cluster whose clients transfer amounts between shards. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import {
  sampled,
  scaled,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";

const ACCOUNTS = Array.from({ length: 12 }, (_, index) => `account:${index}`);
const COUNT = "transfers";
const WRITERS = 3;
/** Far below the skew of the clocks, so that transfers straddle every point in time. */
const PAUSE_MS = 50;
/** How far the clock of each shard is ahead. */
const AHEAD_MS = [0, 1000, 2000];

/** Clients that move amounts between accounts, which all begin at 0, and count that. */
class Transfers implements AsyncDisposable {
  acknowledged = 0;
  readonly #writers: Promise<void>[];
  #isStopped = false;

  constructor(server: TestServer) {
    this.#writers = Array.from(
      { length: WRITERS },
      (_, writer) => this.#write(server, writer),
    );
  }

  async #write(server: TestServer, writer: number): Promise<void> {
    using client = await server.connect();
    for (let turn = writer; !this.#isStopped; turn++) {
      const replies = await client.pipeline([
        ["MULTI"],
        ["DECRBY", ACCOUNTS[turn % ACCOUNTS.length], turn + 1],
        ["INCRBY", ACCOUNTS[(5 * turn + 1) % ACCOUNTS.length], turn + 1],
        ["INCR", COUNT],
        ["EXEC"],
      ]);
      const text = new TextDecoder().decode(replies.at(-1)!.raw);
      if (text.startsWith("*3\r")) this.acknowledged++;
      await sleep(PAUSE_MS);
    }
  }

  /** Resolves when some more transfers have been acknowledged. */
  async advance(): Promise<void> {
    const goal = this.acknowledged + 20;
    await until(
      "transfers are acknowledged",
      () => Promise.resolve(this.acknowledged >= goal),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }
}

/** Asserts that the accounts add up to 0, and that so many transfers are there at least. */
async function assertBalanced(
  server: TestServer,
  least: number,
): Promise<void> {
  using client = await server.connect();
  const values = await client.call("MGET", COUNT, ...ACCOUNTS) as string[];
  const [count, ...balances] = values.map(Number);
  assert.equal(balances.reduce((sum, balance) => sum + balance), 0);
  assert(count >= least, `${count} transfers instead of ${least}`);
}

// unit/tools/backup/cut_test.ts has both engines.
for (const engine of sampled(["memory", "lsm"], ["memory"])) {
  Deno.test(`${engine}: the sum of all accounts is the same in every restore, although the clocks differ`, async () => {
    await using cluster = await TestCluster.create(AHEAD_MS.length, {
      options: [
        ...["--cluster-forward", "yes", "--enable-debug-command", "yes"],
        ...["--storage-engine", engine, "--save", ""],
      ],
    });
    for (const [index, node] of cluster.nodes.entries()) {
      using client = await node.connect();
      await client.call("DEBUG", "ADVANCE-CLOCK", AHEAD_MS[index]);
    }
    const [node] = cluster.nodes;
    await using target = await startServer();
    await using transfers = new Transfers(node);
    await transfers.advance();
    const once = new TestArchive(await temporaryDirectory());
    const beforeSnapshot = transfers.acknowledged;
    await once.expect(0, "snapshot", "--from", urlOf(node));

    const archive = new TestArchive(await temporaryDirectory());
    await using backup = archive.follow(node);
    await backup.untilPrinted(/can be restored/);
    const points: { timeMs: number; least: number }[] = [];
    while (points.length < scaled(1)) {
      await transfers.advance();
      const least = transfers.acknowledged;
      points.push({ timeMs: Date.now() + Math.max(...AHEAD_MS), least });
    }
    const lastMs = points.at(-1)!.timeMs + 500;
    await until(
      "all clocks are past",
      () => Promise.resolve(Date.now() > lastMs),
    );
    assert.equal(await backup.end("SIGTERM"), 0, backup.text);
    await transfers[Symbol.asyncDispose]();

    for (const { timeMs, least } of points) {
      await archive.restore(target, timeMs);
      await assertBalanced(target, least);
    }
    const options = ["--to", urlOf(target), "--replace"];
    await once.expect(0, "restore", ...options);
    await assertBalanced(target, beforeSnapshot);
  });
}
