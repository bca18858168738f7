/** Servers with each storage engine, and data for them. */

import { strict as assert } from "node:assert";
import {
  type Argument,
  isErrorValue,
  type RespClient,
  sleep,
  startServer,
  type TestServer,
  toPlain,
} from "../_support/mod.ts";

export const ENGINES: Readonly<Record<string, readonly string[]>> = {
  memory: [],
  "memory, keys changing tiers all the time": ["--first-tier-size", "1"],
  lsm: ["--storage-engine", "lsm", "--maxmemory", "16mb"],
  "lsm, keys leaving memory all the time": [
    ...["--storage-engine", "lsm", "--lsm-churn", "yes"],
  ],
};

/** One of the servers, and a client of it. */
export interface Subject {
  readonly server: TestServer;
  readonly client: RespClient;
  readonly isLsm: boolean;
  /** Keys that a scan may return twice while nobody changes any. */
  readonly repeatedMax: number;
}

type Case = (subject: Subject) => Promise<void>;

/**
 * Declares a test for each engine, and returns the function that adds a step to all of
 * them. The steps share a server, which is emptied before each.
 */
export function engineSuite(title: string): (name: string, run: Case) => void {
  const cases = new Map<string, Case>();
  for (const [engine, options] of Object.entries(ENGINES)) {
    Deno.test(`${title} (${engine})`, async (context) => {
      await using server = await startServer({ options });
      for (const [name, run] of cases) {
        await context.step(name, () => runCase(server, engine, run));
      }
    });
  }
  return (name, run) => void cases.set(name, run);
}

async function runCase(
  server: TestServer,
  engine: string,
  run: Case,
): Promise<void> {
  using client = await server.connect({ timeoutMs: 60_000 });
  await client.call("FLUSHALL");
  const demotions = async () =>
    Number(await infoField(client, "aikv_tier_demotions"));
  const before = await demotions();
  const isLsm = engine.startsWith("lsm");
  const repeatedMax = engine === "lsm" ? 1 : isLsm ? 1000 : 0;
  await run({ server, client, isLsm, repeatedMax });
  const isTiered = ENGINES[engine].includes("--first-tier-size");
  if (!isTiered || await client.call("DBSIZE") === 0) return;
  assert(await demotions() > before);
}

export async function infoField(
  client: RespClient,
  name: string,
): Promise<string> {
  const text = String(await client.call("INFO", "everything"));
  return text.match(new RegExp(`^${name}:(.*)\r$`, "m"))?.[1] ?? "";
}

/** Resolves when the store has all that there is now, and nothing is in memory that need not be. */
export async function goCold(
  { client, isLsm }: Pick<Subject, "client" | "isLsm">,
): Promise<void> {
  if (!isLsm) return;
  const isBusy = async () =>
    await infoField(client, "aof_rewrite_in_progress") !== "0";
  while (await isBusy()) await sleep(10);
  await client.send("BGREWRITEAOF");
  while (await isBusy()) await sleep(10);
}

export async function fill(
  client: RespClient,
  commands: Iterable<readonly Argument[]>,
): Promise<void> {
  let batch: (readonly Argument[])[] = [];
  const send = async () => {
    for (const { value } of await client.pipeline(batch)) {
      if (isErrorValue(value)) assert.fail(String(toPlain(value)));
    }
    batch = [];
  };
  for (const command of commands) {
    batch.push(command);
    if (batch.length === 1000) await send();
  }
  await send();
}

export function* sets(prefix: string, count: number): Generator<Argument[]> {
  for (let i = 0; i < count; i++) {
    yield ["SET", `${prefix}${i}`, `value of ${i}`.repeat(4)];
  }
}

/** Values of every type in two databases; leaves the client in the first. */
export async function fillAllTypes(client: RespClient): Promise<void> {
  const commands = [...sets("s", 3000)];
  for (let i = 0; i < 200; i++) {
    commands.push(
      ["RPUSH", `list${i}`, "a", "b", i],
      ["SADD", `set${i}`, "a", "b", i],
      ["SADD", `intset${i}`, 1, 2, i],
      ["ZADD", `zset${i}`, 1.5, "a", i, "b"],
      ["HSET", `hash${i}`, "field", i, "long", "x".repeat(200)],
      ["HSET", `expiringhash${i}`, "field", i, "other", "y"],
      ["HEXPIRE", `expiringhash${i}`, 5000, "FIELDS", 1, "field"],
      ["XADD", `stream${i}`, `${i + 1}-1`, "field", i],
      ["JSON.SET", `json${i}`, "$", `{"a":[${i},"text"]}`],
      ["SET", `number${i}`, i * 1e9],
      ["SET", `expiring${i}`, "x", "EX", 5000],
    );
  }
  await fill(client, commands);
  await client.call("SELECT", 2);
  await fill(client, sets("t", 300));
  await client.call("SELECT", 0);
}
