/** What paged hashes and sets share: the pages that commands read, scans, samples and expiry. */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { script } from "../unit/types/suite/_script.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { damageValue, filler, UNREADABLE } from "./_damaged_store.ts";
import { CHURN, evictAll, isPaged, pagesReadBy } from "./_paged.ts";
import { FAR_MS } from "./_paged_fields.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

/** The commands of a type, on the key `k`. */
interface Kind {
  readonly type: string;
  /** The first letter of its commands. */
  readonly letter: string;
  readonly word: string;
  readonly add: (names: readonly string[]) => Command;
  readonly remove: string;
  readonly has: string;
  readonly count: string;
  readonly all: string;
  readonly random: string;
  readonly scanOptions: Command;
}

const HASH: Kind = {
  type: "hash",
  letter: "H",
  word: "FIELDS",
  add: (names) => ["HSET", "k", ...names.flatMap((name) => [name, `${name}!`])],
  remove: "HDEL",
  has: "HEXISTS",
  count: "HLEN",
  all: "HKEYS",
  random: "HRANDFIELD",
  scanOptions: ["NOVALUES"],
};

const SET: Kind = {
  type: "set",
  letter: "S",
  word: "MEMBERS",
  add: (names) => ["SADD", "k", ...names],
  remove: "SREM",
  has: "SISMEMBER",
  count: "SCARD",
  all: "SMEMBERS",
  random: "SRANDMEMBER",
  scanOptions: [],
};

function range(from: number, to: number): string[] {
  return Array.from({ length: to - from }, (_, i) => `name:${from + i}`);
}

function expire(
  { letter, word }: Kind,
  ms: number,
  names: readonly string[],
): Command {
  const command = `${letter}PEXPIRE${ms >= FAR_MS ? "AT" : ""}`;
  return [command, "k", `${ms}`, word, `${names.length}`, ...names];
}

async function run<T = unknown>(
  server: SimulatedServer,
  command: Command,
): Promise<T> {
  const [reply] = await pipeline(server, [command]);
  if (reply instanceof Error) throw reply;
  return reply as T;
}

/** A server whose key `k` is paged, and has the first `count` names. */
async function filled(
  world: World,
  kind: Kind,
  count: number,
  settings = CHURN,
): Promise<SimulatedServer> {
  world.build = "aikv_invariants";
  const server = await world.start(
    "a",
    `${settings}enable-debug-command yes\n`,
  );
  await run(server, kind.add(range(0, count)));
  await evictAll(world, server);
  assert(isPaged(server, "k"));
  return server;
}

function scan(
  server: SimulatedServer,
  kind: Kind,
  cursor: string,
): Promise<[string, string[]]> {
  return run(server, [
    `${kind.letter}SCAN`,
    "k",
    cursor,
    "COUNT",
    "7",
    ...kind.scanOptions,
  ]);
}

function eachKind(
  name: string,
  test: (world: World, kind: Kind) => Promise<void>,
): void {
  for (const kind of [HASH, SET]) {
    Deno.test(`${kind.type}: ${name}`, () =>
      simulate((world) => test(world, kind)));
  }
}

eachKind(
  "a command on one element of a cold value reads a few pages",
  async (world, kind) => {
    const server = await filled(world, kind, 30_000, ENGINES.lsm);
    await run(server, expire(kind, FAR_MS, range(0, 10_000)));
    assert.equal(await run(server, ["OBJECT", "ENCODING", "k"]), "hashtable");
    const limits: [Command, number][] = [
      [[kind.count, "k"], 0],
      [[kind.has, "k", "name:5"], 3],
      [kind.add(["new"]), 3],
      [[kind.remove, "k", "name:20000"], 5],
      [[kind.remove, "k", "name:6"], 10],
      [expire(kind, FAR_MS + 1, ["name:7"]), 12],
      [[kind.random, "k"], 3],
      [[kind.random, "k", "3"], 7],
      [[`${kind.letter}SCAN`, "k", "0"], 4],
      [kind === SET ? ["SPOP", "k"] : ["HINCRBY", "k", "sum", "1"], 10],
      [["RENAME", "k", "other"], 0],
      [["DEL", "other"], 0],
    ];
    for (const [command, limit] of limits) {
      const pages = await pagesReadBy(world, server, command);
      assert(pages <= limit, `${command} read ${pages} pages`);
    }
  },
);

eachKind(
  "a scan returns each lasting element once, across changes and restarts",
  async (world, kind) => {
    const server = await filled(world, kind, 600);
    const lasting = range(0, 300);
    const seen: string[] = [];
    let cursor = "0";
    let step = 0;
    do {
      const [next, names] = await scan(server, kind, cursor);
      seen.push(...names);
      cursor = next;
      await run(server, [
        kind.remove,
        "k",
        ...range(300 + step * 4, 304 + step * 4),
      ]);
      await run(server, kind.add([`added:${step}`]));
      if (++step === 20) await restart(server);
    } while (cursor !== "0");
    assert(step > 40);
    assert.deepEqual(
      seen.filter((name) => lasting.includes(name)).sort(),
      lasting.sort(),
    );
    assert.equal((await scan(server, kind, "18446744073709551615"))[0], "0");
  },
);

eachKind(
  "a scan that began before the value was paged misses nothing",
  async (world, kind) => {
    const server = await world.start(
      "a",
      `${ENGINES.lsm}lsm-paging-threshold 1mb\n`,
    );
    await run(server, kind.add(range(0, 600)));
    let [cursor, seen] = await scan(server, kind, "0");
    assert(!isPaged(server, "k"));
    await run(server, ["CONFIG", "SET", "lsm-paging-threshold", "1kb"]);
    await run(server, kind.add(["name:600"]));
    await evictAll(world, server);
    assert(isPaged(server, "k"));
    while (cursor !== "0") {
      const [next, names] = await scan(server, kind, cursor);
      [cursor, seen] = [next, [...seen, ...names]];
    }
    assert.deepEqual([...new Set(seen)].sort(), range(0, 601).sort());
  },
);

eachKind(
  "random elements are distinct where asked, and equally likely",
  async (world, kind) => {
    const server = await filled(
      world,
      kind,
      200,
      `${ENGINES.lsm}lsm-paging-threshold 1kb\nhash-max-listpack-entries 4\n`,
    );
    for (const count of [5, 50, 199, -50]) {
      const draws = Math.round(20_000 / Math.abs(count));
      const replies = await pipeline(
        server,
        new Array(draws).fill([kind.random, "k", `${count}`]),
      ) as string[][];
      const hits = new Map(range(0, 200).map((name) => [name, 0]));
      for (const names of replies) {
        assert.equal(
          count > 0 ? new Set(names).size : names.length,
          Math.abs(count),
        );
        for (const name of names) hits.set(name, hits.get(name)! + 1);
      }
      // Each is expected 100 times, with a standard deviation of at most 10.
      assert.deepEqual(
        [...hits].filter(([, times]) => !(times > 45 && times < 155)),
        [],
        `count ${count}`,
      );
    }
  },
);

eachKind(
  "50,000 elements with one deadline expire, and each page is read about once",
  async (world, kind) => {
    const server = await filled(world, kind, 50_010, ENGINES.lsm);
    await run(server, expire(kind, 60_000, range(10, 50_010)));
    await evictAll(world, server);
    await restart(server);
    assert.equal(await run(server, [kind.count, "k"]), 50_010);
    const { pages } = server.server!.get(Storage).engine!.keys;
    await world.run(65_000);
    assert.equal(await run(server, [kind.count, "k"]), 10);
    assert(pages.fetches < 6000, `${pages.fetches} pages`);
    assert.deepEqual(
      (await run<string[]>(server, [kind.all, "k"])).sort(),
      range(0, 10),
    );
    nodeOf(server).check("after expiry");
    await run(server, expire(kind, 100, range(0, 10)));
    await world.run(2000);
    assert.equal(await run(server, ["DBSIZE"]), 0);
  },
);

eachKind(
  "expired elements are hidden, removed when met, and expire after a rollback",
  async (world, kind) => {
    const server = await filled(world, kind, 600);
    await run(server, ["DEBUG", "SET-ACTIVE-EXPIRE", "0"]);
    await run(server, expire(kind, 1000, range(0, 200)));
    await run(server, expire(kind, 5000, range(200, 400)));
    await world.run(1500);
    assert.equal(await run(server, [kind.has, "k", "name:1"]), 0);
    assert.deepEqual(
      (await run<string[]>(server, [kind.all, "k"])).sort(),
      range(200, 600),
    );
    const persist = [
      `${kind.letter}PERSIST`,
      "k",
      kind.word,
      "100",
      ...range(200, 300),
    ];
    await pipeline(server, [
      script([[kind.random, "k"], persist, [
        kind.remove,
        "k",
        ...range(300, 400),
      ]], "fail"),
    ]);
    nodeOf(server).check("after the rollback");
    assert(range(200, 600).includes(await run(server, [kind.random, "k"])));
    assert.equal(await run(server, [kind.count, "k"]), 400);
    await run(server, ["DEBUG", "SET-ACTIVE-EXPIRE", "1"]);
    await world.run(6000);
    assert.equal(await run(server, [kind.count, "k"]), 200);
    await restart(server);
    assert.deepEqual(
      (await run<string[]>(server, [kind.all, "k"])).sort(),
      range(400, 600),
    );
  },
);

eachKind(
  "DUMP and RESTORE keep the elements and their expiries on either engine",
  async (world, kind) => {
    const server = await filled(world, kind, 600);
    const memory = await world.start("b", ENGINES.memory);
    for (const expiring of [0, 300]) {
      if (expiring > 0) {
        await run(server, expire(kind, FAR_MS, range(0, expiring)));
      }
      const digest = await server.digest();
      for (const [from, to] of [[server, memory], [memory, server]]) {
        const payload = nodeOf(from).send(["DUMP", "k"]) as string;
        await run(to, ["RESTORE", "k", "0", payload, "REPLACE"]);
        assert.equal(await to.digest(), digest);
      }
      assert(isPaged(server, "k"));
      nodeOf(server).check("after RESTORE");
    }
  },
);

Deno.test("SPOP removes exactly the members that it returns, whatever the count", () =>
  simulate(async (world) => {
    const server = await filled(world, SET, 3000);
    const left = new Set(range(0, 3000));
    for (const count of [1, 20, 500, 2200, 270]) {
      await pipeline(server, [script([["SPOP", "k", `${count}`]], "fail")]);
      const popped = await run<string[]>(server, ["SPOP", "k", `${count}`]);
      assert.equal(
        popped.filter((member) => left.delete(member)).length,
        count,
      );
      nodeOf(server).check(`SPOP ${count}`);
      await restart(server);
      assert.deepEqual(
        new Set(await run<string[]>(server, ["SMEMBERS", "k"])),
        left,
      );
    }
  }));

eachKind(
  "an unreadable page stops neither the server nor the expiry of other keys",
  async (world, kind) => {
    const server = await filled(world, kind, 3000, ENGINES.lsm);
    const long = filler(world);
    await run(server, kind.add([long]));
    await run(server, expire(kind, 20_000, [long]));
    await run(server, ["RENAME", "k", "damaged"]);
    await run(server, kind.add(range(0, 3000)));
    await run(server, expire(kind, 21_000, range(0, 3000)));
    await evictAll(world, server);
    damageValue(server, long);
    await restart(server);
    await world.run(30_000);
    assert.deepEqual(await run(server, ["KEYS", "*"]), ["damaged"]);
    await assert.rejects(run(server, [kind.random, "damaged"]), UNREADABLE);
    await restart(server);
    assert.equal(await run(server, [kind.count, "damaged"]), 3001);
    assert.equal(await run(server, ["DEL", "damaged"]), 1);
  },
);
