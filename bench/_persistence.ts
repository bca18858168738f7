/**
 * What persistence costs: SET with an append-only file, and the latency of a probing
 * client and the growth of memory while a snapshot is written under load.
 */

import { sleep } from "../src/base/sleep.ts";
import { infoField, type RawClient } from "./_client.ts";
import { type Program, type Row, withServers } from "./_comparison.ts";
import { onFreshServers, probeFigures, startProbe } from "./_latency.ts";
import { loadKeys, VALUE_BYTES } from "./_loader.ts";
import type { BenchServer } from "./_process.ts";
import type { Figures } from "./_rounds.ts";
import {
  measureThroughput,
  STANDARD_LOAD,
  type ThroughputOptions,
} from "./_throughput.ts";

/** How much to measure. */
export interface PersistenceOptions extends ThroughputOptions {
  readonly pipelines: readonly number[];
  readonly latencyRounds: number;
  readonly saveKeys: number;
}

/** Rows of throughput with a log, and of latency and `growthPercent` during BGSAVE. */
export interface PersistenceResult {
  readonly speed: readonly Row[];
  readonly saving: readonly Row[];
}

/** Measures throughput, then pauses. */
export async function measurePersistence(
  programs: readonly Program[],
  options: PersistenceOptions,
): Promise<PersistenceResult> {
  const { latencyRounds, saveKeys } = options;
  const speed = [
    ...await measureSpeed(programs, "everysec", options),
    ...await measureSpeed(programs, "always", options),
  ];
  const saving = await onFreshServers(
    `BGSAVE of ${saveKeys.toLocaleString("en")} keys`,
    programs,
    latencyRounds,
    (server, { isAikv }) => probeSaving(server, saveKeys, !isAikv),
  );
  return { speed, saving: [saving] };
}

async function measureSpeed(
  programs: readonly Program[],
  policy: string,
  options: PersistenceOptions,
): Promise<Row[]> {
  const cases = options.pipelines.map((pipeline) => (
    { test: "set", pipeline, ...STANDARD_LOAD }
  ));
  const serverOptions = [
    ...["--appendonly", "yes", "--appendfsync", policy],
    ...["--auto-aof-rewrite-percentage", "0"],
  ];
  console.log(`  appendfsync ${policy}`);
  const rows = await withServers(
    programs,
    serverOptions,
    (servers) => measureThroughput(servers, cases, options),
  );
  return rows.map(({ pipeline, figures }) => (
    { name: `SET, appendfsync ${policy}, pipeline ${pipeline}`, figures }
  ));
}

async function probeSaving(
  server: BenchServer,
  keyCount: number,
  isForking: boolean,
): Promise<Figures> {
  using client = await server.connect();
  await loadKeys(client, { keyCount });
  using loadClient = await server.connect();
  const load = new MixedLoad(loadClient, keyCount);
  const loading = load.run();
  // What the load itself needs does not count.
  await sleep(1000);
  const before = server.residentBytes();
  let most = before;
  await using probe = await startProbe(server);
  const startedMs = performance.now();
  await client.call("BGSAVE");
  const field = (name: string) => infoField(client, "persistence", name);
  while (await field("rdb_bgsave_in_progress") !== 0) {
    most = Math.max(most, server.residentBytes());
    await sleep(50);
  }
  const durationMs = performance.now() - startedMs;
  const report = await probe.finish();
  load.stop();
  await loading;
  // The pages that a forked child keeps are not in its parent's resident memory.
  const childBytes = isForking ? await field("rdb_last_cow_size") ?? 0 : 0;
  return {
    ...probeFigures(report, durationMs),
    growthPercent: (most - before + childBytes) / before * 100,
  };
}

const BATCHES = 1000;
const PAIRS_A_BATCH = 50;
const SET_REPLY_BYTES = "+OK\r\n".length;
const GET_REPLY_BYTES = `$${VALUE_BYTES}\r\n\r\n`.length + VALUE_BYTES;

/** A client that sets and gets random keys by turns, one batch in flight. */
class MixedLoad {
  readonly #client: RawClient;
  readonly #batches: Uint8Array[] = [];
  #isStopped = false;

  constructor(client: RawClient, keyCount: number) {
    this.#client = client;
    const value = "fedcba9876543210".repeat(VALUE_BYTES / 16);
    const randomKey = () =>
      `key:${String(Math.floor(Math.random() * keyCount)).padStart(12, "0")}`;
    for (let batch = 0; batch < BATCHES; batch++) {
      let text = "";
      for (let pair = 0; pair < PAIRS_A_BATCH; pair++) {
        text += `*3\r\n$3\r\nSET\r\n$16\r\n${randomKey()}\r\n` +
          `$${VALUE_BYTES}\r\n${value}\r\n` +
          `*2\r\n$3\r\nGET\r\n$16\r\n${randomKey()}\r\n`;
      }
      this.#batches.push(new TextEncoder().encode(text));
    }
  }

  async run(): Promise<void> {
    for (let batch = 0; !this.#isStopped; batch = (batch + 1) % BATCHES) {
      await this.#client.write(this.#batches[batch]);
      await this.#client.readReplyBytes(
        PAIRS_A_BATCH * (SET_REPLY_BYTES + GET_REPLY_BYTES),
      );
    }
  }

  stop(): void {
    this.#isStopped = true;
  }
}
