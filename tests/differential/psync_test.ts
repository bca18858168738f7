/**
 * Replication between AiKv and `redis-server`: chains of three in which both have
 * every part, while links break, servers end and replicas are promoted. The same
 * happens to a chain of `redis-server` alone, which says who needs a full sync.
 *
 * `AIKV_DIFF_ROUNDS` sets how many histories there are (2), `AIKV_TEST_SEED`
 * repeats a run.
 */

import { strict as assert } from "node:assert";
import {
  aikvBinary,
  type Argument,
  interoperabilityTest,
  isErrorValue,
  redisBinary,
  type RespClient,
  scaled,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
  toPlain,
} from "../_support/mod.ts";
import { Victim } from "../crash/_victim.ts";
import { randomCommand } from "../property/_script_commands.ts";

const ROUNDS = scaled(2, "AIKV_DIFF_ROUNDS");
const EVENTS = 10;
const AGREEMENT_MS_MAX = 60_000;
const POLL_MS = 50;

const OPTIONS = [
  ...["--enable-debug-command", "yes", "--save", "3600 1"],
  // Both have Redis's default. With a log, AiKv needs fewer full syncs after a kill.
  ...["--appendonly", "no"],
  ...["--repl-diskless-sync-delay", "0"],
  // Nothing may be in a stream but what the test writes.
  ...["--repl-ping-replica-period", "3600", "--repl-timeout", "36000"],
];

/** Something that happens to a chain; servers are named by their place in it. */
type Event =
  /** Connections of replicas are closed. */
  | { readonly kind: "break"; readonly at: number }
  /**
   * A replica takes over; the others follow in this order. Meanwhile the old
   * master writes something.
   */
  | {
    readonly kind: "promote";
    readonly order: readonly number[];
    readonly lost: readonly Argument[][];
  }
  /** A server ends, orderly or not, and starts again. */
  | {
    readonly kind: "restart";
    readonly at: number;
    readonly isOrderly: boolean;
    /** Written while a replica is away. */
    readonly missed: readonly Argument[][];
  };

interface Step {
  readonly writes: readonly Argument[][];
  readonly event: Event;
}

/**
 * They change where the next ones go, leave nothing, or let a key end at a moment
 * that decides how much a link has seen when it breaks. Scores of places add up to
 * numbers that need 17 digits; digests of Redis 7.0 and later differ by those.
 * The first array or vector set costs a Redis replica of AiKv a full sync, as the manual says.
 */
const LEFT_OUT = /^(SELECT|FLUSH|GEOADD|PEXPIRE \S+ 1$|AR|VADD)/;

/** Commands that a server accepts, one after another: it knows them and their options. */
async function acceptedWrites(
  server: RespClient,
  random: SeededRandom,
  count: number,
): Promise<Argument[][]> {
  const commands: Argument[][] = [];
  while (commands.length < count) {
    const command = randomCommand(random);
    if (LEFT_OUT.test(command.join(" "))) continue;
    const { value } = await server.send(...command);
    if (!isErrorValue(value)) commands.push(command);
  }
  return commands;
}

function randomEvent(
  random: SeededRandom,
  writes: readonly Argument[][],
): Event {
  const missed = random.chance(0.5) ? writes : [];
  return random.pickWeighted<() => Event>([
    [1, () => ({ kind: "break", at: random.integer(0, 1) })],
    [2, () => {
      const rest = random.shuffle([0, 1, 2]);
      // A master stays one otherwise.
      const order = rest[0] === 0 ? rest.reverse() : rest;
      return { kind: "promote", order, lost: missed };
    }],
    [2, () => ({
      kind: "restart",
      at: random.integer(0, 2),
      isOrderly: random.chance(0.7),
      missed,
    })],
  ])();
}

/** Servers each of which follows the one before it, but for moments of a promotion. */
class Chain {
  #servers: Victim[];
  readonly #masters = new Map<Victim, Victim>();

  private constructor(servers: Victim[]) {
    this.#servers = servers;
  }

  static async start(binaries: readonly string[]): Promise<Chain> {
    const servers: Victim[] = [];
    const chain = new Chain(servers);
    for (const binary of binaries) {
      const directory = await Deno.makeTempDir({ prefix: "aikv-psync-" });
      const server = new Victim(directory, OPTIONS, undefined, binary);
      const master = servers.at(-1);
      if (master !== undefined) chain.#masters.set(server, master);
      servers.push(server);
      await server.start(...chain.#roleOf(server));
    }
    return chain;
  }

  async end(): Promise<void> {
    for (const server of this.#servers) {
      await server.kill();
      await Deno.remove(server.directory, { recursive: true });
    }
  }

  #roleOf(server: Victim): string[] {
    const master = this.#masters.get(server);
    return master === undefined
      ? []
      : ["--replicaof", `127.0.0.1 ${master.port}`];
  }

  async #follow(server: Victim, master: Victim | undefined): Promise<void> {
    if (master === undefined) {
      this.#masters.delete(server);
      await call(server, "REPLICAOF", "NO", "ONE");
    } else {
      this.#masters.set(server, master);
      await call(server, "REPLICAOF", "127.0.0.1", master.port);
    }
    await this.settle();
  }

  /**
   * Every disk has what there is now. From anything older than the last promotion
   * but one a Redis does not let a replica go on; AiKv does (decision 0034).
   */
  async save(): Promise<void> {
    for (const server of this.#servers) {
      // Another snapshot may be under way.
      while (await call(server, "SAVE") !== "OK") await sleep(POLL_MS);
    }
  }

  async write(at: number, commands: readonly Argument[][]): Promise<void> {
    using client = await this.#servers[at].connect();
    if (commands.length > 0) await client.pipeline(commands);
  }

  async run(event: Event): Promise<void> {
    const servers = this.#servers;
    if (event.kind === "break") {
      using client = await servers[event.at].connect();
      await client.send("CLIENT", "KILL", "TYPE", "replica");
      return;
    }
    if (event.kind === "promote") {
      const order = event.order.map((at) => servers[at]);
      await this.#follow(order[0], undefined);
      await this.write(0, event.lost);
      await this.settle();
      for (const [index, server] of order.entries()) {
        if (index > 0) await this.#follow(server, order[index - 1]);
      }
      this.#servers = order;
      return;
    }
    const server = servers[event.at];
    if (event.isOrderly) await server.stop();
    else await server.kill();
    if (event.at > 0) await this.write(0, event.missed);
    await server.start(...this.#roleOf(server));
  }

  /** A killed master may lose most keys. Redis follows it unasked, and AiKv by order. */
  async #acceptLoss(server: Victim): Promise<void> {
    const info = await call(server, "INFO", "replication");
    if (!/aikv_sync_refused:master_(lost_writes|lacks_keys)/.test(info)) return;
    await call(
      server,
      "REPLICAOF",
      "127.0.0.1",
      this.#masters.get(server)!.port,
    );
  }

  /** Waits until all have what their masters have; returns how many full syncs each has made. */
  async settle(): Promise<number[]> {
    const endMs = performance.now() + AGREEMENT_MS_MAX;
    const places = new Map<Victim, string>();
    while (performance.now() < endMs) {
      for (const server of this.#servers) {
        await this.#acceptLoss(server);
        places.set(server, await placeOf(server));
      }
      const isSettled = this.#servers.every((server) =>
        places.get(server) === places.get(this.#masters.get(server) ?? server)
      );
      if (isSettled) return this.#servers.map(fullSyncsOf);
      await sleep(POLL_MS);
    }
    const logs = this.#servers.map(({ log }) => log);
    throw new Error(
      `they differ:\n${[...places.values(), ...logs].join("\n\n")}`,
    );
  }
}

function fullSyncsOf({ directory }: Victim): number {
  const log = Deno.readTextFileSync(`${directory}/log`);
  return log.split("sync: receiving").length - 1;
}

async function call(server: Victim, ...command: Argument[]): Promise<string> {
  using client = await server.connect();
  return String(toPlain((await client.send(...command)).value));
}

/** History, offset and data; a link that is down is no place. */
async function placeOf(server: Victim): Promise<string> {
  const info = await call(server, "INFO", "replication");
  const field = (name: string) =>
    new RegExp(`^${name}:(.*)\r$`, "m").exec(info)?.[1];
  const link = field("master_link_status") ?? "up";
  return [
    link === "up" ? "up" : `${server.port} is down`,
    field("master_replid"),
    field("master_repl_offset"),
    await call(server, "DEBUG", "DIGEST"),
  ].join(" ");
}

function describe(event: Event | undefined): string {
  return JSON.stringify(
    event,
    (name, value) =>
      name === "lost" || name === "missed" ? value.length : value,
  );
}

async function historyOf(
  binaries: readonly string[],
  steps: readonly Step[],
): Promise<number[][]> {
  const chain = await Chain.start(binaries);
  try {
    const counts = [await chain.settle()];
    for (const { writes, event } of steps) {
      await chain.save();
      await chain.write(0, writes);
      await chain.settle();
      await chain.run(event);
      counts.push(await chain.settle());
    }
    return counts;
  } finally {
    await chain.end();
  }
}

interoperabilityTest(
  "in a chain with redis-server, who needs a full sync is who would among redis-servers",
  async () => {
    const seed = testSeed();
    const random = new SeededRandom(seed);
    await using reference = await startServer({ binary: redisBinary() });
    using client = await reference.connect();
    for (let round = 0; round < ROUNDS; round++) {
      await client.call("FLUSHALL");
      const steps: Step[] = [];
      while (steps.length < EVENTS) {
        const writes = await acceptedWrites(client, random, 30);
        const others = await acceptedWrites(client, random, 10);
        steps.push({ writes, event: randomEvent(random, others) });
      }
      const [redis, aikv] = [redisBinary(), aikvBinary()];
      const mixed = random.shuffle([redis, aikv, random.pick([redis, aikv])]);
      const [expected, got] = await Promise.all([
        historyOf([redis, redis, redis], steps),
        historyOf(mixed, steps),
      ]);
      const shown = (counts: number[][]) =>
        counts.map((each, index) =>
          `${each} after ${describe(steps[index - 1]?.event)}`
        );
      assert.deepEqual(shown(got), shown(expected), `seed ${seed}, ${mixed}`);
    }
  },
);
