/** The scenarios of `requests.ts`. Each measures all contestants and returns a table. */

import { cpuUsage } from "node:process";
import { onSeparateCores } from "./_affinity.ts";
import { alternate, type Program, type Row } from "./_comparison.ts";
import { EpollLoad, type LoadResult, type Workload } from "./_epoll_load.ts";
import { loadKeys, VALUE_BYTES } from "./_loader.ts";
import { type KeyRange, RANDOM_KEY } from "./_prepared.ts";
import { BenchServer } from "./_process.ts";
import {
  type Column,
  comparedTimeColumn,
  comparisonTable,
  rateColumn,
  timeColumn,
} from "./_request_tables.ts";
import type { Figures } from "./_rounds.ts";
import { follows, Shard, until } from "./_shard.ts";
import { formatRate } from "./_statistics.ts";

const CONNECTIONS = 50;
/** A server without a JIT compiler only has to fill its caches. */
const NATIVE_WARM_UP_SECONDS = 0.3;
const LARGE_VALUE_BYTES = 16 * 1024;
const LARGE_VALUE_COUNT = 5000;
const SUBSCRIBER_COUNTS = [1, 100, 1000];
/** An open-loop round is this many times as long as others: p99.9 needs more samples. */
const TAIL_ROUND_FACTOR = 2;
const START_WINDOW_MS = 250;
const START_WINDOWS = 8;
const FOUNDING_CONNECTIONS = 500;
/** The unit of process times in `/proc`. */
const CLOCK_TICK_US = 10_000;

const VALUE = "x".repeat(VALUE_BYTES);
const GET = ["GET", RANDOM_KEY];
const SET = ["SET", RANDOM_KEY, VALUE];

const CPU_COLUMNS: readonly Column[] = [
  comparedTimeColumn("server CPU", "serverUs"),
  timeColumn("generator CPU", "generatorUs"),
  // Near 100, the generator limits the rate, and only the CPU times compare the servers.
  {
    title: "generator busy, %",
    figure: "generatorShare",
    format: (share) => (share * 100).toFixed(0),
  },
];
const RATE_COLUMNS = [rateColumn("requests"), ...CPU_COLUMNS];

/** A server program and its extra arguments. */
export interface Contestant extends Program {
  readonly options: readonly string[];
}

/** The settings of a run. */
export interface Setup {
  readonly contestants: readonly Contestant[];
  readonly rounds: number;
  readonly seconds: number;
  /** How long AiKv gets each load before it is measured, so that V8 has compiled its code. */
  readonly warmUpSeconds: number;
  readonly keys: KeyRange;
  /** A running server with the keys for each contestant, shared by the scenarios. */
  servers(): Promise<readonly BenchServer[]>;
}

/** A workload under a name. */
interface Case extends Workload {
  readonly name: string;
  /** Requests or messages that one write counts as; 1 unless given. */
  readonly operations?: number;
}

/** A server with an open load. */
interface Target {
  readonly server: BenchServer;
  readonly load: EpollLoad;
  readonly replica?: BenchServer;
}

/** Starts a contestant without keys. */
export function start(contestant: Contestant): Promise<BenchServer> {
  const { title, path, options } = contestant;
  return BenchServer.start(title, path, options);
}

/** Sets the keys of a range. */
export async function fill(
  server: BenchServer,
  keys: KeyRange,
  valueBytes = VALUE_BYTES,
): Promise<void> {
  using client = await server.connect();
  await loadKeys(client, { ...keys, valueBytes });
}

/** The figures of one run. CPU times are per operation. */
function measure(
  { server, load, replica }: Target,
  run: (load: EpollLoad) => LoadResult,
  operationsPerWrite = 1,
): Figures {
  const serverNs = server.cpuNs();
  const replicaNs = replica?.cpuNs() ?? 0;
  const before = cpuUsage();
  const { writes, seconds, latencies, maxUs, sendDelays } = onSeparateCores(
    server.pid,
    () => run(load),
  );
  const { user, system } = cpuUsage(before);
  const operations = writes * operationsPerWrite;
  // A percentile is the upper end of a bucket, which may exceed the longest latency.
  const at = (percent: number) =>
    Math.min(maxUs, latencies.percentile(percent));
  return {
    perSecond: operations / seconds,
    serverUs: (server.cpuNs() - serverNs) / 1000 / operations,
    replicaUs: ((replica?.cpuNs() ?? 0) - replicaNs) / 1000 / operations,
    generatorUs: (user + system) / operations,
    generatorShare: (user + system) / 1e6 / seconds,
    p50: at(50),
    p99: at(99),
    p999: at(99.9),
    maxUs,
    sendDelayUs: sendDelays?.percentile(99.9) ?? 0,
  };
}

function warmUpSeconds(server: BenchServer, setup: Setup): number {
  const isNative = setup.contestants.some(({ title, isAikv }) =>
    title === server.label && !isAikv
  );
  return isNative ? NATIVE_WARM_UP_SECONDS : setup.warmUpSeconds;
}

/** Connects a load to a server and warms both up. The stack closes the load. */
function openTarget(
  stack: AsyncDisposableStack,
  server: BenchServer,
  workload: Workload,
  setup: Setup,
): Target {
  const load = stack.use(new EpollLoad(server.port, workload));
  load.runClosed(warmUpSeconds(server, setup));
  return { server, load };
}

function alternateRuns(
  { name, operations }: Pick<Case, "name" | "operations">,
  targets: readonly Target[],
  { rounds, seconds }: Setup,
  run = (load: EpollLoad): LoadResult => load.runClosed(seconds),
): Promise<Row> {
  return alternate(
    name,
    targets,
    rounds,
    (target) => Promise.resolve(measure(target, run, operations)),
  );
}

async function closedLoop(
  setup: Setup,
  cases: readonly Case[],
  columns: readonly Column[] = RATE_COLUMNS,
): Promise<string> {
  const servers = await setup.servers();
  const rows: Row[] = [];
  for (const one of cases) {
    await using stack = new AsyncDisposableStack();
    const targets = servers.map((each) => openTarget(stack, each, one, setup));
    rows.push(await alternateRuns(one, targets, setup));
  }
  return comparisonTable(setup.contestants, columns, rows);
}

function getAndSet(keys: KeyRange, connections: number, depth = 1): Case[] {
  return [GET, SET].map((command) => ({
    name: command[0],
    connections,
    writes: [Array(depth).fill(command)],
    keys,
    operations: depth,
  }));
}

/** GET and SET in a closed loop, `depth` commands per write. */
export function throughput(
  setup: Setup,
  connections: number,
  depth = 1,
): Promise<string> {
  return closedLoop(setup, getAndSet(setup.keys, connections, depth));
}

/** The latency of GET and SET over one connection. */
export function oneConnection(setup: Setup): Promise<string> {
  return closedLoop(setup, getAndSet(setup.keys, 1), [
    comparedTimeColumn("p50", "p50"),
    comparedTimeColumn("p99", "p99"),
    ...RATE_COLUMNS,
  ]);
}

/** GET and SET of large values, which have keys of their own. */
export async function largeValues(setup: Setup): Promise<string> {
  const keys = { firstKey: setup.keys.keyCount, keyCount: LARGE_VALUE_COUNT };
  for (const server of await setup.servers()) {
    await fill(server, keys, LARGE_VALUE_BYTES);
  }
  const [get, set] = getAndSet(keys, CONNECTIONS);
  const command = ["SET", RANDOM_KEY, "x".repeat(LARGE_VALUE_BYTES)];
  return closedLoop(setup, [get, { ...set, writes: [[command]] }]);
}

/** PUBLISH without a pipeline. Rates and CPU times count delivered messages. */
export function publish(setup: Setup): Promise<string> {
  const cases = SUBSCRIBER_COUNTS.map((count): Case => {
    const channel = `channel:${count}`;
    return {
      name: count === 1 ? "1 subscriber" : `${count} subscribers`,
      connections: CONNECTIONS,
      writes: [[["PUBLISH", channel, VALUE]]],
      keys: setup.keys,
      subscribers: { count, channel, message: VALUE },
      operations: count,
    };
  });
  return closedLoop(setup, cases, [rateColumn("messages"), ...CPU_COLUMNS]);
}

/** Open-loop latency at half the closed-loop rate of the faster peer. */
export async function tailLatency(setup: Setup): Promise<string> {
  const servers = await setup.servers();
  const rows: Row[] = [];
  for (const one of getAndSet(setup.keys, CONNECTIONS)) {
    await using stack = new AsyncDisposableStack();
    const targets = servers.map((each) => openTarget(stack, each, one, setup));
    const peers = targets.filter((_, at) => !setup.contestants[at].isAikv);
    const { figures } = await alternateRuns(one, peers, setup);
    const rate = Math.max(...figures.map(({ perSecond }) => perSecond)) / 2;
    const seconds = setup.seconds * TAIL_ROUND_FACTOR;
    for (const { server, load } of targets) {
      load.runOpen(warmUpSeconds(server, setup), rate);
    }
    const name = `${one.name}, ${formatRate(rate)}/s`;
    const run = (load: EpollLoad) => load.runOpen(seconds, rate);
    rows.push(await alternateRuns({ name }, targets, setup, run));
  }
  return comparisonTable(setup.contestants, [
    timeColumn("p50", "p50"),
    timeColumn("p99", "p99"),
    comparedTimeColumn("p99.9", "p999"),
    timeColumn("max", "maxUs"),
    timeColumn("server CPU", "serverUs"),
    timeColumn("generator's send delay p99.9", "sendDelayUs"),
  ], rows);
}

/** SET and GET in equal parts on a new, empty server, window by window from its first reply. */
export async function afterStart(setup: Setup): Promise<string> {
  const { contestants, keys, rounds } = setup;
  const writes = [[SET], [GET]];
  const workload = { connections: CONNECTIONS, writes, keys, mayMiss: true };
  const windows = Array.from({ length: START_WINDOWS }, (_, at) => at);
  {
    // The generator's own code is compiled before anything is measured.
    await using stack = new AsyncDisposableStack();
    const server = stack.use(await start(contestants.at(-1)!));
    openTarget(stack, server, workload, setup);
  }
  const run = (load: EpollLoad) => load.runClosed(START_WINDOW_MS / 1000);
  const { figures } = await alternate("", contestants, rounds, async (one) => {
    await using server = await start(one);
    using load = new EpollLoad(server.port, workload);
    return Object.fromEntries(
      windows.flatMap((at) =>
        Object.entries(measure({ server, load }, run))
          .map(([name, value]) => [`${at} ${name}`, value])
      ),
    );
  });
  const columns = [
    ...RATE_COLUMNS,
    timeColumn("p99", "p99"),
    timeColumn("max", "maxUs"),
  ];
  const rows = windows.map((at): Row => ({
    name: `${at * START_WINDOW_MS} to ${(at + 1) * START_WINDOW_MS} ms`,
    figures: figures.map((all) =>
      Object.fromEntries(
        columns.map(({ figure }) => [figure, all[`${at} ${figure}`]]),
      )
    ),
  }));
  return comparisonTable(contestants, columns, rows);
}

/** Starts a master and its replica. The stack stops both. */
async function startPair(
  stack: AsyncDisposableStack,
  contestant: Contestant,
): Promise<{ master: BenchServer; replica: BenchServer }> {
  const { isAikv, path, options } = contestant;
  if (isAikv) return stack.use(await Shard.start(path, options));
  const master = stack.use(
    await start({
      ...contestant,
      options: [...options, "--repl-diskless-sync-delay", "0"],
    }),
  );
  const replica = stack.use(await start(contestant));
  using client = await replica.connect();
  await client.call("REPLICAOF", "127.0.0.1", master.port);
  await until(() => follows(client));
  return { master, replica };
}

/** SET on a shard with a synchronous replica, beside the first peer with `WAIT 1 0` after each. */
export async function withReplica(setup: Setup): Promise<string> {
  const peer = setup.contestants.find(({ isAikv }) => !isAikv);
  const sides = setup.contestants.filter((one) => one.isAikv || one === peer);
  const [, set] = getAndSet(setup.keys, CONNECTIONS);
  await using stack = new AsyncDisposableStack();
  const targets: Target[] = [];
  for (const side of sides) {
    const { master, replica } = await startPair(stack, side);
    await fill(master, setup.keys);
    const writes = [side.isAikv ? [SET] : [SET, ["WAIT", "1", "0"]]];
    const target = openTarget(stack, master, { ...set, writes }, setup);
    targets.push({ ...target, replica });
  }
  return comparisonTable(
    sides,
    [...RATE_COLUMNS, timeColumn("replica CPU", "replicaUs")],
    [await alternateRuns(set, targets, setup)],
  );
}

/** CPU time of the child processes that have exited, in microseconds. */
function childrenCpuUs(): number {
  const stat = Deno.readTextFileSync("/proc/self/stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return (Number(fields[13]) + Number(fields[14])) * CLOCK_TICK_US;
}

/** `redis-benchmark` on new, empty servers. Its two tests run apart, for the CPU time of each. */
export async function founding(
  { contestants, rounds }: Setup,
  program: string,
  requests: number,
): Promise<string> {
  await using stack = new AsyncDisposableStack();
  const servers: BenchServer[] = [];
  for (const one of contestants) servers.push(stack.use(await start(one)));
  const run = async (test: string, server: BenchServer): Promise<Figures> => {
    const serverNs = server.cpuNs();
    const childrenUs = childrenCpuUs();
    const { success, stdout, stderr } = await new Deno.Command(program, {
      args: [
        ...["-h", "127.0.0.1", "-p", String(server.port), "--csv", "-t", test],
        ...["-n", String(requests), "-c", String(FOUNDING_CONNECTIONS)],
      ],
      stdin: "null",
    }).output();
    const text = new TextDecoder().decode(stdout);
    const rate = /^"[^"]*","([0-9.]+)"/m.exec(text)?.[1];
    if (!success || rate === undefined) {
      const errors = new TextDecoder().decode(stderr);
      throw new Error(`${program} failed: ${text}${errors}`);
    }
    const generatorUs = (childrenCpuUs() - childrenUs) / requests;
    return {
      perSecond: Number(rate),
      serverUs: (server.cpuNs() - serverNs) / 1000 / requests,
      generatorUs,
      generatorShare: generatorUs * Number(rate) / 1e6,
    };
  };
  const rows: Row[] = [];
  for (const test of ["set", "get"]) {
    const name = test.toUpperCase();
    rows.push(await alternate(name, servers, rounds, (one) => run(test, one)));
  }
  return comparisonTable(contestants, RATE_COLUMNS, rows);
}
