/** Members of sets that expire, beside a plain model; a second server that is given the effects holds the same. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { DirectClient } from "./_direct_client.ts";
import { operations } from "./_operations.ts";

const KEYS = ["s", "t"];
const MEMBERS = ["a", "b", "17", "-3", "long".repeat(20)];

/** When each member expires; 0: never. */
type Members = Map<string, number>;

class Model {
  readonly sets = new Map<string, Members>();
  nowMs = 0;

  live(key: string): Members {
    const members = [...this.sets.get(key) ?? []].filter(([, whenMs]) =>
      whenMs === 0 || whenMs >= this.nowMs
    );
    const set = new Map(members);
    this.sets.set(key, set);
    return set;
  }

  /** The reply to a command for each of some members. */
  each(names: readonly string[], reply: (name: string) => number): string {
    return names.map(reply).join(" ");
  }

  expire(key: string, whenMs: number, names: readonly string[]): string {
    const set = this.live(key);
    return this.each(names, (name) => {
      if (!set.has(name)) return -2;
      if (whenMs > this.nowMs) set.set(name, whenMs);
      else set.delete(name);
      return whenMs > this.nowMs ? 1 : 2;
    });
  }

  persist(key: string, names: readonly string[]): string {
    const set = this.live(key);
    return this.each(names, (name) => {
      const whenMs = set.get(name);
      if (whenMs) set.set(name, 0);
      return whenMs === undefined ? -2 : whenMs === 0 ? -1 : 1;
    });
  }

  addex(
    key: string,
    words: readonly string[],
    whenMs: number | undefined,
    names: readonly string[],
  ): string {
    const set = this.live(key);
    const found = names.filter((name) => set.has(name)).length;
    if (words.includes("MNX") && found > 0) return "0";
    if (words.includes("MXX") && found < names.length) return "0";
    for (const name of names) {
      const kept = words.includes("KEEPTTL") ? set.get(name) ?? 0 : 0;
      if (whenMs !== undefined && whenMs <= this.nowMs) set.delete(name);
      else set.set(name, whenMs ?? kept);
    }
    return "1";
  }
}

function textOf(reply: string): string {
  return reply.replace(/\*\d+\r\n|\$\d+\r\n|[$:]/g, "").trim()
    .replaceAll("\r\n", " ");
}

function randomStep(
  random: SeededRandom,
  model: Model,
): { command: string[]; expected: string } {
  const key = random.pick(KEYS);
  const names = Array.from(
    { length: random.integer(1, 3) },
    () => random.pick(MEMBERS),
  );
  const members = ["MEMBERS", String(names.length), ...names];
  const ms = random.integer(-3, 30);
  const whenMs = model.nowMs + ms;
  switch (random.integer(0, 7)) {
    case 0:
    case 1: {
      const command = ["SPEXPIREAT", key, String(whenMs), ...members];
      return { command, expected: model.expire(key, whenMs, names) };
    }
    case 2:
      return {
        command: ["SPERSIST", key, ...members],
        expected: model.persist(key, names),
      };
    case 3: {
      const set = model.live(key);
      const added = new Set(names.filter((name) => !set.has(name)));
      for (const name of added) set.set(name, 0);
      return { command: ["SADD", key, ...names], expected: `${added.size}` };
    }
    case 4: {
      const set = model.live(key);
      const union = new Set([...set.keys(), ...model.live("t").keys()]);
      const command = ["SUNIONCARD", "2", key, "t"];
      return { command, expected: `${union.size}` };
    }
  }
  const words = random.pick([["MNX"], ["MXX"], [], []]);
  const isTimed = random.chance(0.5);
  if (!isTimed && random.chance(0.5)) words.push("KEEPTTL");
  const time = isTimed ? ["PXAT", String(whenMs)] : [];
  const at = isTimed ? whenMs : undefined;
  return {
    command: ["SADDEX", key, ...words, ...time, ...members],
    expected: model.addex(key, words, at, names),
  };
}

function contents(client: DirectClient, key: string): string {
  const all = ["MEMBERS", String(MEMBERS.length), ...MEMBERS];
  const members = client.run("SMEMBERS", key).split("\r\n").slice(1, -1)
    .filter((_, i) => i % 2 === 1).sort();
  const has = textOf(client.run("SMISMEMBER", key, ...MEMBERS));
  const times = textOf(client.run("SPEXPIRETIME", key, ...all));
  return `${members} ${has} ${times}`;
}

function expectedContents(model: Model, key: string): string {
  const set = model.live(key);
  const has = MEMBERS.map((name) => set.has(name) ? 1 : 0).join(" ");
  const times = MEMBERS.map((name) => set.has(name) ? set.get(name) || -1 : -2);
  return `${[...set.keys()].sort()} ${has} ${times.join(" ")}`;
}

Deno.test("members with a time are what a plain model holds, here and on a replica", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const test = await TestServer.start();
  const other = await TestServer.start();
  const client = new DirectClient(test);
  const replica = new DirectClient(other);
  const model = new Model();
  test.takeBatches();
  for (let i = operations(3000); i > 0; i--) {
    if (random.chance(0.2)) {
      const ms = random.integer(1, 8);
      await test.elapse(ms);
      await other.elapse(ms);
    }
    model.nowMs = test.nowMs;
    const { command, expected } = randomStep(random, model);
    const what = `seed ${seed}, ${i} left: ${command.join(" ")}`;
    assert.equal(textOf(client.run(...command)), expected, what);
    const { x } = other.server.core;
    x.holdExpiry(1);
    for (const { effects } of test.takeBatches()) {
      for (const effect of effects) {
        replica.run(...effect.split(" ").slice(1));
      }
    }
    x.holdExpiry(0);
    for (const key of KEYS) {
      const wanted = expectedContents(model, key);
      assert.equal(contents(client, key), wanted, what);
      assert.equal(contents(replica, key), wanted, what);
    }
    if (i % 50 === 0) {
      assert.equal(test.server.core.x.databasesCheck(), 0, what);
    }
  }
});

Deno.test("sets whose members expire give all memory back", async () => {
  const test = await TestServer.start();
  const client = new DirectClient(test);
  const { keyspace, core } = test.server;
  let baseline = 0;
  for (let round = 0; round < 4; round++) {
    const random = new SeededRandom(7);
    // SPOP must draw the same members, or a later round can grow a buffer further.
    core.x.randomSeed(7n);
    const model = new Model();
    model.nowMs = test.nowMs;
    for (let i = 0; i < 1500; i++) {
      client.run(...randomStep(random, model).command);
      const member = `m${random.integer(0, 400)}`;
      client.run("SADDEX", "s", "PX", "900", "MEMBERS", "1", member);
      if (random.chance(0.3)) client.run("SPOP", "s");
    }
    client.run("FLUSHALL");
    keyspace.freeAllRetired(0);
    const used = core.x.memoryUsed();
    // What buffers have grown to differs only before the second round.
    if (round === 1) baseline = used;
    else if (round > 1) assert.equal(used, baseline, `round ${round}`);
  }
});
