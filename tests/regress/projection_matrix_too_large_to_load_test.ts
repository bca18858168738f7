/** A vector set of a few kilobytes was saved with a matrix of gigabytes, which could not be loaded. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import {
  limitHeap,
  restart,
  saveInBackground,
} from "../_support/simulation/small_heap.ts";
import { run, serverTest } from "../unit/search/catalog/_server.ts";

const LSM = "storage-engine lsm\nmaxmemory 1gb\n";

function add(server, rows: number, columns: number, element = "e") {
  const vector = Float32Array.from({ length: columns }, (_, at) => at % 5);
  const bytes = new Uint8Array(vector.buffer);
  return server.call("VADD", "v", "REDUCE", rows, "FP32", bytes, element);
}

async function payloadOf(server): Promise<Uint8Array> {
  const client = await server.connect();
  client.post("DUMP", "v");
  return (await client.typedReply()).bytes;
}

for (
  const [name, settings, command] of [
    ["a snapshot", "", "BGSAVE"],
    [
      "a log of commands",
      "appendonly yes\naof-use-rdb-preamble no\n",
      "BGREWRITEAOF",
    ],
    ["the LSM store", LSM, "BGREWRITEAOF"],
  ]
) {
  serverTest(
    `a large projection takes no space in ${name}`,
    async (server, world) => {
      await add(server, 100, 65536);
      const digest = await server.digest();
      const payload = await payloadOf(server);
      assert(payload.length < 1000, `${payload.length} bytes`);
      await server.call("RESTORE", "v", 0, payload, "REPLACE");
      assert.equal(await saveInBackground(world, server, command), "ok");
      limitHeap(server, 24);
      await restart(server);
      assert.equal(await server.digest(), digest);
      await add(server, 100, 65536, "same");
      assert.deepEqual(
        await run(server, "VEMB v same"),
        await run(server, "VEMB v e"),
      );
    },
    settings,
  );
}

/** The usual matrix of 65 rows and 65,536 columns, with its length. */
function matrixString(): Buffer {
  const entries = Float32Array.from({ length: 65 << 16 }, (_, at) => {
    let sign = 1;
    for (let bits = at >> 16 & at; bits !== 0; bits &= bits - 1) sign = -sign;
    return sign / 256;
  });
  const length = Buffer.from([0x80, 0, 0, 0, 0]);
  length.writeUInt32BE(entries.byteLength, 1);
  return Buffer.concat([length, new Uint8Array(entries.buffer)]);
}

/** A file with the set in encoding 0, as Redis and AiKv 0.6.0 write it, between two strings. */
async function fileWithMatrix(server, matrix: Buffer): Promise<Uint8Array> {
  const value = Buffer.from((await payloadOf(server)).subarray(1, -10));
  // The last byte of the module ID has the version.
  value[8] &= ~1;
  const at = value.indexOf(Buffer.from([2, 0x80, 0, 1, 0, 0, 5, 0])) + 7;
  const body = Buffer.concat([
    Buffer.from(
      "REDIS0010\x00\x01a\x011\xfc\0\0\0\0\0\0\x01\0\x07\x01v",
      "latin1",
    ),
    value.subarray(0, at),
    matrix,
    value.subarray(at + 1),
    Buffer.from("\x00\x01z\x012\xff", "latin1"),
  ]);
  const { core } = server.server;
  const ptr = core.x.alloc(body.length);
  core.u8.set(body, ptr);
  const checksum = BigUint64Array.of(core.x.crc64(0n, ptr, body.length));
  return new Uint8Array(Buffer.concat([body, new Uint8Array(checksum.buffer)]));
}

serverTest(
  "a file with a large matrix loads in a heap that has no room for it",
  async (server) => {
    await add(server, 65, 65536);
    await run(server, `PEXPIREAT v ${2 ** 48}`);
    await run(server, "MSET a 1 z 2");
    const digest = await server.digest();
    const matrix = matrixString();
    const file = await fileWithMatrix(server, matrix);
    server.kill();
    server.files.put("dump.rdb", file);
    limitHeap(server, 16);
    await server.start();
    assert.equal(await server.digest(), digest);

    server.kill();
    file[file.length >> 1] ^= 1;
    server.files.put("dump.rdb", file);
    await assert.rejects(server.start());
    assert.match(server.log.join("\n"), /matrix of a vector set is corrupt/);
  },
);
