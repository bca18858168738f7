/** Redis Sentinel, unmodified, over AiKv servers, and a client that follows it. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import {
  type Argument,
  isErrorValue,
  type PlainValue,
  redisTest,
  sleep,
  startServer,
  type TestServer,
  toPlain,
} from "../_support/mod.ts";

const SENTINEL = "redis-sentinel";
const NAME = "mymaster";
const WAIT_MS = 120_000;
const POLL_MS = 100;
/** Replies wait for a replica, so a crash of the master loses nothing that it confirmed. */
const SERVER_CONFIG = `
appendonly yes
min-replicas-to-acknowledge 1
repl-diskless-sync-delay 0
`;

async function until(
  what: string,
  condition: () => Promise<boolean>,
): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS;
  while (!await condition()) {
    assert(performance.now() < deadlineMs, `waited in vain until ${what}`);
    await sleep(POLL_MS);
  }
}

/** One command over a connection of its own; undefined if it is not answered. */
async function ask(
  server: TestServer,
  ...command: Argument[]
): Promise<PlainValue | undefined> {
  try {
    using client = await server.connect({ timeoutMs: 10_000 });
    const { value } = await client.send(...command);
    return isErrorValue(value) ? undefined : toPlain(value);
  } catch {
    return undefined;
  }
}

/** Whether INFO says so in one of its lines. */
async function reports(server: TestServer, line: string): Promise<boolean> {
  const text = await ask(server, "INFO", "replication");
  return String(text).split("\r\n").includes(line);
}

/** Servers under sentinels that agree on one master. */
class Deployment implements AsyncDisposable {
  readonly #stack = new AsyncDisposableStack();
  readonly servers: TestServer[] = [];
  readonly sentinels: TestServer[] = [];

  /** Three of each. */
  static async start(): Promise<Deployment> {
    const set = new Deployment();
    await set.addServer([]);
    const { port } = set.servers[0];
    const follow = ["--replicaof", `127.0.0.1 ${port}`];
    await Promise.all([set.addServer(follow), set.addServer(follow)]);
    // Sentinel looks for replicas when it starts, and then every ten seconds.
    await until(
      "the replicas have come",
      async () => await reports(set.servers[0], "connected_slaves:2"),
    );
    const config = [
      `sentinel monitor ${NAME} 127.0.0.1 ${port} 2`,
      `sentinel down-after-milliseconds ${NAME} 3000`,
      `sentinel failover-timeout ${NAME} 8000`,
      "",
    ].join("\n");
    for (let i = 0; i < 3; i++) {
      const sentinel = await startServer({ binary: SENTINEL, config });
      set.sentinels.push(set.#stack.use(sentinel));
      // Its waits are multiples of these periods.
      const periods = ["INFO-PERIOD", 1000, "PUBLISH-PERIOD", 500];
      using client = await sentinel.connect();
      await client.call("SENTINEL", "DEBUG", ...periods);
    }
    await until("all know each other", async () => {
      const known = await Promise.all(
        set.sentinels.map((one) => ask(one, "SENTINEL", "CKQUORUM", NAME)),
      );
      const replicas = await Promise.all(
        set.sentinels.map((one) => ask(one, "SENTINEL", "REPLICAS", NAME)),
      );
      return known.every((text) => String(text).startsWith("OK 3 ")) &&
        replicas.every((list) => Array.isArray(list) && list.length === 2);
    });
    return set;
  }

  async addServer(options: string[], port?: number): Promise<TestServer> {
    const server = await startServer({ config: SERVER_CONFIG, options, port });
    this.servers.push(this.#stack.use(server));
    return server;
  }

  /** The server that the sentinels send clients to. */
  async master(): Promise<TestServer | undefined> {
    const reply = await ask(
      this.sentinels[0],
      ...["SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME],
    );
    const port = Array.isArray(reply) ? Number(reply[1]) : 0;
    return this.servers.findLast((server) => server.port === port);
  }

  /** A client that asks the sentinels where the master is. */
  connect(): Redis & Disposable {
    const redis = new Redis({
      sentinels: this.sentinels.map(({ port }) => ({
        host: "127.0.0.1",
        port,
      })),
      name: NAME,
      maxRetriesPerRequest: null,
    });
    // It connects again by itself.
    redis.on("error", () => {});
    return Object.assign(redis, {
      [Symbol.dispose]: () => redis.disconnect(),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
  }
}

redisTest(
  "a client goes on when Sentinel has replaced a master that was killed",
  async (context) => {
    await using set = await Deployment.start();
    using redis = set.connect();
    let written = 0;
    const write = async (count: number) => {
      for (let i = 0; i < count; i++) {
        await redis.set(`key:${written}`, written);
        written++;
      }
    };
    await write(100);
    const killed = (await set.master())!;
    let promoted = killed;

    await context.step("writes that were confirmed are there", async () => {
      const going = write(100);
      killed.signal("SIGKILL");
      await going;
      promoted = (await set.master())!;
      assert.notEqual(promoted.port, killed.port);
      const keys = Array.from({ length: written }, (_, i) => `key:${i}`);
      const values = await redis.mget(keys);
      assert.deepEqual(values, keys.map((key) => key.slice(4)));
    });

    await context.step("the old master comes back as a replica", async () => {
      const config = ["--dir", killed.directory];
      const again = await set.addServer(config, killed.port);
      await until(
        "it follows the new master",
        async () =>
          await reports(again, `master_port:${promoted.port}`) &&
          await reports(again, "master_link_status:up"),
      );
      await write(10);
      const others = set.servers.filter((server) => server !== killed);
      await until("all have the same data", async () => {
        const digests = await Promise.all(
          others.map((server) => ask(server, "DEBUG", "DIGEST")),
        );
        return digests[0] !== undefined && new Set(digests).size === 1;
      });
      assert.equal(await ask(promoted, "DBSIZE"), written);
    });
  },
  [SENTINEL],
);

redisTest(
  "a master that was cut off confirms nothing that is lost",
  async () => {
    await using set = await Deployment.start();
    const old = (await set.master())!;
    using client = await old.connect({ timeoutMs: WAIT_MS });
    assert.equal(toPlain((await client.send("SET", "key", "old")).value), "OK");
    old.signal("SIGSTOP");
    try {
      await until("its replicas have another master", async () => {
        const master = await set.master();
        return master !== undefined && master !== old &&
          await reports(master, "connected_slaves:1");
      });
    } finally {
      old.signal("SIGCONT");
    }
    // It believes that it is the master still, or has just learnt otherwise.
    const reply = await client.send("SET", "key", "lost").catch(() =>
      undefined
    );
    assert(
      reply === undefined || isErrorValue(reply.value),
      "it was confirmed",
    );
    await until("it is a replica", () => reports(old, "master_link_status:up"));
    assert.equal(await ask(old, "GET", "key"), "old");
  },
  [SENTINEL],
);
