/** AiKv's configuration beside that of a real redis-server. */
import assert from "node:assert/strict";
import { configAsRedis, get } from "./_support.ts";
import {
  configGet,
  type RedisClient,
  withoutValkeyValues,
  withRedis,
} from "./_redis.ts";
import { redisTest } from "../../_support/redis_tools.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { OPTION_TABLE } from "../../../src/composition/mod.ts";

const LOCAL = { isLocalClient: true, isLoading: false } as const;

/** Defaults or texts that differ from Redis on purpose. */
const EXPLAINED: Readonly<Record<string, string>> = {
  "locale-collate": "it has no effect, and takes any name",
  "key-memory-histograms": "it has no effect, and can be set at any time",
  "cluster-slot-stats-enabled": "it can be turned on at any time",
  "cluster-announce-ip": "AiKv refuses only white space",
  "array-sparse-kmax": "the running server compares it with the minimum",
  "array-sparse-kmin": "the running server compares it with the maximum",
  activedefrag: "Redis refuses it if it was built without its own jemalloc",
  "propagation-error-behavior": "AiKv has 'stop' as well, and as its default",
};

/** The names of AiKv's options that Redis has too, including its hidden ones. */
async function commonNames(client: RedisClient): Promise<Set<string>> {
  const names = OPTION_TABLE.entries.map(({ name }) => name);
  return new Set((await configGet(client, ...names)).keys());
}

redisTest(
  "CONFIG GET * has every name of Redis with the same default",
  async () => {
    const directory = await temporaryDirectory();
    const config = configAsRedis(directory);
    await withRedis(
      directory,
      (port) => ["--port", `${port}`],
      async (client) => {
        const theirs = await configGet(client, "*");
        theirs.set("port", "6379");
        const ours = new Map(config.get(["*"]));
        for (const [name, value] of theirs) {
          assert.equal(ours.get(name), value, `default of ${name}`);
        }
      },
    );
  },
);

redisTest("CONFIG GET finds the same names by pattern", async () => {
  const directory = await temporaryDirectory();
  const config = configAsRedis(directory);
  const requests = [
    ["port"],
    ["PORT", "port", "databases"],
    ["Max*", "maxmemory"],
    ["maxmemory", "max*"],
    ["nosuch", "*nosuch*"],
    ["slave-*", "replica-*"],
    ["[a-c]*"],
    ["[^a-s]*"],
    ["?ave"],
    ["watchdog-period", "watchdog*"],
    ["use-exit-on-panic"],
    ["*\\-limit"],
    ["lua-time-limit", "busy*"],
    [""],
    ["*e"],
    ["save*"],
  ];
  await withRedis(
    directory,
    (port) => ["--port", `${port}`],
    async (client) => {
      const common = await commonNames(client);
      // Redis hides these from patterns.
      common.delete("aof-disable-auto-gc");
      common.delete("prefetch-batch-max-size");
      for (const request of requests) {
        const theirs = [...(await configGet(client, ...request)).keys()];
        const ours = config.get(request).map(([name]) => name);
        assert.deepEqual(
          ours.filter((name) => common.has(name.toLowerCase())).sort(),
          theirs.sort(),
          `CONFIG GET ${request.join(" ")}`,
        );
      }
    },
  );
});

/** Values tried on every option. */
const VALUES = [
  "yes",
  "NO",
  "",
  "abc",
  "0",
  "1",
  "-1",
  "007",
  "+5",
  " 5",
  "5 ",
  "1.5",
  "10%",
  "100%",
  "101%",
  "-5%",
  "%",
  "1kb",
  "2K",
  "3MB",
  "1g",
  "mb",
  "-1mb",
  "1tb",
  "64",
  "99",
  "2147483647",
  "2147483648",
  "4294967295",
  "4294967296",
  "9223372036854775807",
  "9223372036854775808",
  "18446744073709551615",
  "18446744073709551616",
  "99999999999999999999999",
  "777",
  "0755",
  "888",
  "everysec",
  "always",
  "Debug",
  "warning",
  "allkeys-lru",
  "local",
  "swapdb",
  "save nosave",
  "now force",
  "nosave  now",
  "default save",
  "a/b",
  "a\\b",
  "relative",
  "absolute",
  "optional",
  "hostname",
  "clients",
  "x\0y",
  "caf\xc3\xa9",
  "3600 1",
  "3600 1 60",
  "0 1",
  "60 -1",
  "60 0 30 5",
  "60  0",
  "a b c",
  "normal 1 2 3",
  "slave 1mb 2k 3 pubsub 0 0 0",
  "Replica 5 6 7",
  "master 1 2 3",
  "normal 1 2 -3",
  "normal a 2 3",
  "normal 1 2",
  "normal 1 2 x",
  "1 2 3",
  "-2000 0 2000",
  "1 2",
  "0 0 2001",
  "KEA",
  "KEx",
  "AKEmn",
  "gq",
  "$lshzxetdn",
  "50 90.5 99.999",
  "101",
  "-0.1",
  "NaN",
  "inf",
  "0x10",
  "1e1",
  ".5",
  "5.",
  "{title} x",
  "{nosuch}",
  "{{",
  "{title",
  "foo.example-1.com",
  "bad_host",
  "x".repeat(255),
  "x".repeat(256),
  "volatile-ttl",
  "unknown-endpoint",
  "panic",
];

/**
 * Not tried: they would cut this test off from redis-server, depend on the
 * machine's limits, or have effects beyond the value.
 */
const NOT_TRIED = new Set([
  "appendonly",
  "bind",
  "bind-source-addr",
  "crash-log-enabled",
  "maxclients",
  "port",
  "repl-backlog-size",
  "tls-port",
  "tls-cluster",
  "tls-replication",
  "watchdog-period",
  "oom-score-adj",
  "oom-score-adj-values",
  "proto-max-bulk-len",
  "timeout",
  "maxmemory-clients",
  "maxmemory",
  "dir",
]);

async function trySet(
  client: RedisClient,
  config: ReturnType<typeof configAsRedis>,
  pairs: [string, string][],
): Promise<void> {
  const theirs = await client.command("CONFIG", "SET", ...pairs.flat());
  const ours = config.set(pairs, LOCAL);
  const shown = JSON.stringify(pairs);
  assert.equal(
    ours === null ? "OK" : `-${withoutValkeyValues(ours)}`,
    theirs,
    `CONFIG SET ${shown}`,
  );
}

redisTest(
  "CONFIG SET answers and changes the same for many values",
  async () => {
    const directory = await temporaryDirectory();
    const config = configAsRedis(directory);
    config.assign("enable-protected-configs", ["yes"]);
    const args = (port: number) => [
      "--port",
      `${port}`,
      "--enable-protected-configs",
      "yes",
      "--save",
      "",
    ];
    await withRedis(directory, args, async (client) => {
      const common = await commonNames(client);
      let tried = 0;
      for (const entry of OPTION_TABLE.entries) {
        const { name, option } = entry;
        if (
          !common.has(name) || NOT_TRIED.has(option.name) ||
          EXPLAINED[option.name]
        ) continue;
        for (const value of VALUES) {
          // AiKv cuts every value at a zero byte, and Redis all but this one.
          if (name.endsWith("-nodename") && value.includes("\0")) continue;
          await trySet(client, config, [[name, value]]);
          tried++;
        }
        const theirs = (await configGet(client, name)).get(name);
        assert.equal(get(config, name), theirs, `value of ${name} afterwards`);
      }
      assert(tried > 5000, `only ${tried} values were tried`);
    });
  },
);

redisTest(
  "CONFIG SET of options with side effects refuses the same values",
  async () => {
    const directory = await temporaryDirectory();
    const config = configAsRedis(directory);
    config.assign("enable-protected-configs", ["yes"]);
    const args = (
      port: number,
    ) => ["--port", `${port}`, "--enable-protected-configs", "yes"];
    const attempts: [string, string][] = [
      ["port", "65536"],
      ["port", "-1"],
      ["port", "x"],
      ["tls-port", "99999"],
      ["maxclients", "0"],
      ["maxclients", "-1"],
      ["maxclients", "4294967296"],
      ["dir", "/no/such/directory"],
      ["dir", "/dev/null"],
      ["dir", ""],
      ["dir", "/"],
      ["bind", "1 ".repeat(17).trim()],
      ["timeout", "-1"],
      ["timeout", "2147483648"],
      ["timeout", "100"],
      ["proto-max-bulk-len", "1"],
      ["proto-max-bulk-len", "9223372036854775808"],
      ["proto-max-bulk-len", "2gb"],
      ["repl-backlog-size", "0"],
      ["repl-backlog-size", "1mb"],
      ["maxmemory-clients", "101%"],
      ["maxmemory-clients", "5%"],
      ["maxmemory-clients", "-5"],
      ["maxmemory-clients", "9223372036854775808"],
      ["maxmemory-clients", "1gb"],
      ["maxmemory-clients", "0"],
      ["maxmemory", "x"],
      ["maxmemory", "99gb"],
      ["maxmemory", "18446744073709551615"],
      ["maxmemory", "9007199254740993"],
      ["maxmemory", "-1"],
      ["appendonly", "maybe"],
      ["watchdog-period", "-1"],
      ["oom-score-adj", "maybe"],
      ["oom-score-adj-values", "1 2"],
      ["oom-score-adj-values", "1 2 2001"],
      ["oom-score-adj-values", "1 2 x"],
      ["hz", "1000"],
      ["hz", "0"],
      ["hz", "-1"],
      ["hz", "77"],
      ["loglevel", "debug"],
      ["loglevel", "WARNING"],
    ];
    await withRedis(directory, args, async (client) => {
      for (const attempt of attempts) {
        await trySet(client, config, [attempt]);
        if (attempt[0] === "dir" || attempt[0] === "port") continue;
        const theirs = (await configGet(client, attempt[0])).get(attempt[0]);
        assert.equal(get(config, attempt[0]), theirs, `${attempt} afterwards`);
      }
    });
  },
);

redisTest(
  "CONFIG SET of several options is all or nothing, with the same errors",
  async () => {
    const directory = await temporaryDirectory();
    const config = configAsRedis(directory);
    const requests: [string, string][][] = [
      [["timeout", "5"], ["databases", "3"]],
      [["databases", "3"], ["nosuch", "1"]],
      [["nosuch", "1"], ["databases", "3"]],
      [["timeout", "5"], ["TIMEOUT", "6"]],
      [["slave-priority", "5"], ["replica-priority", "6"]],
      [["timeout", "5"], ["maxmemory-policy", "x"]],
      [["timeout", "7"], ["maxmemory-policy", "allkeys-lru"], ["hz", "20"]],
      [["save", "60 1"], ["hz", "x"]],
      [["dir", "/tmp"], ["timeout", "1"]],
      [["dbfilename", "x.rdb"]],
      [["no\r\nsuch", "1"]],
      [["latency-tracking-info-percentiles", "50"], ["hz", "x"]],
      [["replicaof", "no one"]],
      [["slaveof", "a 1"]],
      [["notify-keyspace-events", "KEA"], ["notify-keyspace-events", ""]],
    ];
    await withRedis(
      directory,
      (port) => ["--port", `${port}`],
      async (client) => {
        for (const request of requests) {
          await trySet(client, config, request);
          const theirs = await configGet(client, "*");
          for (const [name, value] of theirs) {
            if (name === "port") continue;
            assert.equal(get(config, name), value, `${name} after ${request}`);
          }
        }
      },
    );
  },
);
