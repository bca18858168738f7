/** Values of every kind that AiKv has, on their way from one cluster to another. */

import { strict as assert } from "node:assert";
import {
  BackgroundSave,
  RdbStream,
} from "../../../../../../src/persistence/mod.ts";
import { startCodec } from "../../../../../_support/rdb_codec.ts";
import { TestServer } from "../../../../commands/server_harness.ts";
import { HeldSink } from "../../../../persistence/rdb/_sinks.ts";
import { Storage } from "../../../../../../src/persistence/node/storage.ts";

const VALUES: Readonly<Record<string, readonly string[]>> = {
  string: ["SET k value"],
  list: ["RPUSH k a b"],
  set: ["SADD k a b"],
  "set whose members expire": ["SADD k a b", "SEXPIRE k 90 MEMBERS 1 a"],
  "sorted set": ["ZADD k 1 a 2.5 b"],
  hash: ["HSET k f v"],
  "small hash whose fields expire": ["HSETEX k EX 90 FIELDS 1 f v"],
  "hash whose fields expire": [
    `HSETEX k EX 90 FIELDS 2 f v g ${"x".repeat(99)}`,
  ],
  stream: ["XADD k 1-1 f v", "XGROUP CREATE k g 0"],
  "stream with producers": ["XADD k IDMP p i * f v"],
  "stream with what was given back": [
    ...["XADD k 1-1 f v", "XGROUP CREATE k g 0"],
    ...["XREADGROUP GROUP g c STREAMS k >", "XNACK k g FAIL IDS 1 1-1"],
  ],
  array: ["ARSET k 5 text 17 2.5 longer-text", "ARDEL k 6"],
  vectors: [
    "VADD k REDUCE 2 VALUES 3 1 2 3 a SETATTR {}",
    "VADD k REDUCE 2 VALUES 3 3 2 1 b",
  ],
  "array with a cursor": ["ARINSERT k 1 2"],
  document: ['JSON.SET k $ {"a":[1]}'],
};

const codec = await startCodec();

async function start(): Promise<TestServer> {
  return await TestServer.start({ "enable-debug-command": "yes" });
}

async function snapshotOf({ server }: TestServer): Promise<Uint8Array> {
  const sink = new HeldSink();
  const header = {
    createdSeconds: 1,
    usedMemoryBytes: 2,
    isAofBase: false,
    libraries: [],
  };
  const stream = new RdbStream(server.core, sink, {
    form: "aikv",
    hasChecksum: true,
    header,
    position: () => undefined,
  }, setTimeout);
  await new BackgroundSave(
    server.get(Storage).snapshots.writer.saveParts(),
    stream,
    "none",
  ).done;
  return sink.bytes;
}

function bulk(part: string | Uint8Array): string {
  const text = typeof part === "string" ? part : String.fromCharCode(...part);
  return `$${text.length}\r\n${text}\r\n`;
}

for (const [kind, commands] of Object.entries(VALUES)) {
  Deno.test(`a snapshot is read key by key: ${kind}`, async () => {
    const from = await start();
    const source = from.connect();
    await source.send(...commands);
    const reader = await codec.openSnapshot();
    reader.add(await snapshotOf(from));
    const key = reader.next();
    assert(key?.payload);
    const to = await start();
    const target = to.connect();
    const restore = ["RESTORE", key.name, "0", key.payload].map(bulk);
    assert.equal(await target.sendRaw(`*4\r\n${restore.join("")}`), "+OK\r\n");
    assert.equal(reader.next(), undefined);
    assert(reader.isOver);
    const digest = "DEBUG DIGEST";
    assert.equal(await target.send(digest), await source.send(digest));
    assert.equal(await target.send("DUMP k"), await source.send("DUMP k"));
  });
}
