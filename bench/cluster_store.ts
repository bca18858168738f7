/**
 * Measures a store of the cluster as its nodes use it:
 *
 *   deno run --allow-all bench/cluster_store.ts STORE [--nodes N] [--commits N]
 *
 * STORE is a value of `cluster-store`. One node changes a key now and then, and the
 * others hear of it, each a process of its own with a lease. Shows the CPU time that a
 * node takes while nothing happens, how long a transaction takes, and how long after
 * its beginning the others hear of it.
 */

import { cpuUsage } from "node:process";
import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { parseStoreAddress } from "../src/cluster/metadata_store/address.ts";
import { openStore } from "../src/cluster/metadata_store/open_store.ts";
import type { Store } from "../src/cluster/metadata_store/store.ts";
import { DenoFiles } from "../src/platform/deno/files.ts";
import { SystemRandom } from "../src/platform/random.ts";
import { DenoHttpClient } from "../src/platform/deno/http_client.ts";
import { DenoProcess } from "../src/platform/deno/process.ts";
import { markdownTable, percentile } from "./_statistics.ts";

const LEASE_MS = 2000;
const IDLE_MS = 10_000;
const PAUSE_MS = 40;
const KEY = "bench";
const LAST = "last";

const { values, positionals: [address] } = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: "string", default: "2" },
    commits: { type: "string", default: "200" },
    listen: { type: "boolean", default: false },
  },
});

/** What a node that listens has seen. */
interface Report {
  readonly idleCpuPercent: number;
  readonly delaysMs: readonly number[];
}

function open(): Store {
  return openStore(parseStoreAddress(address), {
    files: new DenoFiles(),
    random: new SystemRandom(),
    homePath: new DenoProcess().homePath,
    openHttp: (trust) => new DenoHttpClient(trust),
  }).store;
}

/** The same for all processes of this machine. */
function nowMs(): number {
  return performance.timeOrigin + performance.now();
}

async function listen(): Promise<Report> {
  const store = open();
  await store.openLease(LEASE_MS, () => console.error("a lease has ended"));
  const { revision } = await store.read("");
  const delaysMs: number[] = [];
  const last = new Promise<void>((resolve) =>
    store.watch(KEY, revision, {
      onCommit({ changes: [{ value }] }) {
        if (value === LAST) resolve();
        else delaysMs.push(nowMs() - Number(value));
      },
      onForgotten: () => console.error("changes are missing"),
    })
  );
  await sleep(LEASE_MS);
  const before = cpuUsage();
  await sleep(IDLE_MS);
  const { user, system } = cpuUsage(before);
  await last;
  await store.close();
  return { idleCpuPercent: (user + system) / 1000 / IDLE_MS * 100, delaysMs };
}

async function startListener(): Promise<Report> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      ...["run", "--allow-all", "--no-check"],
      ...[new URL(import.meta.url).pathname, address, "--listen"],
    ],
    stdin: "null",
    stderr: "inherit",
  }).output();
  return JSON.parse(new TextDecoder().decode(stdout));
}

/** Returns how long each transaction took. */
async function change(store: Store, count: number): Promise<number[]> {
  const durationsMs: number[] = [];
  for (let done = 0; done < count; done++) {
    await sleep(PAUSE_MS);
    const beganMs = nowMs();
    const changes = [{ key: KEY, value: String(beganMs) }];
    const outcome = await store.commit({ conditions: [], changes });
    if (outcome.kind !== "done") throw new Error(outcome.reason);
    durationsMs.push(nowMs() - beganMs);
  }
  await store.commit({
    conditions: [],
    changes: [{ key: KEY, value: LAST }],
  });
  return durationsMs;
}

function row(name: string, valuesMs: readonly number[]): string[] {
  const sorted = valuesMs.toSorted((a, b) => a - b);
  const shares = [0.5, 0.99, 1].map((share) => percentile(sorted, share));
  return [name, ...shares.map((value) => value.toFixed(1))];
}

async function compare(): Promise<void> {
  const store = open();
  await store.read("");
  const listeners = Array.from(
    { length: Number(values.nodes) - 1 },
    startListener,
  );
  await sleep(LEASE_MS + IDLE_MS + 3000);
  const durationsMs = await change(store, Number(values.commits));
  const reports = await Promise.all(listeners);
  await store.close();
  const cpu = reports.map(({ idleCpuPercent }) => idleCpuPercent);
  console.log(markdownTable([
    ["milliseconds", "median", "p99", "longest"],
    row("a transaction", durationsMs),
    row("until others hear", reports.flatMap(({ delaysMs }) => delaysMs)),
  ]));
  console.log(`\nidle: ${Math.max(...cpu).toFixed(2)} % of a core a node`);
}

if (values.listen) console.log(JSON.stringify(await listen()));
else await compare();
