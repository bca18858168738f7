/**
 * An application in a container: ioredis with its default retries, both as a plain client
 * of a load-balanced name and as a cluster client. Every write increments a new key, so a
 * lost write leaves no key and a repeated one leaves a 2. `_load.ts` starts it.
 */

import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { Cluster, Redis } from "ioredis";

/** What it is told in the variable LOAD. */
export interface LoadSettings {
  readonly host: string;
  readonly port: number;
  readonly password?: string;
  /** The certificate of the authority, for TLS, and a name that the servers' has. */
  readonly tls?: { readonly ca: string; readonly servername: string };
}

/** What it prints ten times a second. */
export interface Progress {
  /** Acknowledged writes of each worker. */
  readonly counts: readonly number[];
  readonly failures: readonly string[];
  /** Writes that a client sent again although they had been executed. */
  readonly repeats: readonly string[];
  /** Acknowledged writes that were not found: when read back at once, or at the end. */
  readonly lost: readonly string[];
  readonly longestMs: number;
  readonly isVerified: boolean;
}

const PLAIN_CLIENTS = 6;
const CLUSTER_WORKERS = 2;
const IS_LONG = Deno.env.get("LOAD_IS_LONG") === "true";
const PAUSE_MS = IS_LONG ? 5 : 120;
/** After this time without a reply, a connection counts as dead, as a lost machine's is. */
const SILENCE_MS = IS_LONG ? 20_000 : 60_000;
const RUN_MS_MAX = 3_600_000;
const BATCH = 200;

const settings: LoadSettings = JSON.parse(Deno.env.get("LOAD")!);
const { host, port, password, tls } = settings;
const sleep = (ms: number) => new Promise((done) => setTimeout(done, ms));

let turn = 0;

/** Pairs of an address and a name. */
function hosts(): string[][] {
  return Deno.readTextFileSync("/etc/hosts").split("\n")
    .map((line) => line.split(" "));
}

/** The next of the addresses behind the name, as a load balancer chooses. */
function nextAddress(): string {
  const addresses = hosts().filter(([, name]) => name === host);
  return addresses[turn++ % addresses.length]?.[0] ?? "127.0.0.1";
}

class Balancer {
  #socket: Socket | undefined;
  check = (): boolean => true;
  connect(): Promise<Socket> {
    const target = { host: nextAddress(), port };
    this.#socket = tls ? connectTls({ ...target, ...tls }) : connect(target);
    return Promise.resolve(this.#socket);
  }
  disconnect(): void {
    this.#socket?.destroy();
  }
}

const common = { password, tls, socketTimeout: SILENCE_MS };
const cluster = new Cluster([{ host, port }], { redisOptions: common });
const clients = [
  ...Array.from(
    { length: PLAIN_CLIENTS },
    // deno-lint-ignore no-explicit-any
    () => new Redis({ ...common, Connector: Balancer as any }),
  ),
  ...Array<Cluster>(CLUSTER_WORKERS).fill(cluster),
];
// A lost connection matters only if a request fails with it.
for (const client of clients) client.on("error", () => {});

let known = new Set<string>();

/** Spares the short tests the wait for a timeout: an address that has lost its names is dead. */
function dropDeadConnections(): void {
  const present = new Set(hosts().map(([address]) => address));
  const gone = known.difference(present);
  known = present;
  const plain = clients.slice(0, PLAIN_CLIENTS) as Redis[];
  for (const { stream } of [...plain, ...cluster.nodes()]) {
    if (gone.has(stream?.remoteAddress ?? "")) stream.destroy();
  }
}
if (!IS_LONG) setInterval(dropDeadConnections, 100);

const acknowledged: string[][] = clients.map(() => []);
const progress = {
  failures: [] as string[],
  repeats: [] as string[],
  lost: [] as string[],
  longestMs: 0,
  isVerified: false,
};
let isStopping = false;
Deno.addSignalListener("SIGTERM", () => isStopping = true);
setTimeout(() => Deno.exit(1), RUN_MS_MAX);

function report(): void {
  const counts = acknowledged.map((keys) => keys.length);
  console.log(JSON.stringify({ ...progress, counts } satisfies Progress));
}

async function work(client: Redis | Cluster, worker: number): Promise<void> {
  const kind = client === cluster ? "cluster" : "plain";
  for (let count = 0; !isStopping; count++) {
    const key = `${kind}:${worker}:${count}`;
    const startMs = performance.now();
    const now = () => new Date().toISOString().slice(11, 23);
    try {
      if (await client.incr(key) > 1) progress.repeats.push(`${now()} ${key}`);
      acknowledged[worker].push(key);
      if (await client.get(key) === null) progress.lost.push(key);
    } catch (error) {
      progress.failures.push(`${now()} ${key}: ${error}`);
      await sleep(200);
    }
    const tookMs = Math.round(performance.now() - startMs);
    progress.longestMs = Math.max(progress.longestMs, tookMs);
    await sleep(PAUSE_MS);
  }
}

setInterval(report, 100);
await Promise.all(clients.map(work));
const keys = acknowledged.flat();
for (let start = 0; start < keys.length; start += BATCH) {
  const batch = keys.slice(start, start + BATCH);
  const values = await (clients[0] as Redis).mget(batch);
  progress.lost.push(...batch.filter((_, index) => values[index] === null));
}
progress.isVerified = true;
report();
Deno.exit(0);
