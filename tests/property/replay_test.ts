/**
 * A server that is started again is exactly the one that was killed: its keys with
 * all that can be asked of them, whatever random commands did, at random moments
 * of rewrites and checkpoints. `AIKV_REPLAY_CUTS` says how often it is killed.
 */

import { strict as assert } from "node:assert";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { FileError } from "../../src/base/file_error.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { openEngine } from "../unit/commands/lsm_harness.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { DirectClient } from "./_direct_client.ts";
import { randomCommand } from "./_script_commands.ts";
import { stateOf } from "./_state_of.ts";
import { assertCrossed } from "./_tiers.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const CUTS = scaled(8, "AIKV_REPLAY_CUTS");
const COMMANDS_MAX = 120;
const MINUTE_MS = 60_000;

type Settings = Readonly<Record<string, string>>;

async function open(
  settings: Settings,
  files: MemoryFiles,
  nowMs: number,
): Promise<TestServer> {
  const test = await TestServer.start(settings, files);
  test.nowMs = nowMs;
  test.server.turns.tick();
  if (settings["storage-engine"] === "lsm") await openEngine(test, files);
  const isLoaded = await test.server.get(Storage).appendOnly.loadAtStart();
  assert.ok(isLoaded, test.log.join("\n"));
  test.stopRecording();
  return test;
}

/** Lets time pass, and what is due be done. */
async function elapse(test: TestServer, ms: number): Promise<void> {
  await test.elapse(ms);
  test.server.get(Storage).appendOnly.cron();
  test.server.engine?.cron(() => false);
  test.server.effects.close();
}

/** Longer than it takes to look at all keys a few times. */
const LOOKS_MS = 100;

/** Lets time pass until nothing expires while it is looked at. */
async function untilLasting(
  test: TestServer,
  client: DirectClient,
): Promise<void> {
  const isDue = (text: string) => {
    const leftMs = Number(text) - test.nowMs;
    return leftMs >= 0 && leftMs <= LOOKS_MS;
  };
  while (stateOf(client).join("\n").match(/\b\d{13}\b/g)?.some(isDue)) {
    await elapse(test, LOOKS_MS);
  }
}

/** Waits until the log has everything. */
async function written(test: TestServer): Promise<void> {
  test.server.effects.close();
  do await test.elapse(1); while (
    test.server.get(Storage).appendOnly.figures.bufferedBytes > 0
  );
}

const STORES: readonly (readonly [name: string, settings: Settings])[] = [
  ["append-only file", { appendonly: "yes" }],
  ["append-only file of commands only", {
    appendonly: "yes",
    "aof-use-rdb-preamble": "no",
  }],
  ["append-only file, tiny first tier", {
    appendonly: "yes",
    "first-tier-size": "1",
  }],
  ["LSM store", {
    "storage-engine": "lsm",
    "lsm-churn": "yes",
    maxmemory: "1gb",
  }],
];

for (const [name, options] of STORES) {
  Deno.test(`a server that is started again is what was killed (${name})`, async () => {
    const seed = testSeed();
    const random = new SeededRandom(seed);
    const settings = {
      save: "",
      appendfsync: "always",
      "auto-aof-rewrite-percentage": "0",
      ...options,
    };
    let files = new MemoryFiles();
    let test = await open(settings, files, 1_700_000_000_000);
    let client = new DirectClient(test);
    for (let cut = 1; cut <= CUTS; cut++) {
      for (let i = random.integer(1, COMMANDS_MAX); i > 0; i--) {
        client.run(...randomCommand(random));
        if (random.chance(0.02)) client.run("BGREWRITEAOF");
        if (random.chance(0.1)) {
          await elapse(test, random.integer(0, MINUTE_MS));
        }
      }
      await written(test);
      const before = stateOf(client);
      // All that was written is there: the process was killed, not the machine.
      files = files.afterCrash((limit) => limit - 1);
      test = await open(settings, files, test.nowMs);
      client = new DirectClient(test);
      assert.deepEqual(stateOf(client), before, `seed ${seed}, cut ${cut}`);
    }
    if ("first-tier-size" in options) assertCrossed(test);
  });

  Deno.test(`however full the disk was, a key is the same at every look (${name})`, async () => {
    const seed = testSeed();
    const random = new SeededRandom(seed);
    const settings = {
      save: "",
      // With "always" the process ends when the disk is full.
      appendfsync: "everysec",
      "auto-aof-rewrite-percentage": "0",
      ...options,
    };
    let files = new MemoryFiles();
    let test = await open(settings, files, 1_700_000_000_000);
    let client = new DirectClient(test);
    let isFull = false;
    let failures = 0;
    const fill = (operation: string, path: string) => {
      if (!isFull) return;
      if (operation === "write") {
        failures++;
        return random.integer(0, 99);
      }
      // What is there can still be read.
      const isNew = operation === "open" && files.stat(path) === null;
      if (isNew && random.chance(0.1)) {
        throw new FileError("ENOSPC", "");
      }
    };
    files.hook = fill;
    for (let cut = 1; cut <= CUTS; cut++) {
      for (let i = random.integer(1, COMMANDS_MAX); i > 0; i--) {
        client.run(...randomCommand(random));
        if (random.chance(0.05)) isFull = !isFull;
        if (random.chance(0.1)) client.run("BGREWRITEAOF");
        if (random.chance(0.1)) test.server.get(Storage).engine?.evictAll();
        if (random.chance(0.2)) {
          await elapse(test, random.integer(0, MINUTE_MS));
        }
        if (random.chance(0.02)) {
          const first = stateOf(client);
          test.server.get(Storage).engine?.evictAll();
          assert.deepEqual(
            stateOf(client),
            first,
            `seed ${seed}, cut ${cut}, ${i} left`,
          );
        }
      }
      isFull = random.chance(0.5);
      await elapse(test, 1000);
      await untilLasting(test, client);
      const before = isFull ? undefined : stateOf(client);
      isFull = false;
      if (before !== undefined) await written(test);
      files = files.afterCrash((limit) => limit - 1);
      test = await open(settings, files, test.nowMs);
      files.hook = fill;
      client = new DirectClient(test);
      const first = stateOf(client);
      if (before !== undefined) {
        assert.deepEqual(first, before, `seed ${seed}, cut ${cut}`);
      }
      for (let looks = 0; looks < 3; looks++) {
        isFull = random.chance(0.3);
        client.run("BGREWRITEAOF");
        for (let i = 0; i < 5; i++) await elapse(test, 1);
        test.server.get(Storage).engine?.evictAll();
        assert.deepEqual(
          stateOf(client),
          first,
          `seed ${seed}, cut ${cut}, look ${looks}`,
        );
      }
      isFull = false;
    }
    assert.ok(failures > 0);
  });
}
