/** The ledger in logs, snapshots and replication, on simulated servers. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { SLOT_COUNT } from "../../../../src/core/mod.ts";
import { Feed } from "../../../../src/effects/mod.ts";
import type { TransactionLedger } from "../../../../src/persistence/mod.ts";
import { LEDGER_AUX } from "../../../../src/persistence/rdb/bytes.ts";
import { Apply } from "../../../../src/persistence/node/apply.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  restart,
  saveInBackground,
} from "../../../_support/simulation/small_heap.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { HeldSink } from "../rdb/_sinks.ts";
import { PieceSource } from "../rdb/_sources.ts";
import { decided, prepared, resp } from "./_records.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { IMPORT, LOG, MASTER } from "../../../../src/framework/context.ts";

const MEMORY = 'save ""\nrepl-diskless-sync-delay 0\n';
const AOF = `${MEMORY}appendonly yes\nappendfsync always\n`;
const COMMANDS = `${AOF}aof-use-rdb-preamble no\n`;
const LSM = `${MEMORY}storage-engine lsm\nmaxmemory 1gb\nappendfsync always\n`;
const LOGS = { "RDB base": AOF, "base of commands": COMMANDS, LSM };
/** A record of several pieces in every format but the LSM store. */
const LARGE = prepared("large", "x".repeat(200_000));

const idsOf = ({ prepared, decided }: TransactionLedger): string =>
  [...prepared.keys(), "|", ...decided.keys()].join(" ");
const heldBy = (node: SimulatedServer): string =>
  idsOf(node.server!.get(Storage).ledger);

/** Changes the ledger of a master in one batch, from within its process. */
async function write(
  node: SimulatedServer,
  change: (ledger: TransactionLedger) => void,
): Promise<void> {
  const { executor, effects } = node.server!;
  const { ledger } = node.server!.get(Storage);
  const { execute } = executor;
  executor.execute = (client, entry) => {
    executor.execute = execute;
    change(ledger);
    effects.close(true);
    executor.execute(client, entry);
  };
  await node.call("DBSIZE");
  await node.call("SET", "written", 1);
}

/** Runs a test in which standalone masters keep their records, as cluster nodes do. */
function keeping(name: string, test: (world: World) => Promise<void>): void {
  Deno.test(name, () =>
    simulate((world) => {
      world.onCreated = (server) =>
        Object.defineProperty(server.get(Storage).ledger, "hasInherited", {
          get: () => false,
          set: () => {},
        });
      return test(world);
    }));
}

function fill(ledger: TransactionLedger): void {
  ledger.prepare(LARGE);
  ledger.prepare(prepared("a"));
  ledger.decide(decided("d"));
}

function advance(ledger: TransactionLedger): void {
  ledger.resolve("a", "committed");
  ledger.prepare(prepared("b"));
  ledger.forget(["d"]);
  ledger.decide(decided("e"));
}

for (const [name, settings] of Object.entries(LOGS)) {
  keeping(`a log and its base restore the ledger (${name})`, async (world) => {
    const node = await world.start("node", settings);
    await write(node, fill);
    await restart(node);
    assert.equal(heldBy(node), "large a | d");
    await saveInBackground(world, node, "BGREWRITEAOF");
    await write(node, advance);
    await node.call("FLUSHALL");
    for (const reload of ["LOADAOF", "RELOAD"]) {
      await node.call("DEBUG", reload);
      assert.equal(heldBy(node), "large b | e");
    }
    await restart(node);
    assert.equal(heldBy(node), "large b | e");
    assert.deepEqual(
      node.server!.get(Storage).ledger.prepared.get("large"),
      LARGE,
    );
    assert.deepEqual(
      node.server!.get(Storage).ledger.decided.get("e"),
      decided("e"),
    );
    await write(node, (ledger) => {
      ledger.resolve("large", "aborted");
      ledger.resolve("b", "aborted");
      ledger.forget(["e"]);
    });
    await saveInBackground(world, node, "BGREWRITEAOF");
    await restart(node);
    assert.equal(heldBy(node), "|");
  });
}

for (const [name, settings] of Object.entries({ memory: MEMORY, LSM })) {
  keeping(`an RDB has the ledger of its moment (${name})`, async (world) => {
    const node = await world.start("node", settings);
    await write(node, fill);
    await node.call("CONFIG", "SET", "rdb-key-save-delay", 500_000);
    await node.call("BGSAVE");
    await write(node, advance);
    assert.equal(await node.info("rdb_bgsave_in_progress"), "1");
    await world.until(
      "the save has ended",
      async () => await node.info("rdb_bgsave_in_progress") === "0",
    );
    for (const [other, settings] of Object.entries({ memory: MEMORY, LSM })) {
      const copy = await world.start(other, settings);
      copy.kill();
      const config = copy.files.readFile("/redis.conf");
      copy.files = new MemoryFiles();
      copy.files.put("/redis.conf", config);
      copy.files.put("dump.rdb", node.files.readFile("dump.rdb"));
      for (let starts = 0; starts < 2; starts++) {
        await restart(copy);
        assert.equal(heldBy(copy), "large a | d");
      }
    }
  });
}

const REPLICAS = { ...LOGS, swapdb: `${AOF}repl-diskless-load swapdb\n` };
for (const [name, settings] of Object.entries(REPLICAS)) {
  keeping(`a replica has its master's ledger (${name})`, async (world) => {
    const master = await world.start("master", name === "LSM" ? LSM : MEMORY);
    await write(master, fill);
    const replica = await world.start("replica", settings);
    await write(replica, (ledger) => ledger.prepare(prepared("own")));
    await replica.call("REPLICAOF", master.host, master.port);
    await world.until("it is in sync", () => heldBy(replica) === "large a | d");
    await world.run(3000);
    await write(master, advance);
    await world.until("it follows", () => heldBy(replica) === "large b | e");
    await world.run(3000);
    await restart(replica);
    assert.equal(heldBy(replica), "large b | e");
    assert.deepEqual(
      replica.server!.get(Storage).ledger.prepared.get("b"),
      prepared("b"),
    );
  });
}

Deno.test("a standalone master drops the records that it has loaded, and warns", () =>
  simulate(async (world) => {
    const node = await world.start("node", AOF);
    await write(node, fill);
    const warnings = () =>
      node.log.filter((line) => /Aborting 2 prepared.*large, a, d/.test(line));
    for (let starts = 0; starts < 2; starts++) {
      await restart(node);
      await world.run(2000);
      assert.equal(heldBy(node), "|");
      assert.equal(warnings().length, 1);
    }
    assert.equal(await node.call("EXISTS", "a"), 0);
  }));

Deno.test("a corrupt record stops loading, even where errors are ignored", () =>
  simulate(async (world) => {
    const ignoring = "propagation-error-behavior ignore\n";
    const node = await world.start("node", AOF + ignoring);
    node.kill();
    const path = [...node.files.contents.keys()]
      .find((path) => path.endsWith(".incr.aof"))!;
    const log = resp("MULTI", "REPLCONF capa aikv:txn capa what", "EXEC");
    node.files.put(path, toBytes(log));
    await assert.rejects(node.start(), /corrupt transaction record/);
  }));

async function started(files = new MemoryFiles()): Promise<TestServer> {
  return await TestServer.start({ save: "", rdbchecksum: "no" }, files);
}

async function rdbOf({ server }: TestServer): Promise<string> {
  const sink = new HeldSink();
  await server.get(Storage).snapshots.startStream(sink, {
    form: "aikv",
    content: "all",
  })
    .done;
  return fromBytes(sink.bytes);
}

Deno.test("a failed sync leaves the ledger exactly when it leaves the keys", async () => {
  const master = await started();
  assert.doesNotMatch(await rdbOf(master), /txn/);
  master.server.get(Storage).ledger.prepare(prepared("new"));
  const rdb = await rdbOf(master);
  for (const bad of [rdb.slice(0, -4), rdb.replace("prepared", "repaired")]) {
    for (const oldData of ["replace", "keep", "serve"] as const) {
      const { server } = await started();
      server.get(Storage).ledger.decide(decided("old"));
      const source = Object.assign(new PieceSource(toBytes(bad), () => 50), {
        whenReadable: () => Promise.resolve(),
      });
      const { kind } = await server.get(Storage).snapshots.replaceData(source, {
        oldData,
        signal: new AbortController().signal,
        onProgress: () => {},
      });
      assert.equal(kind, "failed");
      assert.equal(
        idsOf(server.get(Storage).ledger),
        oldData === "replace" ? "|" : "| old",
      );
    }
  }
});

Deno.test("a record counts as a change, and as data in an RDB file", async () => {
  const files = new MemoryFiles();
  const test = await started(files);
  const client = test.connect();
  await client.send("SAVE");
  const isSaved = () =>
    fromBytes(files.readFile("dump.rdb")).includes(LEDGER_AUX);
  assert(!isSaved());
  const { ledger } = test.server.get(Storage);
  ledger.decide(decided("d"));
  assert.match(await client.send("INFO persistence"), /last_save:1\r/);
  await client.send("SAVE");
  assert(isSaved());
});

Deno.test("only a log or a master applies records, also among commands for Redis", async () => {
  const test = await started();
  const { server, server: { core } } = test;
  const { ledger } = server.get(Storage);
  ledger.decide(decided("d"));
  const record = fromBytes(ledger.save());
  ledger.clear();
  assert.equal(await test.connect().sendRaw(record), "+OK\r\n");
  assert.equal(idsOf(ledger), "|");
  const stream = toBytes(
    resp("REPLCONF capa aikv:pass") + record + resp("SET skipped 1") +
      resp("REPLCONF capa aikv:run capa SET capa k capa aikv:txn"),
  );
  for (const context of [IMPORT, MASTER, LOG]) {
    ledger.clear();
    const apply = new Apply(server, context);
    const ptr = core.x.alloc(stream.length);
    core.view(ptr, stream.length).set(stream);
    apply.begin();
    assert.equal(apply.run(ptr, stream.length), "more");
    apply.end();
    assert.equal(idsOf(ledger), context === IMPORT ? "|" : "| d");
  }
  assert.equal(await test.connect().send("KEYS *"), resp("k"));
});

Deno.test("the effects of some slots have no records", async () => {
  const { server, server: { core, effects } } = await started();
  const { ledger } = server.get(Storage);
  const feed = new Feed(core);
  const slots = core.x.alloc(SLOT_COUNT);
  core.view(slots, SLOT_COUNT).fill(1);
  const results: string[] = [];
  effects.subscribe({
    audience: "log",
    isBySlot: true,
    append: (batch) => void results.push(batch.addSlotsTo(feed, slots)),
    missed: () => assert.fail("effects were lost"),
  });
  fill(ledger);
  effects.emit(0, ["SET", "k", "v"]);
  effects.close(true);
  assert.deepEqual(results, ["added"]);
  assert.equal(fromBytes(feed.bytes), resp("SELECT 0", "SET k v"));
});

keeping(
  "the files of a checkpoint for a backup have its ledger",
  async (world) => {
    const node = await world.start("node", LSM);
    await write(node, fill);
    const state = fromBytes(node.server!.get(Storage).ledger.save());
    await node.call("ARCHIVE", "CHECKPOINT");
    await write(node, advance);
    await world.until(
      "the checkpoint is complete",
      async () => await node.call("ARCHIVE", "CHECKPOINT") !== null,
    );
    assert.equal(await node.call("ARCHIVE", "FILE", "ledger", 0), state);
  },
);
