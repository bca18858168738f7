/**
 * Measures forwarding in a cluster of three masters: pipelines over all shards, and
 * transactions and scripts over one shard and over two.
 *
 *   deno run --allow-all bench/forwarding.ts [--rounds N] [--seconds N] [--only REGEX]
 *     [--baseline SERVER] [--peer REDIS-SERVER]
 *
 * 48 clients take turns at each load. "Direct" clients send each key to its owner; the
 * others use the first node, and the keys of their transactions are on the other two.
 * `--baseline` names the `bin/aikv-server` of another build, whose cluster gets the loads
 * that stay in one shard. `--peer` adds three Redis servers, used directly and through
 * twemproxy (`nutcracker`).
 *
 * Rounds are short and many, so that both sides of a ratio meet the same machine. Ratios are
 * printed with their 95 % confidence intervals.
 */

import { parseArgs } from "node:util";
import { SeededRandom } from "../tests/_support/random.ts";
import { slotOfKey } from "../tests/_support/slots.ts";
import { formCluster, nodeOfSlot } from "./_cluster.ts";
import { commandText, Load } from "./_load.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { Medians } from "./_rounds.ts";
import { type Endpoint, startTwemproxy } from "./_twemproxy.ts";

const NODES = 3;
const CLIENTS = 48;
const KEYS = 100_000;
const TURNS_A_BURST = 10;
/** V8 optimizes a function after so many calls, so slow loads take longer to warm up. */
const WARM_UP_TURNS = 1000;
const SCRIPT = "redis.call('DECR', KEYS[1]) return redis.call('INCR', KEYS[2])";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    rounds: { ...text, default: "41" },
    seconds: { ...text, default: "0.25" },
    only: { ...text, default: "" },
    baseline: text,
    peer: text,
  },
});

/** A random key, of one node if that is given. */
function keyAt(node?: number): string {
  for (;;) {
    const key = `key:${Math.floor(Math.random() * KEYS)}`;
    if (node === undefined || nodeOfSlot(slotOfKey(key), NODES) === node) {
      return key;
    }
  }
}

const resp = (...words: string[]): string => commandText("", 0, words);

interface Scenario {
  readonly name: string;
  readonly pipeline: number;
  /** The commands that count as one operation. */
  readonly commands?: number;
  readonly isDirect?: boolean;
  readonly isInOneShard: boolean;
  make(index: number, node: number): string;
}

function keyScenarios(
  name: string,
  pipeline: number,
  ...rest: string[]
): Scenario[] {
  const scenario = (how: string, key: (node: number) => string): Scenario => ({
    name: `${name}, ${pipeline} at a time, ${how}`,
    pipeline,
    isDirect: how === "direct",
    isInOneShard: how !== "all shards",
    make: (_, node) => resp(name, key(node), ...rest),
  });
  return [
    scenario("direct", keyAt),
    scenario("one other shard", () => keyAt(1)),
    scenario("all shards", () => keyAt()),
  ];
}

function transferScenarios(how: string, second: number): Scenario[] {
  const steps = [
    () => resp("MULTI"),
    () => resp("DECR", keyAt(1)),
    () => resp("INCR", keyAt(second)),
    () => resp("EXEC"),
  ];
  const isInOneShard = second === 1;
  return [{
    name: `transaction, ${how}`,
    pipeline: steps.length,
    commands: steps.length,
    isInOneShard,
    make: (index) => steps[index](),
  }, {
    name: `script, ${how}`,
    pipeline: 1,
    isInOneShard,
    make: () => resp("EVAL", SCRIPT, "2", keyAt(1), keyAt(second)),
  }];
}

const SCENARIOS = [
  ...keyScenarios("SET", 16, "1"),
  ...keyScenarios("GET", 16),
  ...keyScenarios("GET", 1),
  ...transferScenarios("one shard", 1),
  ...transferScenarios("two shards", 2),
].filter(({ name }) => new RegExp(values.only).test(name));

/** A scenario's clients on a cluster. */
interface Side {
  readonly name: string;
  /** The first is the one that forwards. */
  readonly nodes: readonly Endpoint[];
  readonly loads: readonly Load[];
  readonly operationsATurn: number;
}

async function sideOf(
  stack: AsyncDisposableStack,
  { name, pipeline, commands = 1, isDirect, make }: Scenario,
  nodes: readonly Endpoint[],
  suffix: string,
): Promise<Side> {
  const targets = isDirect ? nodes : nodes.slice(0, 1);
  const loads: Load[] = [];
  for (const [node, { port }] of targets.entries()) {
    const clients = CLIENTS / targets.length;
    const shape = {
      test: "",
      pipeline,
      clients,
      make: (at: number) => make(at, node),
    };
    loads.push(stack.use(await Load.connect(port, shape)));
  }
  const operationsATurn = CLIENTS * pipeline / commands;
  return { name: name + suffix, nodes, loads, operationsATurn };
}

async function clusterSides(
  stack: AsyncDisposableStack,
  path: string,
  isBaseline: boolean,
): Promise<Side[]> {
  const program = { title: "AiKv", path, isAikv: true };
  const nodes = await formCluster(stack, program, NODES);
  for (const node of nodes) {
    using client = await node.connect();
    await client.call("CONFIG", "SET", "cluster-forward", "yes");
  }
  const sides: Side[] = [];
  for (const scenario of SCENARIOS) {
    if (isBaseline && !scenario.isInOneShard) continue;
    sides.push(
      await sideOf(stack, scenario, nodes, isBaseline ? " (baseline)" : ""),
    );
  }
  return sides;
}

async function peerSides(
  stack: AsyncDisposableStack,
  path: string,
): Promise<Side[]> {
  const servers: BenchServer[] = [];
  while (servers.length < NODES) {
    servers.push(stack.use(await BenchServer.start("Redis", path)));
  }
  const proxied = [await startTwemproxy(stack, servers), ...servers];
  const sides: Side[] = [];
  for (const scenario of SCENARIOS) {
    if (scenario.isDirect) {
      sides.push(await sideOf(stack, scenario, servers, " (Redis)"));
    } else if (scenario.name.endsWith("all shards")) {
      sides.push(await sideOf(stack, scenario, proxied, " (twemproxy)"));
    }
  }
  return sides;
}

async function measure(
  { nodes, loads, operationsATurn }: Side,
  seconds: number,
) {
  const cpuNs = () => nodes.reduce((sum, node) => sum + node.cpuNs(), 0);
  const [startMs, startNs] = [performance.now(), cpuNs()];
  const firstStartNs = nodes[0].cpuNs();
  let operations = 0;
  while (performance.now() - startMs < seconds * 1000) {
    await Promise.all(loads.map((load) => load.run(TURNS_A_BURST)));
    operations += TURNS_A_BURST * operationsATurn;
  }
  return {
    "k operations per second": operations / (performance.now() - startMs),
    "CPU of all nodes per operation (µs)": (cpuNs() - startNs) / 1000 /
      operations,
    "of the first (µs)": (nodes[0].cpuNs() - firstStartNs) / 1000 / operations,
  };
}

await using stack = new AsyncDisposableStack();
const sides = await clusterSides(stack, DEFAULT_SERVER, false);
if (values.baseline) {
  sides.push(...await clusterSides(stack, values.baseline, true));
}
if (values.peer) sides.push(...await peerSides(stack, values.peer));
for (let turns = 0; turns < WARM_UP_TURNS; turns += TURNS_A_BURST) {
  for (const { loads } of sides) {
    await Promise.all(loads.map((load) => load.run(TURNS_A_BURST)));
  }
}
const random = new SeededRandom(1);
const medians = new Medians();
for (let round = 0; round < Number(values.rounds); round++) {
  // A side's speed depends on which one ran before it.
  for (const side of random.shuffle(sides)) {
    medians.add(side.name, await measure(side, Number(values.seconds)));
  }
}
medians.print();
for (const { name } of sides) {
  const reference = name.replace("two shards", "one shard")
    .replace(/all shards|one other shard/, "direct")
    .replace("twemproxy", "Redis");
  if (reference !== name) medians.printRatios(name, reference);
  medians.printRatios(name, `${name} (baseline)`);
}
