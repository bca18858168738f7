/**
 * A cluster that forwards, beside a single server: whatever clients send to any of its
 * nodes, in pipelines and transactions, over networks of any quality, they get the
 * replies that one server gives. The few commands that a cluster refuses change
 * nothing. `AIKV_FORWARDING_PIPELINES` says how many.
 */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import {
  encodeCommand,
  type PlainValue,
  type SeededRandom,
} from "../_support/mod.ts";
import {
  simulate,
  type SimulatedClient,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { scaled } from "../_support/scale.ts";
import { ForwardingCluster } from "../unit/cluster/forwarding/node/_cluster.ts";
import { randomCommand } from "./_script_commands.ts";

const PIPELINES = scaled(120, "AIKV_FORWARDING_PIPELINES");
const NODES = 3;
const CLIENTS = 4;

type Words = readonly string[];

/** It draws lots. */
const UNEQUAL = new Set(["SPOP"]);
/** The order of their replies depends on secrets of the server. */
const UNORDERED = /^(KEYS|SMEMBERS|HGETALL|SUNION)$/;
const REFUSED = /^ERR (SWAPDB is not allowed|'swapdb' runs on)/;

/**
 * They delete messages. One that a consumer has not acknowledged is pending no longer
 * where its stream has gone in one step, as with Redis.
 */
const DELETING = /^(XDEL|XTRIM|XADD \S+ MAXLEN) /;

const TYPES = ["string", "list", "hash", "set", "zset", "stream", "json"];

class Commands {
  #ids = 0;

  /**
   * @param isTagged keys with the same number are in one slot
   * @param areMovedAtOnce slots move in one step, and not key by key
   */
  constructor(
    readonly random: SeededRandom,
    readonly isTagged: boolean,
    readonly areMovedAtOnce: boolean,
  ) {}

  /** The slot of one of the keys. */
  slot(): number {
    return slotOfKey(this.#named(this.#key()));
  }

  #named(word: string): string {
    return this.isTagged ? word.replace(/^([a-z]+):(\d)$/, "{$2}$1") : word;
  }

  /** Commands that belong together: one, or a transaction. */
  next(): Words[] {
    return this.#group().map((words) => words.map((word) => this.#named(word)));
  }

  #group(): Words[] {
    const { random } = this;
    if (random.chance(0.85)) return [this.#command()];
    const inner = Array.from(
      { length: random.integer(0, 4) },
      () => this.#command(),
    );
    if (random.chance(0.1)) {
      return [["WATCH", this.#key()], this.#command(), ["UNWATCH"]];
    }
    const watched = random.chance(0.3)
      ? [["WATCH", this.#key()], ...random.chance(0.5) ? [this.#command()] : []]
      : [];
    const end = random.chance(0.9) ? "EXEC" : "DISCARD";
    return [...watched, ["MULTI"], ...inner, [end]];
  }

  #command(): Words {
    const { random } = this;
    if (random.chance(0.4)) return this.#read();
    for (;;) {
      const words = randomCommand(random);
      // A millisecond is over sooner here than there; CLAIM tells how many are.
      const text = words.join(" ");
      if (UNEQUAL.has(words[0]) || /^PEXPIRE .* 1$| CLAIM /.test(text)) {
        continue;
      }
      // A rule needs keys of one slot (tests/unit/types/time_series/multi/cluster_test.ts).
      if (words[0] === "TS.CREATERULE" && words[1] !== words[2]) continue;
      if (this.areMovedAtOnce && DELETING.test(text)) continue;
      return words.map((word) =>
        word === "*" && words[0] === "XADD"
          ? `${++this.#ids}-0`
          // Of times of expiry, none is to come while the test runs.
          : word.replace(/^\d{5,7}$/, "$&000000")
      );
    }
  }

  #key(): string {
    return `${this.random.pick(TYPES)}:${this.random.integer(0, 3)}`;
  }

  #read(): Words {
    const { random } = this;
    const name = random.pick(READS);
    const keys = Array.from(
      { length: random.integer(1, 5) },
      () => this.#key(),
    );
    switch (name) {
      case "MGET":
      case "EXISTS":
      case "TOUCH":
      case "SUNION":
        return [name, ...keys];
      case "JSON.MGET":
        return [name, ...keys, "$"];
      case "LRANGE":
      case "ZRANGE":
        return [name, keys[0], "0", "-1"];
      case "XRANGE":
        return [name, keys[0], "-", "+"];
      case "EVAL":
        return [
          name,
          "return {KEYS[1], redis.call('TYPE', KEYS[1])}",
          "1",
          keys[0],
        ];
      case "BLPOP":
        return [name, keys[0], "0.01"];
      case "KEYS":
        return [name, random.pick(["*", "s*"])];
      case "PING":
      case "DBSIZE":
      case "NOSUCH":
        return [name];
    }
    return [name, keys[0]];
  }
}

const READS = [
  ...["GET", "MGET", "EXISTS", "TOUCH", "SUNION", "JSON.MGET", "LRANGE"],
  ...["ZRANGE", "XRANGE", "EVAL", "BLPOP", "KEYS", "DBSIZE", "PING"],
  ...["SMEMBERS", "HGETALL", "TYPE", "STRLEN", "JSON.GET", "NOSUCH"],
];

async function run(
  client: SimulatedClient,
  commands: readonly Words[],
): Promise<PlainValue[]> {
  // In one piece, so that the node can read ahead.
  client.postBytes(Buffer.concat(commands.map(encodeCommand)));
  const replies: PlainValue[] = [];
  for (const _ of commands) replies.push(await client.reply());
  return replies;
}

/** A reply to a command of a group, as text. */
function shown(reply: PlainValue, group: readonly Words[]): string {
  const isUnordered = group.some(([name]) => UNORDERED.test(name));
  const text = (value: PlainValue): string => {
    if (value instanceof Error) return `error ${value.message}`;
    if (Array.isArray(value)) {
      const elements = value.map(text);
      return `[${isUnordered ? elements.sort() : elements}]`;
    }
    return JSON.stringify(
      value,
      (_, one) => typeof one === "bigint" ? `${one}` : one,
    );
  };
  return text(reply);
}

/** Whether a transaction was not run, for keys that have moved apart, or were watched. */
function isUndone(
  group: readonly Words[],
  replies: readonly PlainValue[],
): boolean {
  const reply = replies.at(-1)!;
  return group.at(-1)![0] === "EXEC" &&
    (reply === null || isRefused(reply) || `${reply}`.includes("EXECABORT"));
}

function isRefused(reply: PlainValue): boolean {
  return reply instanceof Error && REFUSED.test(reply.message);
}

/** While slots move, nobody can tell how many keys there are. */
const ABOUT_ALL = /^(KEYS|DBSIZE|FLUSHALL|FLUSHDB|SWAPDB)$/;

/** One client of the cluster, and one of the single server. */
class Pair {
  constructor(
    readonly inCluster: SimulatedClient,
    readonly alone: SimulatedClient,
  ) {}

  static async make(
    one: SimulatedServer,
    other: SimulatedServer,
  ): Promise<Pair> {
    return new Pair(await one.connect(), await other.connect());
  }

  /**
   * Runs groups of commands in one pipeline; those that the cluster refuses are left
   * out elsewhere.
   * @param isMoving slots may change hands meanwhile
   */
  async run(
    groups: readonly (readonly Words[])[],
    isMoving = false,
  ): Promise<void> {
    const replies = await run(this.inCluster, groups.flat());
    let at = 0;
    for (const group of groups) {
      const given = replies.slice(at, at += group.length);
      if (given.some(isRefused) || isMoving && isUndone(group, given)) {
        await this.#checkRefused(group, given);
        continue;
      }
      const expected = await run(this.alone, group);
      assert.deepEqual(
        group.map((words, i) => [words.join(" "), shown(given[i], group)]),
        group.map((words, i) => [words.join(" "), shown(expected[i], group)]),
      );
    }
  }

  /** A transaction is refused whole; the commands before it are not. */
  async #checkRefused(
    group: readonly Words[],
    replies: readonly PlainValue[],
  ): Promise<void> {
    const start = group.findIndex(([name]) => name === "MULTI");
    const isAborted = start >= 0 &&
      (replies.slice(start).some(isRefused) || isUndone(group, replies));
    const isRun = (_: unknown, at: number) =>
      !isRefused(replies[at]) && !(isAborted && at >= start);
    await run(this.alone, group.filter(isRun));
    if (!isAborted) return;
    await run(this.alone, [["UNWATCH"]]);
    if (group.at(-1)![0] === "EXEC") assert.ok(isUndone(group, replies));
  }
}

async function compareData(
  cluster: ForwardingCluster,
  alone: SimulatedServer,
): Promise<void> {
  const digests = async (server: SimulatedServer) => {
    const client = await server.connect();
    // A connection that opens so is told each node's own keys.
    if (server !== alone) await client.call("CLUSTER", "NODES");
    const found: string[] = [];
    for (const db of ["0", "1"]) {
      await client.call("SELECT", db);
      const keys = await client.call("KEYS", "*");
      for (const key of (keys as string[]).toSorted()) {
        found.push(
          `${db} ${key} ${await client.call("DEBUG", "DIGEST-VALUE", key)}`,
        );
      }
    }
    client.close();
    return found;
  };
  const parts: string[] = [];
  for (const server of cluster.servers) parts.push(...await digests(server));
  assert.deepEqual(parts.toSorted(), (await digests(alone)).toSorted());
}

function disturb(world: World, cluster: ForwardingCluster): void {
  const { random } = world;
  const [one, other] = random.shuffle(cluster.servers);
  world.network.setQuality(one.machine, other.machine, {
    latencyMs: random.pick([0.05, 1, 20]),
    jitterMs: random.pick([0, 1, 30]),
    pieceBytesMax: random.pick([1, 100, 65536]),
    windowBytes: random.pick([1000, 262_144]),
  });
}

/** Has slots change hands, one after another, while pipelines are under way. */
async function moveSlots(
  world: World,
  cluster: ForwardingCluster,
  commands: Commands,
): Promise<void> {
  const { random } = world;
  const pause = () => world.run(random.pick([0, 1, 10, 100]));
  for (let count = random.integer(1, 4); count > 0; count--) {
    await world.run(random.integer(0, 20));
    const slot = commands.slot();
    const target = random.integer(0, NODES - 1);
    if (commands.areMovedAtOnce) await cluster.moveAtOnce(slot, target);
    else await cluster.move(slot, target, pause);
  }
}

function pipeline(commands: Commands, isMoving: boolean): Words[][] {
  return Array.from(
    { length: commands.random.pick([1, 1, 3, 12]) },
    () => commands.next(),
  ).filter((group) =>
    !isMoving || !group.some(([name]) => ABOUT_ALL.test(name))
  );
}

/** How slots move, and how many of the rounds see that. */
const MOVES = {
  "key by key": { areMovedAtOnce: false, share: 0.2 },
  "in one step": { areMovedAtOnce: true, share: 0.7 },
};

for (const [how, { areMovedAtOnce, share }] of Object.entries(MOVES)) {
  Deno.test(`clients of a cluster that forwards get the replies of a single server, while slots move ${how}`, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, NODES);
      const alone = await world.start("alone");
      const isTagged = world.random.chance(0.5);
      const commands = new Commands(
        world.random.fork(),
        isTagged,
        areMovedAtOnce,
      );
      const { random } = commands;
      const pairs: Pair[] = [];
      for (let i = 0; i < CLIENTS; i++) {
        pairs.push(await Pair.make(cluster.servers[i % NODES], alone));
      }
      for (let round = 0; round < PIPELINES; round++) {
        if (round % 20 === 19) disturb(world, cluster);
        if (!random.chance(share)) {
          await random.pick(pairs).run(pipeline(commands, false));
          continue;
        }
        let isMoving = true;
        const moving = moveSlots(world, cluster, commands)
          .finally(() => isMoving = false);
        while (isMoving) {
          await random.pick(pairs).run(pipeline(commands, true), true);
        }
        await moving;
        await cluster.settle();
      }
      await compareData(cluster, alone);
    });
  });
}
