/**
 * Checks that a busy master keeps its role, and measures how soon a dead one is replaced:
 *
 *   deno run --allow-all bench/busy_master.ts [--only commands,load,kill]
 *     [--seconds 5] [--members 3000000] [--megabytes 100]
 *     [--minutes 10] [--busy-loops 8] [--kills 15]
 *     [--store etcd://HOST/NAME] [--server PATH]
 *
 * `commands`: a script and DEBUG SLEEP of `seconds`, SORT of `members`, SET of
 * `megabytes`. `load`: a write every 100 ms for `minutes`, beside `busy-loops` processes
 * that only compute. Neither may cause a failover or a full resynchronization. `kill`:
 * the time from kill -9 of the master to the first write that its replica acknowledges;
 * the median must be below 500 ms. The exit code is 1 if any of that does not hold.
 */

import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { infoField, type RawClient } from "./_client.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { median } from "./_statistics.ts";

const PAUSE_MS_MAX = 500;
const SETTLE_MS_MAX = 60_000;
/** An election that a command has caused is over by then. */
const AFTERMATH_MS = 1500;
const MEMBERS_A_BATCH = 50_000;

const SPIN = `
local stop = os.clock() + ARGV[1]
while os.clock() < stop do end
return redis.call('INCR', KEYS[1])`;
const FILL =
  "for i = ARGV[1], ARGV[2] do redis.call('SADD', KEYS[1], i * 7919 % 1000000007) end";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    only: { ...text, default: "commands,load,kill" },
    seconds: { ...text, default: "5" },
    members: { ...text, default: "3000000" },
    megabytes: { ...text, default: "100" },
    minutes: { ...text, default: "10" },
    "busy-loops": { ...text, default: "8" },
    kills: { ...text, default: "15" },
    store: text,
    server: { ...text, default: DEFAULT_SERVER },
  },
});

/** Sends one command on a connection of its own. */
async function call(
  server: BenchServer,
  ...command: (string | number)[]
): Promise<string> {
  using client = await server.connect();
  return await client.call(...command);
}

/** Repeats a question until the answer is yes; an error is a no. */
async function until(
  what: string,
  isSo: () => Promise<boolean>,
): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS_MAX;
  while (!await isSo().catch(() => false)) {
    if (performance.now() > deadlineMs) throw new Error(`timeout: ${what}`);
    await sleep(2);
  }
}

/** Resolves to the master and the replica, when both are in sync. */
async function settled(nodes: readonly BenchServer[]): Promise<BenchServer[]> {
  let roles: string[] = [];
  await until("a replica in sync", async () => {
    roles = await Promise.all(
      nodes.map((node) => call(node, "INFO", "replication", "cluster")),
    );
    return roles.every((info) => info.includes("nodes_in_sync:2")) &&
      roles.some((info) => info.includes("master_link_status:up"));
  });
  // A node that has just started is still compiling, and starting its heartbeat thread.
  await sleep(1000);
  return roles[0].includes("role:master") ? [...nodes] : nodes.toReversed();
}

/** Elections and full resynchronizations so far. */
async function countsOf(nodes: readonly BenchServer[]): Promise<number[]> {
  let [epoch, fullSyncs] = [0, 0];
  for (const node of nodes) {
    using client = await node.connect();
    const info = await client.call("CLUSTER", "INFO");
    epoch = Math.max(epoch, Number(/cluster_my_epoch:(\d+)/.exec(info)![1]));
    fullSyncs += await infoField(client, "stats", "sync_full") ?? 0;
  }
  return [epoch, fullSyncs];
}

/** Has the master do something, and prints whether the shard was left as it was. */
async function check(
  nodes: readonly BenchServer[],
  name: string,
  act: (client: RawClient) => Promise<unknown>,
): Promise<void> {
  const [master] = await settled(nodes);
  const before = await countsOf(nodes);
  using client = await master.connect();
  const startMs = performance.now();
  const problem = await act(client).then(() => "", (error) => `, ${error}`);
  const tookMs = Math.round(performance.now() - startMs);
  await sleep(AFTERMATH_MS);
  const [failovers, fullSyncs] = (await countsOf(nodes))
    .map((count, index) => count - before[index]);
  report(
    problem === "" && failovers === 0 && fullSyncs === 0,
    `${name}: ${tookMs} ms, ${failovers} failovers, ${fullSyncs} full resyncs${problem}`,
  );
}

function report(isGood: boolean, line: string): void {
  console.log(`${isGood ? "ok    " : "FAILED"} ${line}`);
  if (!isGood) Deno.exitCode = 1;
}

async function checkCommands(nodes: readonly BenchServer[]): Promise<void> {
  const { seconds, megabytes } = values;
  const members = Number(values.members);
  const commands: Record<string, (client: RawClient) => Promise<unknown>> = {
    [`a script of ${seconds} s of CPU time`]: (client) =>
      client.call("EVAL", SPIN, 1, "count", seconds),
    [`DEBUG SLEEP ${seconds}`]: (client) =>
      client.call("DEBUG", "SLEEP", seconds),
    [`SET of ${megabytes} MB`]: (client) =>
      client.call("SET", "large", "x".repeat(Number(megabytes) * 1e6)),
    [`SADD of ${members} members`]: async (client) => {
      for (let first = 1; first <= members; first += MEMBERS_A_BATCH) {
        const last = Math.min(members, first + MEMBERS_A_BATCH - 1);
        await client.call("EVAL", FILL, 1, "{s}et", first, last);
      }
    },
    [`SORT of ${members} members`]: (client) =>
      client.call("SORT", "{s}et", "STORE", "{s}orted"),
    "FLUSHALL": (client) => client.call("FLUSHALL"),
  };
  for (const [name, act] of Object.entries(commands)) {
    await check(nodes, name, act);
  }
}

/** Writes now and then, beside processes that compute and end by themselves. */
async function writeUnderLoad(client: RawClient): Promise<void> {
  const endMs = Date.now() + Number(values.minutes) * 60_000;
  const loops = Array.from(
    { length: Number(values["busy-loops"]) },
    () =>
      new Deno.Command(Deno.execPath(), {
        args: ["eval", `while (Date.now() < ${endMs});`],
      }).spawn(),
  );
  try {
    while (Date.now() < endMs) {
      await client.call("INCR", "count");
      await sleep(100);
    }
  } finally {
    await Promise.all(loops.map((loop) => loop[Symbol.asyncDispose]()));
  }
}

async function measureKills(nodes: readonly BenchServer[]): Promise<void> {
  const pausesMs: number[] = [];
  while (pausesMs.length < Number(values.kills)) {
    const [master, replica] = await settled(nodes);
    using client = await replica.connect();
    // At any moment between two heartbeats.
    await sleep(Math.random() * 100);
    const killedMs = performance.now();
    Deno.kill(master.pid, "SIGKILL");
    await until("a write", async () => await client.call("INCR", "n") !== "");
    pausesMs.push(Math.round(performance.now() - killedMs));
    await until("its exit", () => Promise.resolve(master.hasExited));
    await master.restart();
  }
  report(
    median(pausesMs) < PAUSE_MS_MAX,
    `kill -9: median pause ${median(pausesMs)} ms, of ${pausesMs.join(" ")}`,
  );
}

const folder = await Deno.makeTempDir({ prefix: "aikv-store-" });
try {
  const options = [
    ...["--cluster-enabled", "yes", "--enable-debug-command", "yes"],
    ...["--cluster-store", values.store ?? `file:${folder}`],
    ...["--cluster-secret", crypto.randomUUID()],
  ];
  await using first = await BenchServer.start("first", values.server, options);
  await using other = await BenchServer.start("other", values.server, options);
  await call(first, "CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await call(other, "CLUSTER", "MEET", "127.0.0.1", first.port);
  const id = await call(first, "CLUSTER", "MYID");
  await call(other, "CLUSTER", "REPLICATE", id);
  const nodes = [first, other];
  const only = values.only.split(",");
  if (only.includes("commands")) await checkCommands(nodes);
  if (only.includes("load")) {
    const name = `${values.minutes} min beside ${
      values["busy-loops"]
    } busy loops`;
    await check(nodes, name, writeUnderLoad);
  }
  if (only.includes("kill")) await measureKills(nodes);
} finally {
  await Deno.remove(folder, { recursive: true });
}
