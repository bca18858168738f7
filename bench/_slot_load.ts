/**
 * Clients of a cluster whose slots move: a process of its own that reads and writes at a
 * steady rate, goes where it is sent, and notes how long each request took in all.
 *
 *     deno run --allow-all bench/_slot_load.ts SLOTS KEYS_PER_SLOT RATE PORT:PID...
 *
 * All permissions, because Deno guards /proc with them. It uses keys of the first SLOTS slots, prints `ready` once it is warm, and measures
 * until its standard input is closed; then it prints a {@linkcode SlotLoadReport}.
 *
 * @module
 */

import { sleep } from "../src/base/sleep.ts";
import { tagsOfSlots } from "../tests/_support/slots.ts";
import { encodeCommand, RawClient } from "./_client.ts";
import { cpuWaitMs } from "./_process.ts";
import { keyOf } from "./_slot_keys.ts";
import { percentile } from "./_statistics.ts";

/** What the clients saw, in milliseconds. */
export interface SlotLoadReport {
  readonly samples: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
  /**
   * The longest after subtracting how long one of the servers or this process, that which
   * had to wait most, was ready to run while others had the CPU; null if unknown.
   */
  readonly maxBeyondWaitsMs: number | null;
  /** When the slowest request was sent, since the beginning. */
  readonly slowestAtMs: number;
  /** Times that a client was sent elsewhere, or told to try again. */
  readonly redirections: number;
}

const USERS = 16;
const WARM_UP_MS = 1000;
const VALUE = "y".repeat(32);
const decoder = new TextDecoder("latin1");

/** How long processes waited for a CPU is looked up so often. */
const WAITS_MS = 1;

const [slots, keysPerSlot, rate] = Deno.args.slice(0, 3).map(Number);
const servers = Deno.args.slice(3).map((text) => text.split(":").map(Number));
const ports = servers.map(([port]) => port);
const pids = [Deno.pid, ...servers.map(([, pid]) => pid)];
const tags = tagsOfSlots().slice(0, slots);
/** Where each slot was served last. */
const places = new Map<string, number>();
const times: number[] = [];
let startMs = 0;
let redirections = 0;
let slowest = { ms: 0, atMs: 0 };
let maxBeyondWaitsMs = 0;
let isOver = false;
let waits = { ms: pids.map(() => 0), atMs: -Infinity };

/** How long each process has waited for a CPU, as it was a moment ago. */
function cpuWaitsMs(): readonly number[] {
  const nowMs = performance.now();
  if (nowMs - waits.atMs >= WAITS_MS) {
    waits = { ms: pids.map(cpuWaitMs), atMs: nowMs };
  }
  return waits.ms;
}

/** One after another, as an application's request does it. */
class User {
  readonly #clients = new Map<number, RawClient>();

  static async connect(): Promise<User> {
    const user = new User();
    for (const port of ports) {
      user.#clients.set(port, await RawClient.connect(port));
    }
    return user;
  }

  async run(): Promise<void> {
    const pauseMs = 1000 * USERS / rate;
    let nextMs = performance.now() + Math.random() * pauseMs;
    while (!isOver) {
      const aheadMs = nextMs - performance.now();
      if (aheadMs > 0) await sleep(aheadMs);
      nextMs += pauseMs;
      await this.#request();
    }
    for (const client of this.#clients.values()) client.close();
  }

  async #request(): Promise<void> {
    const tag = tags[Math.floor(Math.random() * slots)];
    const key = keyOf(tag, Math.floor(Math.random() * keysPerSlot));
    const bytes = Math.random() < 0.5
      ? encodeCommand("GET", key)
      : encodeCommand("SET", key, VALUE);
    const waitsMs = cpuWaitsMs();
    const sentMs = performance.now();
    let port = places.get(tag) ?? ports[0];
    let asks = false;
    for (;;) {
      const reply = await this.#ask(port, bytes, asks);
      if (!reply.startsWith("-")) break;
      redirections++;
      const [kind, , address] = reply.split(" ");
      asks = kind === "-ASK";
      if (kind === "-TRYAGAIN") continue;
      if (!asks && kind !== "-MOVED") throw new Error(reply);
      port = Number(address.slice(address.lastIndexOf(":") + 1));
      if (!asks) places.set(tag, port);
    }
    const ms = performance.now() - sentMs;
    times.push(ms);
    const waitedMs = cpuWaitsMs().map((each, i) => each - waitsMs[i]);
    const beyondMs = ms - Math.max(...waitedMs);
    maxBeyondWaitsMs = Math.max(maxBeyondWaitsMs, beyondMs);
    if (ms > slowest.ms) slowest = { ms, atMs: sentMs - startMs };
  }

  /** The reply's text; those to the commands sent here come in one piece. */
  async #ask(port: number, bytes: Uint8Array, asks: boolean): Promise<string> {
    const client = this.#clients.get(port)!;
    if (asks) await client.call("ASKING");
    await client.write(bytes);
    const chunk = await client.readChunk();
    if (chunk === null) throw new Error("the server closed the connection");
    return decoder.decode(chunk);
  }
}

const users = await Promise.all(Array.from({ length: USERS }, User.connect));
const runs = Promise.all(users.map((user) => user.run()));
await sleep(WARM_UP_MS);
times.length = 0;
redirections = 0;
slowest = { ms: 0, atMs: 0 };
maxBeyondWaitsMs = 0;
startMs = performance.now();
console.log("ready");
await Deno.stdin.read(new Uint8Array(1));
isOver = true;
await runs;
times.sort((a, b) => a - b);
const report: SlotLoadReport = {
  samples: times.length,
  p50Ms: percentile(times, 0.5),
  p99Ms: percentile(times, 0.99),
  p999Ms: percentile(times, 0.999),
  maxMs: slowest.ms,
  maxBeyondWaitsMs,
  slowestAtMs: slowest.atMs,
  redirections,
};
console.log(JSON.stringify(report));
