/**
 * Over a slow disk, commands wait for their keys to be read while other clients
 * go on. Whatever waits for what, each client's replies are those of its own keys,
 * in its order.
 */

import { strict as assert } from "node:assert";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { openEngine } from "../unit/commands/lsm_harness.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const CLIENTS = 5;
const KEYS = 40;
const ROUNDS = scaled(60, "AIKV_PROPERTY_ROUNDS");
const COMMANDS_MAX = 30;

function bulk(value: string | undefined): string {
  return value === undefined ? "$-1\r\n" : `$${value.length}\r\n${value}\r\n`;
}

/** A command for a client's keys, and the reply that it must get. */
function step(
  random: SeededRandom,
  owner: number,
  model: Map<string, string>,
): [command: string, reply: string] {
  const key = () => `${owner}:${random.integer(0, KEYS - 1)}`;
  const [one, two] = [key(), key()];
  const kind = random.integer(0, 9);
  if (kind < 4) return [`GET ${one}`, bulk(model.get(one))];
  if (kind < 6) {
    const reply = `*2\r\n${bulk(model.get(one))}${bulk(model.get(two))}`;
    return [`MGET ${one} ${two}`, reply];
  }
  if (kind < 8) {
    const value = `${random.integer(0, 1e6)}${
      "x".repeat(random.integer(0, 300))
    }`;
    model.set(one, value);
    return [`SET ${one} ${value}`, "+OK\r\n"];
  }
  if (kind === 8) {
    const value = `${model.get(one) ?? ""}+`;
    model.set(one, value);
    return [`APPEND ${one} +`, `:${value.length}\r\n`];
  }
  return [`DEL ${one}`, `:${model.delete(one) ? 1 : 0}\r\n`];
}

/** @param detectsMisses whether the file system tells which reads would block */
async function checkReplies(detectsMisses: boolean): Promise<void> {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const files = new MemoryFiles();
  if (detectsMisses) files.isCached = () => random.chance(0.7);
  const settings = {
    "storage-engine": "lsm",
    maxmemory: "1gb",
    save: "",
    // Each block is read again.
    "lsm-block-cache-size": "1",
  };
  const test = await TestServer.start(settings, files);
  const engine = await openEngine(test, files);
  assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
  test.stopRecording();
  // Every read takes a millisecond.
  files.hook = (operation) => {
    if (operation === "read") test.nowMs++;
  };
  const clients = Array.from({ length: CLIENTS }, () => test.connect());
  const models = clients.map(() => new Map<string, string>());
  for (let round = 0; round < ROUNDS; round++) {
    if (random.chance(0.3)) {
      await clients[0].send("LSM CHECKPOINT").catch(() => {});
    }
    for (let i = 0; i < 3; i++) await test.elapse(1);
    engine.evictAll();
    engine.cron(() => false);
    test.server.get(Storage).appendOnly.cron();
    const expected = clients.map(() => "");
    const sent = clients.map((client, owner) => {
      const commands: string[] = [];
      for (let i = random.integer(1, COMMANDS_MAX); i > 0; i--) {
        const [command, reply] = step(random, owner, models[owner]);
        commands.push(command);
        expected[owner] += reply;
      }
      return client.send(...commands);
    });
    const got = await Promise.all(sent);
    for (const [owner, client] of clients.entries()) {
      for (let i = 0; got[owner].length < expected[owner].length; i++) {
        assert.ok(i < 1000, `seed ${seed}, round ${round}: no reply`);
        got[owner] += await client.receive();
      }
      assert.equal(
        got[owner],
        expected[owner],
        `seed ${seed}, round ${round}, client ${owner}`,
      );
    }
    const count = models.reduce((sum, { size }) => sum + size, 0);
    assert.equal(await clients[0].send("DBSIZE"), `:${count}\r\n`);
  }
  assert.ok(engine.prefetch.waits > 0, "nothing has waited");
  assert.equal(engine.keys.store.detectsMisses, detectsMisses);
}

Deno.test("commands that wait for a slow disk get the replies of their own keys, in order", () =>
  checkReplies(false));

Deno.test("commands that miss the page cache get the replies of their own keys, in order", () =>
  checkReplies(true));
