/**
 * The fast lane beside the handlers: two servers are sent the same generated commands,
 * and one of them never opens its lane. Replies, effects, counted changes and look-ups,
 * and in the end all data have to be the same. As many commands are called by scripts,
 * queued in transactions, sent by a restricted user, and heard of by other clients.
 */

import assert from "node:assert/strict";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { commandOf, KEYS, LONG, prepared, word } from "./_kernel_commands.ts";

/** Commands sent together. */
const PIPELINE = 25;

/** A server, its client, and what has come of commands. */
class Side {
  /** Commands that handlers have run, by name. */
  readonly #handled = new Map<string, number>();

  private constructor(
    readonly server: TestServer,
    readonly client: TestClient,
    readonly listener: TestClient,
  ) {
    const { invoker } = server.server.executor;
    const invoke = invoker.invoke.bind(invoker);
    invoker.invoke = (call, entry, ...rest) => {
      const { fullName } = entry;
      this.#handled.set(fullName, (this.#handled.get(fullName) ?? 0) + 1);
      invoke(call, entry, ...rest);
    };
  }

  /** Names of the commands that have been run by kernels. */
  get ranInLane(): string[] {
    const { commandStats, core, lane } = this.server.server;
    return [...core.kernels].filter(([name, kernel]) => {
      const { calls } = commandStats.figures[lane.idOf(kernel)];
      return calls > (this.#handled.get(name) ?? 0);
    }).map(([name]) => name);
  }

  static async start(
    hasLane: boolean,
    settings: Readonly<Record<string, string>>,
  ): Promise<Side> {
    const server = await TestServer.start({
      "stream-node-max-entries": "3",
      "enable-debug-command": "yes",
      "fast-lane": hasLane ? "yes" : "no",
      ...settings,
    });
    return new Side(server, server.connect(), server.connect());
  }

  /** @param listening commands that the other client sends first */
  async run(
    commands: readonly string[],
    listening: readonly string[] = [],
  ): Promise<unknown> {
    const { x } = this.server.server.core;
    if (listening.length > 0) await this.listener.send(...listening);
    const replies = await this.client.send(...commands);
    const heard = this.listener.stream.written;
    this.listener.stream.written = "";
    const effects = this.server.takeBatches().flatMap((batch) =>
      batch.isTransaction ? [batch.effects] : batch.effects
    );
    const { commandStats } = this.server.server;
    this.server.server.settle();
    const calls = commandStats.figures.map(({ calls, failedCalls }) =>
      `${calls} ${failedCalls}`
    );
    return {
      ...{ replies: replies.split("\r\n"), effects, calls, heard },
      ...{
        dirty: x.dirtyCount(),
        hits: x.hitsCount(),
        misses: x.missesCount(),
      },
    };
  }
}

/**
 * @param wrap makes what is sent of a command
 * @param listen makes the commands that another client sends before each pipeline
 */
async function compare(
  wrap: (command: string) => string | string[],
  settings: Readonly<Record<string, string>> = {},
  listen: (random: SeededRandom) => string[] = () => [],
): Promise<string[]> {
  const random = new SeededRandom(testSeed());
  const open = await Side.start(true, settings);
  const closed = await Side.start(false, settings);
  for (
    let done = 0;
    done < scaledUp(4_000, "AIKV_PROPERTY_OPERATIONS");
    done += PIPELINE
  ) {
    const commands = Array.from(
      { length: PIPELINE },
      () => commandOf(random),
    ).flatMap(prepared).flatMap(wrap);
    const listening = listen(random);
    const told = [`seed ${random.seed}:`, ...listening, ...commands].join("\n");
    assert.deepEqual(
      await open.run(commands, listening),
      await closed.run(commands, listening),
      told,
    );
    const ms = random.integer(0, 4);
    await open.server.elapse(ms);
    await closed.server.elapse(ms);
  }
  assert.deepEqual(closed.ranInLane, []);
  const digest = ["DEBUG DIGEST"];
  assert.deepEqual(await open.run(digest), await closed.run(digest));
  return [...open.server.server.core.kernels.keys()].filter((name) =>
    !open.ranInLane.includes(name)
  );
}

/** Compares, and has every kernel run, except those of transactions. */
async function compareAll(...args: Parameters<typeof compare>): Promise<void> {
  assert.deepEqual(await compare(...args), ["multi", "exec"]);
}

/** The same where a message has to wait for the end of a script or transaction. */
async function compareNested(wrap): Promise<void> {
  assert.deepEqual(await compare(wrap), ["publish", "multi", "exec"]);
}

Deno.test("kernels do as their handlers do", () =>
  compareAll((command) => command));

// An access marked twice draws twice from the random numbers that SPOP goes by.
Deno.test("kernels mark accesses as their handlers do", () =>
  compareAll((command) => command, { "maxmemory-policy": "allkeys-lfu" }));

// So many watched keys keep a transaction out of the lane.
Deno.test("kernels do as their handlers do in queued transactions", () =>
  compareNested((
    command,
  ) => ["WATCH s1 w1 w2 w3 w4", "MULTI", command, "INCR n", "EXEC"]));

Deno.test("transactions in the lane abort as queued ones do", async () => {
  const wrap = (
    command: string,
  ) => ["WATCH s1 l1 h1 z1", command, "MULTI", "INCR n", "EXEC"];
  assert.deepEqual(await compare(wrap), []);
});

Deno.test("transactions in the lane do as queued ones do", async () => {
  const wrap = (command: string) => ["MULTI", command, "INCR n", "EXEC"];
  assert.deepEqual(await compare(wrap), []);
});

Deno.test("kernels do as their handlers do in scripts", () =>
  compareNested((command) => {
    const count = command.split(" ").length;
    return `EVAL return{${count},redis.pcall(unpack(ARGV))} 0 ${command}`;
  }));

Deno.test("no keyspace event is missed for a kernel", () =>
  compareAll((command) => command, {}, (random) => [
    "HELLO 3",
    "PSUBSCRIBE *",
    `CONFIG SET notify-keyspace-events K${
      random.pick([..."gggg$lshztaxnocm"])
    }`,
  ]));

Deno.test("a message to its own sender follows the reply, as with the handler", async () => {
  const commands = [
    ...["HELLO 3", "PUBLISH a 1", "SUBSCRIBE a", "PUBLISH a 2"],
    ...["MULTI", "PUBLISH a 3", "INCR n", "EXEC", "UNSUBSCRIBE", "PUBLISH a 4"],
  ];
  const [open, closed] = await Promise.all(
    [true, false].map((hasLane) => Side.start(hasLane, {})),
  );
  assert.deepEqual(
    await open.run(commands, ["SUBSCRIBE a"]),
    await closed.run(commands, ["SUBSCRIBE a"]),
  );
  assert(open.ranInLane.includes("publish"));
});

Deno.test("a message needs the right to its channel, whatever the user's other rights", async () => {
  const commands = [
    "PUBLISH a 1",
    "PUBLISH b 2",
    "MULTI",
    "PUBLISH b 3",
    "EXEC",
  ];
  for (const rules of ["~* +@all", "~k* +@all", "~* +@all -get"]) {
    const side = await Side.start(true, {});
    await side.run([`ACL SETUSER default reset on nopass &a ${rules}`]);
    const { replies, effects } = await side.run(commands);
    assert.deepEqual(
      replies.map((reply) => reply.split(" ")[0]),
      [":0", "-NOPERM", "+OK", "-NOPERM", "-EXECABORT", ""],
    );
    assert.deepEqual(effects, ["0 PUBLISH a 1"]);
  }
});

Deno.test("no invalidation is missed for a kernel", () =>
  compareAll((command) => command, {}, (random) => [
    "HELLO 3",
    "CLIENT TRACKING OFF",
    ...random.chance(0.5)
      ? [`CLIENT TRACKING ON BCAST PREFIX ${random.pick([..."slehzx"])}`]
      : [
        "CLIENT TRACKING ON",
        `EXISTS ${Object.values(KEYS).flat().join(" ")}`,
      ],
  ]));

Deno.test("kernels are refused what their handlers are", async () => {
  const rules = [
    "~*",
    "~s*",
    "%R~*",
    "%W~*",
    "~?1",
    "-@write",
    "-@read",
    "db=0",
  ];
  const selector = (random: SeededRandom) =>
    `+@all ${random.pick(rules.slice(1))} ${random.pick(rules)}`;
  const unused = await compare((command) => command, {}, (random) => [
    "AUTH admin x",
    "ACL SETUSER admin on nopass ~* +@all",
    "AUTH admin x",
    `ACL SETUSER default resetkeys alldbs clearselectors ${selector(random)} (${
      selector(random)
    }) +debug`,
  ]);
  assert(unused.length < 20, unused.join());
});

// These kernels read a value's stored form, and not the value that the handler gets.
Deno.test("kernels do as their handlers do on compressed keys", async () => {
  const settings = { "first-tier-size": "1", "maxmemory-compression": "yes" };
  const sides = await Promise.all(
    [true, false].map((hasLane) => Side.start(hasLane, settings)),
  );
  const random = new SeededRandom(testSeed());
  const KEY_COUNT = 2000;
  const text = (n: number) => `text-${n}-`.repeat(4);
  const writes = Array.from({ length: KEY_COUNT }, (_, n) => [
    `SET s${n} ${text(n).repeat(4)}`,
    // Every other hash is a table.
    `HSET h${n} a ${text(n)} 7 -12 b ${n % 2 === 0 ? LONG : text(n)}`,
    `JSON.SET j${n} $ {"n":${n},"s":"${text(n).repeat(4)}"}`,
  ]).flat();
  for (const side of sides) {
    await side.run(writes);
    await side.server.elapse(5000);
  }
  const readers = [
    (n: number) => `GET s${n}`,
    (n: number) => `HGET h${n} ${word(random)}`,
    (n: number) => `HGETALL h${n | 1}`,
    (n: number) => `JSON.GET j${n} ${random.pick(["$", "."])}`,
  ];
  for (const reader of readers) {
    const reads = Array.from(
      { length: 200 },
      () => reader(random.integer(0, KEY_COUNT)),
    );
    const [open, closed] = await Promise.all(sides.map(async (side) => {
      const { x } = side.server.server.core;
      const before = x.tierPromotions();
      return {
        seen: await side.run(reads),
        promotions: x.tierPromotions() - before,
      };
    }));
    assert.deepEqual(open.seen, closed.seen);
    assert(
      2 * open.promotions < closed.promotions,
      `${reads[0]} is read in place`,
    );
  }
});
