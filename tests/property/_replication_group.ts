/**
 * Servers of one replication group in a simulated world: clients that write at
 * random, and the question whether all copies are the same.
 */

import { strict as assert } from "node:assert";
import {
  type Argument,
  ConnectionClosedError,
  ReplyError,
  type SeededRandom,
} from "../_support/mod.ts";
import type {
  SimulatedClient,
  SimulatedServer,
  World,
} from "../_support/simulation/mod.ts";
import { randomCommand } from "./_script_commands.ts";
import { Replication } from "../../src/replication/node/replication.ts";

/** Time for all links to be made again, with what a broken connection costs. */
const AGREEMENT_MS_MAX = 1_200_000;
const CLIENTS_PER_SERVER = 3;
const PROBLEM = /Cannot apply the replication stream|== CRITICAL ==/;
const SYNC_STEP =
  /DB loaded from (?:disk|append only)|sync: (?:receiving|Resuming)/;
const LIBRARIES = ["one", "two"];

/** Databases that the commands use. */
const DATABASES = [0, 1];

/** Commands that a client sends one after another. */
export function randomWrites(random: SeededRandom): Argument[][] {
  const command = () => {
    for (;;) {
      const words = randomCommand(random);
      // Where all data have gone, copies that differed are the same again.
      if (!/^FLUSH/.test(words[0]) || random.chance(0.1)) return words;
    }
  };
  const some = () => Array.from({ length: random.integer(1, 5) }, command);
  const library = random.pick(LIBRARIES);
  return random.pickWeighted<() => Argument[][]>([
    [20, some],
    [
      4,
      () => [["MULTI"], ...some(), [random.chance(0.9) ? "EXEC" : "DISCARD"]],
    ],
    // Replicas refuse all others; these must not change anything there.
    [3, () => [[random.pick(READS), command()[1] ?? "key"]]],
    [4, () => [["EVAL", SCRIPT, 0, ...command()]]],
    [2, () => [["FCALL", `${library}_run`, 0, ...command()]]],
    [1, () => [["FUNCTION", "LOAD", "REPLACE", libraryText(library, random)]]],
    [0.3, () => [["FUNCTION", "DELETE", library]]],
    [3, () => [["PEXPIRE", command()[1] ?? "key", random.integer(1, 5_000)]]],
    [2, () => [[
      ...random.pick([["BLPOP"], ["BRPOP"], ["BZPOPMIN"]]),
      ...[`list:${random.integer(0, 3)}`, random.integer(1, 20) / 100],
    ]]],
    // More than a small backlog has room for.
    [0.2, () => [["SET", "string:0", "v".repeat(random.integer(1, 60_000))]]],
    [1, () => [[
      ...["BLMOVE", `list:${random.integer(0, 3)}`, "list:0", "LEFT", "RIGHT"],
      random.integer(1, 20) / 100,
    ]]],
  ])();
}

const READS = ["EXISTS", "TYPE", "DUMP", "GET", "HGETALL", "SMEMBERS", "TOUCH"];

const SCRIPT = `
  redis.call('INCR', 'scripts')
  local reply = redis.pcall(unpack(ARGV))
  if type(reply) == 'table' and reply.err then return reply end
  return redis.call('RPUSH', 'list:0', ARGV[1])
`;

function libraryText(name: string, random: SeededRandom): string {
  return `#!lua name=${name}
    redis.register_function('${name}_run', function(_, args)
      redis.call('INCRBY', 'functions', ${random.integer(1, 9)})
      return redis.pcall(unpack(args))
    end)`;
}

export class ReplicationGroup {
  readonly world: World;
  readonly random: SeededRandom;
  readonly #clients = new Map<SimulatedServer, SimulatedClient[]>();
  #hasRecovered = false;

  constructor(world: World) {
    this.world = world;
    this.random = world.random.fork();
  }

  get servers(): readonly SimulatedServer[] {
    return this.world.servers;
  }

  /** Has the server's clients send something, as far as it can be reached. */
  async write(server: SimulatedServer, count: number): Promise<void> {
    const { random } = this;
    const clients = this.#clients.get(server) ?? [];
    this.#clients.set(server, clients);
    for (let sent = 0; sent < count; sent++) {
      const index = random.integer(0, CLIENTS_PER_SERVER - 1);
      if (clients[index] === undefined || clients[index].isClosed) {
        if (!server.isAlive) return;
        try {
          clients[index] = await server.connect();
        } catch {
          return;
        }
      }
      for (const words of randomWrites(random)) clients[index].post(...words);
      if (random.chance(0.2)) await this.world.run(random.integer(1, 50));
    }
  }

  /** A command of the operator, who tries once, and may be refused. */
  async order(
    server: SimulatedServer,
    ...command: Argument[]
  ): Promise<void> {
    if (!server.isAlive) return;
    try {
      await server.call(...command);
    } catch (error) {
      const isExpected = error instanceof ReplyError ||
        error instanceof ConnectionClosedError || !server.isAlive;
      if (!isExpected) throw error;
    }
  }

  /** Makes it the replica of another, or a master. */
  async follow(
    server: SimulatedServer,
    master: SimulatedServer | undefined,
  ): Promise<void> {
    const role = master === undefined
      ? ["NO", "ONE"]
      : [master.host, master.port];
    await this.order(server, "REPLICAOF", ...role);
    // As a Sentinel does, so that it has the same part after a restart.
    if (this.random.chance(0.8)) await this.order(server, "CONFIG", "REWRITE");
  }

  /** Something that a network may do, or the clocks of machines. */
  troubleNetwork(): void {
    const { random, world: { network } } = this;
    const [one, other] = random.shuffle(this.servers);
    random.pickWeighted([
      [6, () => this.#breakSomeLink()],
      [1, () => network.separate(one.machine, other.machine)],
      [1, () => network.block(one.machine, other.machine)],
      [2, () => network.heal()],
      [1, () => one.setClockRate(random.integer(5, 20) / 10)],
      [1, () => void (one.aheadMs += random.integer(-5_000, 5_000))],
      [2, () =>
        network.setQuality(one.machine, other.machine, {
          latencyMs: random.integer(0, 300),
          jitterMs: random.integer(0, 300),
          pieceBytesMax: random.integer(1, 5_000),
        })],
    ])();
  }

  /** Breaks the connections between two servers that have some. */
  #breakSomeLink(): void {
    const { random, servers, world: { network } } = this;
    const pairs = servers.flatMap((one, index) =>
      servers.slice(index + 1).map((other) =>
        [one.machine, other.machine] as const
      )
    ).filter(([one, other]) => network.connections(one, other).length > 0);
    if (pairs.length > 0) network.breakConnections(...random.pick(pairs));
  }

  /** The server's process is killed and started again, at once or when all recover. */
  async restart(server: SimulatedServer): Promise<void> {
    server.kill();
    await this.world.run(this.random.integer(0, 3_000));
    if (this.random.chance(0.7)) await server.start();
  }

  /** The server does nothing for a while. */
  async pause(server: SimulatedServer): Promise<void> {
    if (!server.isAlive) return;
    server.stop();
    await this.world.run(this.random.integer(0, 3_000));
    server.goOn();
  }

  /** Whatever is broken works again. */
  async recover(): Promise<void> {
    this.#hasRecovered = true;
    this.world.network.heal();
    for (const server of this.servers) {
      server.files.hook = () => {};
      if (!server.isAlive) await server.start();
      await this.order(server, "FAILOVER", "ABORT");
    }
  }

  /** Makes a chain or a tree of all servers; the first one is the master of all. */
  async arrange(): Promise<SimulatedServer[]> {
    const order = this.random.shuffle(this.servers);
    for (const [index, server] of order.entries()) {
      const master = order[this.random.integer(0, index - 1)];
      await this.follow(server, index === 0 ? undefined : master);
    }
    return order;
  }

  /** A replica takes over, as a Sentinel has it, while the old master is still written to. */
  async failOver(): Promise<void> {
    const { random, servers } = this;
    const replicas = servers.filter(({ server }) =>
      server?.get(Replication).master?.state === "connected"
    );
    if (replicas.length === 0) return;
    const promoted = random.pick(replicas);
    await this.follow(promoted, undefined);
    for (const server of random.shuffle(servers)) {
      if (server === promoted) continue;
      await this.write(promoted, random.integer(0, 10));
      await this.write(random.pick(servers), random.integer(0, 5));
      await this.follow(server, promoted);
    }
  }

  /** How far the data of a server are in their history. */
  offsetOf({ server }: SimulatedServer): number {
    return server!.get(Replication).stream.offset;
  }

  /** Lines that the servers' logs have of something. */
  count(text: string): number {
    let count = 0;
    for (const { log } of this.servers) {
      for (const line of log) if (line.includes(text)) count++;
    }
    return count;
  }

  get fullSyncs(): number {
    return this.count("sync: receiving");
  }

  get partialSyncs(): number {
    return this.count("Resuming from the master's backlog");
  }

  /** Times that a server went on with a master from where its disk had ended. */
  get resumedFromDisk(): number {
    let count = 0;
    for (const { log } of this.servers) {
      const steps = log.flatMap((line) => SYNC_STEP.exec(line) ?? []);
      steps.forEach((step, index) => {
        if (/^DB/.test(step) && /Resuming/.test(steps[index + 1])) count++;
      });
    }
    return count;
  }

  /**
   * Waits until all servers have what the master has, by their offsets, and
   * compares the data then.
   */
  async assertAgreement(master: SimulatedServer): Promise<void> {
    for (const { log } of this.servers) {
      // Whoever goes on in the wrong place mostly meets what is no command.
      const problem = log.find((line) => PROBLEM.test(line));
      if (problem !== undefined) assert.fail(problem);
    }
    // Nothing else may change the data while they are compared.
    await master.call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
    const places = () =>
      this.servers.map((one) => {
        const { id, offset } = one.server!.get(Replication).stream;
        const state = one === master
          ? "connected"
          : one.server!.get(Replication).master?.state;
        return `${id} ${offset} ${state}`;
      });
    await this.world.until(
      "all replicas have everything",
      async () => {
        if (this.#hasRecovered) await this.#acceptLosses();
        return new Set(places()).size === 1 &&
          places()[0].endsWith("connected");
      },
      AGREEMENT_MS_MAX,
    ).catch((error) => {
      throw new Error(`${error.message}\n${places().join("\n")}`);
    });
    const expected = await master.digest();
    for (const server of this.servers) {
      if (await server.digest() === expected) continue;
      const differences = await differencesOf(master, server);
      assert.fail(`${server.name} differs:\n${differences.join("\n")}`);
    }
    await this.#compareExpiries(master);
    await this.#compareFunctions(master);
    await master.call("DEBUG", "SET-ACTIVE-EXPIRE", 1);
  }

  /** A master that ends abruptly may lose most keys, and is then followed only by order. */
  async #acceptLosses(): Promise<void> {
    for (const replica of this.servers) {
      const { master } = replica.server!.get(Replication);
      if (master?.refusal === undefined) continue;
      await this.order(replica, "REPLICAOF", master.host, master.port);
    }
  }

  /** Digests only tell whether keys expire, and not which are blessed. */
  async #compareExpiries(master: SimulatedServer): Promise<void> {
    const expected = await keysOf(master);
    const got = await keysOf(this.random.pick(this.servers));
    for (const [name, { expiry, isBlessed }] of expected) {
      assert.equal(got.get(name)?.isBlessed ?? isBlessed, isBlessed, name);
      // Clocks differ: what is past its time for one is not shown by it.
      const other = got.get(name)?.expiry ?? expiry;
      assert.ok(expiry < 0 || other < 0 || expiry === other, name);
    }
  }

  async #compareFunctions(master: SimulatedServer): Promise<void> {
    const listOf = async (server: SimulatedServer) =>
      (await server.call("FUNCTION", "LIST", "WITHCODE") as unknown[])
        .map((library) => JSON.stringify(library)).sort();
    const expected = await listOf(master);
    for (const server of this.servers) {
      assert.deepEqual(await listOf(server), expected, server.name);
    }
  }
}

/** Keys that two servers have differently. */
async function differencesOf(
  one: SimulatedServer,
  other: SimulatedServer,
): Promise<string[]> {
  const [expected, got] = [await keysOf(one), await keysOf(other)];
  const names = new Set([...expected.keys(), ...got.keys()]);
  return [...names].filter((name) =>
    expected.get(name)?.digest !== got.get(name)?.digest
  );
}

interface KeyFacts {
  readonly digest: string;
  /** Unix time in milliseconds; negative without any. */
  readonly expiry: number;
  readonly isBlessed: boolean;
}

async function keysOf(server: SimulatedServer): Promise<Map<string, KeyFacts>> {
  const client = await server.connect();
  const found = new Map<string, KeyFacts>();
  for (const db of DATABASES) {
    await client.call("SELECT", db);
    const reply = await client.call("BLESS", "SCAN", 0, "NO-EVICT");
    const [, blessed] = reply as [string, string[]];
    for (const key of await client.call("KEYS", "*") as string[]) {
      const digests = await client.call("DEBUG", "DIGEST-VALUE", key);
      const expiry = Number(await client.call("PEXPIRETIME", key));
      const digest = String(digests);
      const isBlessed = blessed.includes(key);
      found.set(`db ${db} ${key}`, { digest, expiry, isBlessed });
    }
  }
  client.close();
  return found;
}
