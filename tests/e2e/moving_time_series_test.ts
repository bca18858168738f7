/**
 * `bin/aikv-follow` moves time series with compaction rules into a cluster. If
 * `AIKV_TEST_REDISTIMESERIES` names the module, Redis 8 is tried as a source too.
 */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { type RespClient, sleep, startServer } from "../_support/mod.ts";
import { Breaker } from "./_breaker.ts";
import { follow } from "./_moving.ts";

const TAGS = Array.from({ length: 12 }, (_, index) => `{sensor${index}}`);
const RULES = { sum: "sum 70", twa: "twa 1000 7", all: "count 100000000" };
const COPIED_AGAIN = [`${TAGS[0]}raw`, `${TAGS[1]}sum`];
const COPYING_TURNS = 20;
const OPTIONS = ["--repl-diskless-sync-delay", "0"];
const FORWARDING = { options: [...OPTIONS, "--cluster-forward", "yes"] };

const run = (client: RespClient, line: string) =>
  client.call(...line.split(" ") as [string]);

async function createSeries(client: RespClient): Promise<void> {
  for (const tag of TAGS) {
    await run(client, `TS.CREATE ${tag}raw`);
    for (const [name, rule] of Object.entries(RULES)) {
      await run(client, `TS.CREATE ${tag}${name}`);
      await run(
        client,
        `TS.CREATERULE ${tag}raw ${tag}${name} AGGREGATION ${rule}`,
      );
    }
  }
}

const sampleAt = (turn: number): string =>
  `TS.MADD ${
    TAGS.map((tag) => `${tag}raw ${turn * 10} ${turn % 13}`).join(" ")
  }`;

/** Adds samples until the cutover ends that. */
async function write(client: RespClient, isOver: () => boolean) {
  for (let turn = 1; !isOver(); turn++) {
    // A key that is about to expire is copied again.
    const key = COPIED_AGAIN[turn % COPYING_TURNS];
    const lines = key === undefined
      ? [sampleAt(turn)]
      : ["MULTI", `PEXPIRE ${key} 20`, `PERSIST ${key}`, "EXEC"];
    for (const line of lines) {
      if (!await run(client, line).catch(() => false)) return;
    }
    await sleep(10);
  }
}

async function contentsOf(client: RespClient): Promise<unknown[]> {
  const contents: unknown[] = [];
  for (const tag of TAGS) {
    for (const name of ["raw", ...Object.keys(RULES)]) {
      const samples = await run(client, `TS.RANGE ${tag}${name} - + LATEST`);
      contents.push(
        tag + name,
        (samples as unknown[][]).map(([time, value]) =>
          `${time} ${Number(value).toFixed(6)}`
        ),
      );
    }
  }
  return contents;
}

const SOURCES = { AiKv: {} };
const module = Deno.env.get("AIKV_TEST_REDISTIMESERIES");
if (module !== undefined) {
  SOURCES["Redis"] = {
    binary: Deno.env.get("AIKV_TEST_REDIS_8"),
    options: [...OPTIONS, "--loadmodule", module],
  };
}

for (const [name, settings] of Object.entries(SOURCES)) {
  Deno.test(`compactions move from ${name} into a cluster while connections break`, async () => {
    await using from = await startServer({ options: OPTIONS, ...settings });
    await using to = await TestCluster.create(2, FORWARDING);
    using writer = await from.connect();
    await createSeries(writer);
    let isOver = false;
    const writing = write(writer, () => isOver);
    const breaker = new Breaker(to, "normal", to);
    const result = await follow(from, to.nodes[0], "--switch");
    isOver = true;
    await Promise.all([writing, breaker.end()]);
    assert.equal(result.code, 0, result.text);
    using old = await from.connect();
    using fresh = await to.nodes[0].connect();
    assert.deepEqual(await contentsOf(fresh), await contentsOf(old));
    await run(old, "CONFIG SET min-replicas-to-write 0");
    for (const client of [old, fresh]) await run(client, sampleAt(20_000_000));
    assert.deepEqual(await contentsOf(fresh), await contentsOf(old));
  });

  Deno.test(`a rule of ${name} across slots stops the move until it is waived`, async () => {
    await using from = await startServer({ options: OPTIONS, ...settings });
    await using to = await TestCluster.create(2, FORWARDING);
    using client = await from.connect();
    await createSeries(client);
    const check = (...options: string[]) =>
      follow(from, to.nodes[0], "--check", ...options);
    assert.equal((await check()).code, 0);
    await run(client, "SELECT 3");
    await run(client, "TS.CREATE raw");
    await run(client, "TS.CREATE hourly");
    await run(client, "TS.CREATERULE raw hourly AGGREGATION avg 3600000");
    const { code, text } = await check();
    assert.equal(code, 3, text);
    assert.match(text, /1 compaction rule will be lost.*"hourly" from "raw"/);
    assert.equal((await check("--waive", "compactions")).code, 0);
    await run(client, "RENAME hourly {raw}hourly");
    assert.equal((await check()).code, 0);
  });
}
