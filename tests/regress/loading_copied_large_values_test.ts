/** Loading a large value held up to three copies of it besides the value. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { startServer } from "../_support/mod.ts";

const MIB = 2 ** 20;
const random = (bytes) => randomBytes(bytes / 2).toString("hex");
const repeated = (bytes) => "x".repeat(bytes);

/** The command that adds a MiB to the value of `k`. */
const TEXTS = {
  "a string": () => ["APPEND", "k", random(MIB)],
  "a compressed string": () => ["APPEND", "k", repeated(MIB)],
  "a document": (i) =>
    i === 0
      ? ["JSON.SET", "k", "$", `["${random(MIB)}"]`]
      : ["JSON.ARRAPPEND", "k", "$", `{"a":[1e15,"\\n${random(MIB)}"]}`],
};
const TEXT_MIB = 24;

async function start(...options) {
  const server = await startServer({ options: ["--save", "", ...options] });
  const client = await server.connect();
  return {
    server,
    client,
    call: (...args) => client.call(...args),
    async peakMib() {
      const info = await client.call("INFO", "memory");
      return Number(/used_memory_peak:(\d+)/.exec(info)[1]) / MIB;
    },
    async [Symbol.asyncDispose]() {
      client.close();
      await server.stop();
    },
  };
}

async function syncFrom(master, replica) {
  const [, port] = await master.call("CONFIG", "GET", "port");
  await master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await replica.call("REPLICAOF", "127.0.0.1", port);
  await master.call("SET", "synced", 1);
  assert.equal(await master.call("WAIT", 1, 0), 1);
}

async function restoreInChunks(source, target) {
  const payload = (await source.client.send("DUMP", "k")).value.bytes;
  for (let at = 0; at < payload.length; at += MIB / 4) {
    await target.call("RPUSH", "chunks", payload.subarray(at, at + MIB / 4));
  }
  await target.call("RESTORE-CHUNKS", "k", 0, "chunks");
}

const digestOf = (node) => node.call("DEBUG", "DIGEST-VALUE", "k");

for (const [name, command] of Object.entries(TEXTS)) {
  Deno.test(`${name} is in memory once while it is loaded`, async () => {
    await using source = await start();
    for (let i = 0; i < TEXT_MIB; i++) await source.call(...command(i));
    await using replica = await start();
    await syncFrom(source, replica);
    assert(await replica.peakMib() < TEXT_MIB * 1.4, "a full sync");
    assert.deepEqual(await digestOf(replica), await digestOf(source));
    await using target = await start(
      ...["--storage-engine", "lsm", "--maxmemory", "8mb"],
    );
    await restoreInChunks(source, target);
    const peakMib = await target.peakMib();
    assert(
      peakMib < 16,
      `${peakMib}`,
    );
    assert.deepEqual(await digestOf(target), await digestOf(source));
  });
}

Deno.test("a long payload may have numbers that grow, and may be corrupt", async () => {
  await using node = await start();
  const count = MIB;
  const payloadOf = (text, missingBytes = 0) => {
    // AiKv's type of documents, a length of 32 bits, the version, and no checksum.
    const head = Buffer.of(type, 0x80, 0, 0, 0, 0);
    head.writeUInt32BE(text.length + missingBytes, 2);
    return Buffer.concat([head, Buffer.from(text), Buffer.alloc(10)]);
  };
  await node.call("JSON.SET", "k", "$", "1");
  const [type] = (await node.client.send("DUMP", "k")).value.bytes;
  const text = `[${"1e15,".repeat(count)}"end"]`;
  await node.call("RESTORE", "k", 0, payloadOf(text), "REPLACE");
  await node.call("JSON.SET", "expected", "$", text);
  const [restored, expected] = await node.call(
    ...["DEBUG", "DIGEST-VALUE", "k", "expected"],
  );
  assert.equal(restored, expected);
  for (
    const payload of [payloadOf(`${text},`), payloadOf(text, 1)]
  ) {
    await assert.rejects(node.call("RESTORE", "bad", 0, payload), /Bad data/);
  }
});

Deno.test({
  name: "the record of a large collection waits outside memory",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const valueMib = 128;
    const residentMib = ({ server: { pid } }, field) => {
      const status = Deno.readTextFileSync(`/proc/${pid}/status`);
      return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)[1]) / 1024;
    };
    await using source = await start("--rdbcompression", "no");
    for (let i = 0; i < valueMib * 8; i++) {
      await source.call("HSET", "k", i, repeated(MIB / 8 - 64));
    }
    await using replica = await start("--appendonly", "no");
    const before = residentMib(replica, "VmRSS");
    await syncFrom(source, replica);
    const grownMib = residentMib(replica, "VmHWM") - before;
    assert(grownMib < 2 * valueMib, `${grownMib} MiB`);
    assert.deepEqual(await digestOf(replica), await digestOf(source));
  },
});
