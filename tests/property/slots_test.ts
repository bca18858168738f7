/**
 * Keys by slot beside a plain model: all names that KEYS gives, each put into the
 * slot that the specification says. Random commands write, delete, rename, move and
 * flush them meanwhile; with the LSM engine, they also go to disk and come back.
 */

import { strict as assert } from "node:assert";
import type { LsmEngine } from "../../src/persistence/node/lsm_engine.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { openEngine } from "../unit/commands/lsm_harness.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { HeldSink } from "../unit/persistence/rdb/_sinks.ts";
import { DATABASES, randomWrite } from "./_writes.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const ROUNDS = scaledUp(4, "AIKV_PROPERTY_ROUNDS");
const SETTINGS = {
  "cluster-enabled": "yes",
  "enable-debug-command": "yes",
  save: "",
};
const LSM_SETTINGS = {
  "storage-engine": "lsm",
  maxmemory: "1gb",
};
const SLOTS = 16384;

/** Half of the names are in four slots. */
function nameOf(number: number): string {
  const index = number % 500;
  return index % 2 === 0 ? `{tag:${index % 8}}:${index}` : `k:${index}`;
}

/** The bulk strings of an array, sorted; names here hold no line ends. */
function bulksOf(reply: string): string[] {
  return reply.split("\r\n").slice(1).filter((line) => /^[{k]/.test(line))
    .sort();
}

class Cluster {
  readonly test: TestServer;
  readonly client: TestClient;
  readonly reader: TestClient;
  readonly random: SeededRandom;
  readonly engine: LsmEngine | undefined;

  private constructor(
    test: TestServer,
    engine: LsmEngine | undefined,
    random: SeededRandom,
  ) {
    this.test = test;
    this.engine = engine;
    this.random = random;
    this.client = test.connect();
    this.reader = test.connect();
  }

  static async start(
    files: MemoryFiles,
    isLsm: boolean,
    options: Readonly<Record<string, string>> = {},
    random = new SeededRandom(testSeed()),
  ): Promise<Cluster> {
    const settings = isLsm
      ? { ...SETTINGS, ...LSM_SETTINGS, ...options }
      : SETTINGS;
    const test = await TestServer.start(settings, files);
    const engine = isLsm ? await openEngine(test, files) : undefined;
    if (isLsm) {
      assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
    }
    return new Cluster(test, engine, random);
  }

  get slots() {
    return this.test.server.keyspace.slots!;
  }

  /** Random commands, and what goes on in the background meanwhile. */
  async change(commands: number, name = nameOf): Promise<void> {
    const { random, client, engine, test } = this;
    const all = Array.from(
      { length: commands },
      () => randomWrite(random, name),
    );
    await client.send(...all);
    assert.equal(client.isClosed, false);
    const { x } = test.server.core;
    for (let db = 0; db < DATABASES; db++) x.databaseResizeStep(db, 3);
    x.retiredFree(100);
    if (engine === undefined) return;
    if (random.chance(0.5)) await client.send("LSM CHECKPOINT");
    for (let i = 0; i < 20; i++) {
      await test.elapse(0);
      test.server.get(Storage).appendOnly.cron();
      test.server.effects.close();
    }
    if (random.chance(0.7)) engine.evictAll();
  }

  /** Waits until the log has everything. */
  async written(): Promise<void> {
    const { test } = this;
    test.server.effects.close();
    do await test.elapse(1); while (
      test.server.get(Storage).appendOnly.figures.bufferedBytes > 0
    );
  }

  /** All names of a database, sorted. */
  async names(db: number, pattern = "*"): Promise<string[]> {
    const reply = await this.reader.send(`SELECT ${db}`, `KEYS ${pattern}`);
    return bulksOf(reply);
  }

  /** Everything that SCAN returns, sorted, each once. */
  async scan(db: number, pattern: string): Promise<string[]> {
    const names = new Set<string>();
    let cursor = "0";
    await this.reader.send(`SELECT ${db}`);
    do {
      const command = `SCAN ${cursor} MATCH ${pattern} COUNT 7`;
      const reply = await this.reader.send(command);
      cursor = reply.split("\r\n")[2];
      for (const name of bulksOf(reply)) names.add(name);
    } while (cursor !== "0");
    return [...names].sort();
  }

  /** Compares what is known of slots with the names there are. */
  async compare(): Promise<void> {
    const { slots, test: { server } } = this;
    const total = new Map<number, number>();
    for (let db = 0; db < DATABASES; db++) {
      const bySlot = Map.groupBy(await this.names(db), slotOfKey);
      for (const [slot, names] of bySlot) {
        total.set(slot, (total.get(slot) ?? 0) + names.length);
        assert.equal(slots.countIn(db, slot), names.length);
        const listed = slots.names(db, slot, 1000).map((name) =>
          new TextDecoder().decode(name)
        );
        assert.deepEqual(listed.sort(), names);
        const some = Math.ceil(names.length / 2);
        assert.equal(slots.names(db, slot, some).length, some);
      }
      const tagged = bySlot.get(slotOfKey("tag:2")) ?? [];
      assert.deepEqual(await this.names(db, "{tag:2}*"), tagged);
      assert.deepEqual(await this.scan(db, "{tag:2}*"), tagged);
    }
    const all = slots.countAll();
    assert.equal(all.length, SLOTS);
    all.forEach((count, slot) => assert.equal(count, total.get(slot) ?? 0));
    assert.equal(server.core.x.databasesCheck(), 0);
  }

  /** What all keys hold, but for those of some slots. */
  async valuesBut(gone: ReadonlySet<number>): Promise<string[]> {
    const values: string[] = [];
    for (let db = 0; db < DATABASES; db++) {
      const names = (await this.names(db)).filter((name) =>
        !gone.has(slotOfKey(name))
      );
      if (names.length === 0) continue;
      const command = `DEBUG DIGEST-VALUE ${names.join(" ")}`;
      values.push(...names, await this.reader.send(command));
    }
    return values;
  }
}

for (const engine of ["memory", "LSM"]) {
  const isLsm = engine === "LSM";

  Deno.test(`keys of slots are counted and listed as they are: ${engine} engine`, async () => {
    const cluster = await Cluster.start(new MemoryFiles(), isLsm);
    for (let round = 0; round < ROUNDS; round++) {
      await cluster.change(cluster.random.integer(1, 400));
      await cluster.compare();
    }
  });

  Deno.test(`removing slots leaves all others, and tells replicas: ${engine} engine`, async () => {
    const cluster = await Cluster.start(new MemoryFiles(), isLsm);
    const { random, slots, test } = cluster;
    for (let round = 0; round < ROUNDS; round++) {
      await cluster.change(500);
      const gone = new Set(["tag:0", "tag:4"].map(slotOfKey));
      for (let i = 0; i < 40; i++) {
        gone.add(slotOfKey(nameOf(random.nextUint32())));
      }
      const others = await cluster.valuesBut(gone);
      const names: string[] = [];
      for (let db = 0; db < DATABASES; db++) {
        const here = (await cluster.names(db)).filter((name) =>
          gone.has(slotOfKey(name))
        );
        names.push(...here.map((name) => `${db} ${name}`));
      }
      test.takeBatches();
      const removal = slots.remove([...gone]);
      while (removal.step(() => true, round % 2 === 0));
      assert.equal(removal.removed, names.length);
      test.server.effects.close();
      const told = test.takeBatches().flatMap(({ effects }) => effects)
        .flatMap((effect) => {
          const [db, command, ...keys] = effect.split(" ");
          assert.equal(command, round % 2 === 0 ? "UNLINK" : "DEL");
          return keys.map((key) => `${db} ${key}`);
        });
      assert.deepEqual(told.sort(), names.sort());
      assert.deepEqual(await cluster.valuesBut(new Set()), others);
      await cluster.compare();
    }
  });

  Deno.test(`other keys may change while slots are removed: ${engine} engine`, async () => {
    const cluster = await Cluster.start(new MemoryFiles(), isLsm);
    for (let round = 0; round < ROUNDS; round++) {
      await cluster.change(500);
      const gone = ["tag:0", "tag:2"].map(slotOfKey);
      const removal = cluster.slots.remove(gone);
      while (removal.step(() => true, false)) {
        await cluster.change(5, (n) => nameOf(n * 2 + 1));
      }
      for (const slot of gone) assert.equal(cluster.slots.count(slot), 0);
      await cluster.compare();
    }
  });
}

/** Bytes of the stream, and what its keys held when it began. */
async function streamOf(
  cluster: Cluster,
  slots: ReadonlySet<number>,
): Promise<[bytes: Uint8Array<ArrayBuffer>, values: string[]]> {
  const { snapshots } = cluster.test.server.get(Storage);
  const others = new Set(Array(SLOTS).keys()).difference(slots);
  const values = await cluster.valuesBut(others);
  const sink = new HeldSink();
  let isFixed = false;
  const stream = snapshots.startStream(sink, {
    form: "aikv",
    content: "all",
    slots: [...slots],
    onFixed: () => isFixed = true,
  });
  let isOver = false;
  const done = stream.done.then(() => isOver = true);
  while (!isFixed) await cluster.client.send("PING");
  let changes = 0;
  for (; !isOver; changes++) {
    await cluster.change(cluster.random.integer(1, 20));
  }
  await done;
  if (cluster.engine === undefined) {
    assert.ok(changes > 3, "commands ran meanwhile");
  }
  return [sink.bytes, values];
}

for (const engine of ["memory", "LSM"]) {
  Deno.test(`a stream of some slots has what their keys were when it began: ${engine} engine`, async () => {
    const cluster = await Cluster.start(new MemoryFiles(), engine === "LSM");
    const { random, test: { server } } = cluster;
    // Keys go one after the other, with commands in between; what is on disk does not
    // change any more.
    const delay = engine === "memory" ? 1 : 0;
    await cluster.client.send(`CONFIG SET rdb-key-save-delay ${delay}`);
    for (let round = 0; round < ROUNDS; round++) {
      await cluster.change(300);
      const slots = new Set(["tag:0", "tag:4"].map(slotOfKey));
      for (let i = random.integer(0, 200); i > 0; i--) {
        slots.add(slotOfKey(nameOf(random.nextUint32())));
      }
      const [bytes, values] = await streamOf(cluster, slots);
      const files = new MemoryFiles();
      files.put("dump.rdb", bytes);
      const target = await Cluster.start(files, false);
      assert.ok(
        await target.test.server.get(Storage).snapshots.loading.loadAtStart(),
      );
      assert.deepEqual(await target.valuesBut(new Set()), values);
      await target.compare();
      // The numbers of snapshots are freed as the cron finds time.
      for (let i = random.integer(0, 300); i > 0; i--) {
        server.core.x.epochsRenew(random.integer(1, 100));
      }
    }
  });
}

Deno.test("a store knows the keys of slots after a restart, also if it was no cluster's before", async () => {
  const random = new SeededRandom(testSeed());
  let files = new MemoryFiles();
  let counted = 0;
  for (let round = 0; round < 3 * ROUNDS; round++) {
    const isNode = random.chance(0.6);
    const cluster = await Cluster.start(files, true, {
      "cluster-enabled": isNode ? "yes" : "no",
    }, random);
    if (cluster.test.log.some((line) => /^Counting the keys/.test(line))) {
      counted++;
    }
    if (isNode) await cluster.compare();
    for (let i = random.integer(0, 3); i > 0; i--) await cluster.change(100);
    if (isNode) await cluster.compare();
    await cluster.written();
    files = files.afterCrash((limit) => limit - 1);
  }
  assert.ok(counted > 0 && counted < ROUNDS, `${counted} times counted`);
});
