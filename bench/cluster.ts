/**
 * Measures a shard of a master and a replica in sync, which replies wait for:
 *
 *   deno run --allow-all bench/cluster.ts [--only set,lag] [--rounds N]
 *     [--seconds N] [--reference PATH] [--server PATH]
 *
 * `set`: SET beside a server alone, and beside Redis with a replica, whose clients send
 * `WAIT 1 0` behind each pipeline. `lag`: the time until a replica's client hears of
 * what the master was told, while the master is under half the load that it can take.
 */

import { parseArgs } from "node:util";
import { lagUnderHalfLoad } from "./_lag.ts";
import { Load } from "./_load.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { inTurn, Medians } from "./_rounds.ts";
import { follows, Shard, until } from "./_shard.ts";
import { percentile } from "./_statistics.ts";

const CLIENTS = 50;
const PIPELINES = [16, 1];
const WARM_UP_TURNS = 200;
const TURNS_A_BURST = 50;
const BURSTS = 40;

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    only: { ...text, default: "set,lag" },
    rounds: { ...text, default: "5" },
    seconds: { ...text, default: "10" },
    reference: { ...text, default: "redis-server" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});

/** Requests a second of each side, which take turns burst by burst. */
async function measureSet(
  ports: Readonly<Record<string, number>>,
  pipeline: number,
  round: number,
): Promise<Record<string, number>> {
  const shape = { test: "set", pipeline, clients: CLIENTS };
  const wait = "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n";
  const sides = await Promise.all(
    Object.entries(ports).map(async ([name, port]) => ({
      name,
      rates: [] as number[],
      load: await Load.connect(
        port,
        name === "Redis with WAIT" ? { ...shape, ending: wait } : shape,
      ),
    })),
  );
  for (const { load } of sides) await load.run(WARM_UP_TURNS);
  for (let burst = 0; burst < BURSTS; burst++) {
    for (const { load, rates } of inTurn(sides, burst + round)) {
      rates.push(await load.run(TURNS_A_BURST));
    }
  }
  for (const { load } of sides) load[Symbol.dispose]();
  return Object.fromEntries(sides.map(({ name, rates }) => [
    name,
    percentile(rates.sort((a, b) => a - b), 0.5),
  ]));
}

async function set(): Promise<void> {
  const medians = new Medians();
  for (let round = 0; round < Number(values.rounds); round++) {
    await using shard = await Shard.start(values.server);
    await using alone = await BenchServer.start("alone", values.server);
    await using redis = await BenchServer.start("Redis", values.reference);
    await using copy = await BenchServer.start("its copy", values.reference);
    using client = await copy.connect();
    await client.call("REPLICAOF", "127.0.0.1", redis.port);
    await until(() => follows(client));
    const ports = {
      "with a replica": shard.master.port,
      "alone": alone.port,
      "Redis with WAIT": redis.port,
    };
    for (const pipeline of PIPELINES) {
      const rates = await measureSet(ports, pipeline, round);
      const rate = rates["with a replica"];
      medians.add(`${pipeline} at a time`, {
        ...rates,
        "of alone": rate / rates.alone,
        "of Redis with WAIT": rate / rates["Redis with WAIT"],
      });
    }
  }
  medians.print();
}

async function lag(): Promise<void> {
  const medians = new Medians();
  for (let round = 0; round < Number(values.rounds); round++) {
    await using shard = await Shard.start(values.server);
    const { master, replica } = shard;
    medians.add(
      "lag",
      await lagUnderHalfLoad(master, replica, Number(values.seconds)),
    );
  }
  medians.print();
}

const PARTS: Record<string, () => Promise<void>> = { set, lag };
for (const name of values.only.split(",")) {
  const part = PARTS[name];
  if (part === undefined) throw new Error(`no part named ${name}`);
  await part();
}
