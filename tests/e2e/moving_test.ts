/** Moving a running Redis to AiKv and back by `bin/aikv-follow`, while clients write. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import {
  oldRedisBinary,
  oldRedisTest,
  repositoryRoot,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { RespClient } from "../_support/resp_client.ts";

const WRITERS = 4;
const PASSWORD = "p@ss word";
const RETRY_MS = 5;
/** Half of the default `--hold`: the cutover lifts its pause, which does not just run out. */
const WAIT_MS_MAX = 5000;

/** Runs the program; its exit code and all that it printed. */
async function follow(
  ...args: readonly string[]
): Promise<{ code: number; text: string }> {
  const { code, stdout, stderr } = await new Deno.Command(
    `${repositoryRoot}bin/aikv-follow`,
    { args: [...args], env: { AIKV_FROM_PASSWORD: "", AIKV_TO_PASSWORD: "" } },
  ).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

function urlOf({ port }: TestServer, password = ""): string {
  const login = password === "" ? "" : `:${encodeURIComponent(password)}@`;
  return `redis://${login}127.0.0.1:${port}`;
}

/**
 * Clients that count, and look for the other server when theirs is lost or takes
 * no writes. They know how many of their increments were acknowledged, and how
 * long they had to wait for one at most.
 */
class Writers {
  readonly acknowledged: number[] = [];
  longestWaitMs = 0;
  readonly #ports: readonly number[];
  readonly #done: Promise<void>[];
  #isEnding = false;

  constructor(servers: readonly TestServer[]) {
    this.#ports = servers.map(({ port }) => port);
    this.#done = Array.from({ length: WRITERS }, (_, id) => this.#write(id));
  }

  async #write(id: number): Promise<void> {
    this.acknowledged[id] = 0;
    let lastMs = performance.now();
    for (let turn = 0; !this.#isEnding; turn++) {
      const port = this.#ports[turn % this.#ports.length];
      try {
        using client = await RespClient.connect({ port });
        await client.call("AUTH", PASSWORD);
        while (!this.#isEnding) {
          await client.call("INCR", `counter:${id}`);
          this.acknowledged[id]++;
          const nowMs = performance.now();
          this.longestWaitMs = Math.max(this.longestWaitMs, nowMs - lastMs);
          lastMs = nowMs;
          await sleep(RETRY_MS);
        }
      } catch {
        // Closed by the switch, or READONLY: the other one is the master.
      }
      await sleep(RETRY_MS);
    }
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await Promise.all(this.#done);
  }
}

async function digestOf(server: TestServer): Promise<unknown> {
  using client = await server.connect();
  await client.call("AUTH", PASSWORD);
  return await client.call("DEBUG", "DIGEST");
}

async function assertNothingLost(
  writers: Writers,
  master: TestServer,
  replica: TestServer,
): Promise<void> {
  using client = await master.connect();
  await client.call("AUTH", PASSWORD);
  for (const [id, acknowledged] of writers.acknowledged.entries()) {
    assert(acknowledged > 0, `writer ${id} never wrote`);
    // One that was carried out may have gone unanswered at each change of server.
    const count = Number(await client.call("GET", `counter:${id}`));
    assert(
      count >= acknowledged,
      `counter ${id} is ${count} after ${acknowledged} acknowledged increments`,
    );
  }
  for (let tries = 0; tries < 200; tries++) {
    if (await digestOf(master) === await digestOf(replica)) return;
    await sleep(50);
  }
  assert.equal(await digestOf(replica), await digestOf(master));
}

oldRedisTest(
  "a running Redis moves to AiKv and back without losing a write",
  async () => {
    const options = ["--requirepass", PASSWORD];
    await using redis = await startServer({
      binary: oldRedisBinary(),
      options,
    });
    await using aikv = await startServer({ options });
    {
      using client = await redis.connect();
      await client.call("AUTH", PASSWORD);
      await client.call("CONFIG", "SET", "repl-diskless-sync-delay", "0");
      await client.call("DEBUG", "POPULATE", "20000", "key", "100");
    }
    const writers = new Writers([redis, aikv]);
    try {
      const there = await follow(
        ...["--from", urlOf(redis, PASSWORD)],
        ...["--to", urlOf(aikv, PASSWORD), "--switch"],
      );
      assert.equal(there.code, 0, there.text);
      assert.match(there.text, /Switched: AiKv .* is the master/);
      assert(!there.text.includes(PASSWORD), "the password was printed");
      const before = writers.acknowledged.slice();
      await until(
        "a write is acknowledged after the switch",
        () => Promise.resolve(`${writers.acknowledged}` !== `${before}`),
      );

      const back = await follow(
        ...["--from", urlOf(aikv, PASSWORD)],
        ...["--to", urlOf(redis, PASSWORD), "--switch"],
      );
      assert.equal(back.code, 0, back.text);
      assert.match(back.text, /Switched: Redis .* is the master/);
      await sleep(200);
    } finally {
      await writers.end();
    }
    await assertNothingLost(writers, redis, aikv);
    const { longestWaitMs } = writers;
    assert(longestWaitMs < WAIT_MS_MAX, `a client waited ${longestWaitMs} ms`);
  },
);

oldRedisTest(
  "no list of processes shows the passwords given to aikv-follow",
  async () => {
    await using redis = await startServer({
      binary: oldRedisBinary(),
      options: ["--requirepass", "geheim"],
    });
    const { port } = redis;
    // It never answers, which keeps the program running.
    using silent = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const to = `127.0.0.1:${silent.addr.port}`;
    const child = new Deno.Command(`${repositoryRoot}bin/aikv-follow`, {
      args: ["--from", `redis://geheim@127.0.0.1:${port}`, "--to", to],
      stdout: "null",
      stderr: "null",
    }).spawn();
    try {
      const ended = child.status.then(() => undefined);
      using connection = await Promise.race([silent.accept(), ended]);
      assert(connection, "the program has ended before it asked the target");
      const shown = await Deno.readTextFile(`/proc/${child.pid}/cmdline`);
      assert.match(shown, /follow\.(ts|mjs)/);
      assert(!shown.includes("geheim"), shown);
    } finally {
      child.kill();
      await child.status;
    }
  },
);
