/** An index that lacked documents answered queries as if it had them all. */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { OBSERVER_FAILED_KEYS_MAX } from "../../src/base/limits.ts";
import { CAP_DATA, CAP_NONE, type SearchCore } from "../../src/core/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { damageValue, filler } from "../property/_damaged_store.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import {
  infoOf,
  pairs,
  refuses,
  run,
  serverTest,
} from "../unit/search/catalog/_server.ts";
import {
  fillHashes,
  LSM,
  moveToDisk,
} from "../unit/server/changes/observers/_setup.ts";
import type { Pool } from "../../src/search/engine/mod.ts";
import { Search } from "../../src/search/node/search.ts";

const NO_MEMORY = /^OOM The index is incomplete/;
const UNREADABLE = /^ERR The index is incomplete.*cannot be read/;
const CREATE =
  "FT.CREATE i PREFIX 1 h: SCHEMA f TEXT g TAG v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
const READERS = [
  "FT.SEARCH i *",
  "FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT 0",
  "FT.AGGREGATE i * WITHCURSOR",
  "FT.PROFILE i SEARCH QUERY *",
  "FT.HYBRID i SEARCH word VSIM @v $v PARAMS 2 v aaaa",
  "FT.TAGVALS i g",
  "FT.SPELLCHECK i word",
  "FT.DROPINDEX i DD",
];

const moduleOf = (node: SimulatedServer) =>
  (node.server!.get(Search).heap as SearchCore).x;
const countOf = async (node: SimulatedServer, index = "i") =>
  (await run(node, `FT.SEARCH ${index} * LIMIT 0 0`))[0];
const statusOf = async (node: SimulatedServer, index = "i") =>
  pairs(
    (await infoOf(node, index))["Index Errors"],
  )["background indexing status"];
const tagsOf = (n: number) =>
  Array.from({ length: 100 }, (_, at) => `${n}.${at}`.padEnd(200, "x")).join();

/**
 * Makes the module small, and keeps all segments in it. Each size of block above 8 KiB
 * takes up to 7 pages, so a smaller module would have no room for the buffers of a merge.
 */
function limitMemory(node: SimulatedServer): void {
  const { x, pages } = node.server!.get(Search).heap as SearchCore;
  x.memoryLimitPages(256);
  Object.assign(pages as Pool, { newFile: () => undefined }).configure();
}

/** Writes documents until the index of `full` has reached a lowered limit; returns their number. */
async function overfill(
  writer: SimulatedServer,
  full = writer,
): Promise<number> {
  limitMemory(full);
  let count = 0;
  while (await statusOf(full) === "OK") {
    await run(writer, `HSET h:${count} g`, tagsOf(count++));
  }
  return count;
}

/** Takes all memory that documents may use, until the result is called. */
function exhaust(node: SimulatedServer): () => void {
  const x = moduleOf(node);
  x.memoryLimitPages(128);
  x.memoryCap(CAP_DATA);
  for (let bytes = 65536; bytes > 0; bytes -= 8) while (x.alloc(bytes) !== 0);
  x.memoryCap(CAP_NONE);
  return () => x.memoryLimitPages(65536);
}

async function assertRefused(node: SimulatedServer, error: RegExp) {
  for (const policy of ["return", "fail"]) {
    await run(node, `CONFIG SET search-on-timeout ${policy}`);
    for (const command of READERS) await refuses(node, command, error);
  }
}

/** Deletes too few documents for an ordinary garbage collection; returns how many remain. */
async function deleteSome(world: World, node: SimulatedServer, count: number) {
  const deleted = Math.floor(count / 4);
  for (let n = 0; n < deleted; n++) await run(node, `DEL h:${n}`);
  await world.run(3000);
  return count - deleted;
}

serverTest(
  "full indexes fail their queries until documents are deleted",
  async (server, world) => {
    await run(server, CREATE);
    for (const name of ["written", "idle"]) {
      await run(server, `FT.CREATE ${name} PREFIX 1 ${name} SCHEMA g TAG`);
      await run(server, `HSET ${name} g tag`);
    }
    const count = await overfill(server);
    // A failed merge or seal frees its buffers, so a few more documents may fit.
    let writtenCount = 1;
    while (await statusOf(server, "written") === "OK") {
      await run(
        server,
        `HSET written${writtenCount} g`,
        tagsOf(writtenCount++),
      );
    }
    await assertRefused(server, NO_MEMORY);
    await refuses(
      server,
      "EVAL return(redis.call('FT.SEARCH','i','*')) 0",
      NO_MEMORY,
    );
    await refuses(server, "FT.SEARCH written *", NO_MEMORY);
    assert.equal(await countOf(server, "idle"), 1);
    assert.equal(await statusOf(server), "OOM failure");
    assert.equal(await run(server, "DBSIZE"), count + writtenCount + 1);

    const left = await deleteSome(world, server, count);
    assert.equal(await countOf(server), left);
    assert.equal(await countOf(server, "written"), writtenCount);
    assert.equal(await statusOf(server), "OK");
    assert.match(
      server.log.filter((line) => line.includes('index "i"')).join("\n"),
      /^.*Keys are missing.*no memory.*\n.*All keys are in.*$/,
    );
  },
);

serverTest(
  "a snapshot does not preserve an incomplete index",
  async (server) => {
    await run(server, CREATE);
    const count = await overfill(server);
    await run(
      server,
      "HSET h:more g",
      Array.from({ length: 100 }, (_, n) => tagsOf(-1 - n)).join(),
    );
    await run(server, "DEBUG RELOAD");
    await assertRefused(server, NO_MEMORY);
    await restart(server);
    assert.equal(await countOf(server), count + 1);
  },
);

serverTest(
  "a replica with a full index keeps replicating, and fails its own queries",
  async (master, world) => {
    await run(master, CREATE);
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}\n`,
    );
    await world.until(
      "it has the index",
      () => replica.server!.get(Search).heap !== undefined,
    );
    await world.run(1000);
    const count = await overfill(master, replica);
    await refuses(replica, "FT.SEARCH i *", NO_MEMORY);
    assert.equal(await countOf(master), count);
    await run(master, "FT.DROPINDEX i DD");
    await world.run(1000);
    assert.equal(await run(replica, "DBSIZE"), 0);
  },
);

Deno.test("one shard with a full index fails the queries of a cluster", () =>
  simulate(async (world) => {
    const [asked, full] = await startCluster(
      world,
      2,
      'save ""\ncluster-forward yes\n',
    );
    await run(asked, CREATE);
    const count = await overfill(asked, full);
    await assertRefused(asked, NO_MEMORY);
    assert.equal(await statusOf(asked), "OOM failure");
    const left = await deleteSome(world, asked, count);
    assert.equal(await countOf(asked), left);
  }));

serverTest(
  "a cursor fails if a document has left the index and come back",
  async (server, world) => {
    await run(server, CREATE);
    await fillHashes(server, 10_000);
    const [, id] = await run(server, "FT.AGGREGATE i * WITHCURSOR COUNT 1");
    const read = `FT.CURSOR READ i ${id} COUNT 20000`;
    const release = exhaust(server);
    await run(server, "HSET h:9999 g", tagsOf(0));
    await refuses(server, read, NO_MEMORY);
    release();
    await world.run(2000);
    assert.equal(await countOf(server), 10_000);
    await refuses(server, read, /incomplete during the query/);
  },
);

serverTest(
  "an index that is rebuilt after many failures stays refused",
  async (server, world) => {
    await run(server, CREATE);
    const release = exhaust(server);
    const count = OBSERVER_FAILED_KEYS_MAX + 5000;
    await fillHashes(server, count);
    await assertRefused(server, NO_MEMORY);
    release();
    await world.run(2000);
    assert.equal(await countOf(server), count);
  },
);

serverTest(
  "a vector that finds no memory fails the queries",
  async (server, world) => {
    await run(
      server,
      "FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 8192 DISTANCE_METRIC L2",
    );
    limitMemory(server);
    const vectorOf = (n: number) => `${n}`.padEnd(4, "A").repeat(8192);
    const nearest = () =>
      server.call(
        "FT.SEARCH",
        "i",
        "*=>[KNN 5 @v $v]",
        "LIMIT",
        0,
        0,
        "PARAMS",
        2,
        "v",
        vectorOf(0),
        "DIALECT",
        2,
      );
    let count = 0;
    while (await statusOf(server) === "OK") {
      await run(
        server,
        `HSET h:${count} v`,
        vectorOf(count++),
      );
    }
    await assert.rejects(nearest(), { message: NO_MEMORY });
    const left = await deleteSome(world, server, count);
    assert.equal(await countOf(server), left);
    assert.deepEqual(await nearest(), [5]);
  },
);

serverTest("queries fail while the disk does", async (server, world) => {
  await fillHashes(server, 500);
  await moveToDisk(world, server);
  server.files.hook = (_, path) => {
    if (path.endsWith(".sst")) throw new FileError("EIO", "I/O error");
  };
  await run(server, CREATE);
  await assertRefused(server, UNREADABLE);
  assert.equal(await statusOf(server), "read failure");
  server.files.hook = () => {};
  await world.run(2000);
  assert.equal(await countOf(server), 500);
}, LSM);

serverTest(
  "queries fail if the backfill has skipped a corrupt block",
  async (server, world) => {
    const text = filler(world);
    await fillHashes(server, 500);
    await server.call("HSET", "h:long", "f", text);
    await moveToDisk(world, server);
    damageValue(server, text, "last");
    await restart(server);
    await run(server, CREATE);
    await assertRefused(server, UNREADABLE);
  },
  LSM,
);

serverTest(
  "with search-on-timeout return, a reply warns of a backfill or waits for it",
  async (server) => {
    await fillHashes(server, 20_000);
    const client = await server.connect();
    await client.call("HELLO", 3);
    await run(client, "MULTI");
    await run(client, "FT.CREATE i SCHEMA f TAG");
    await run(client, "FT.SEARCH i * LIMIT 0 0 TIMEOUT 20");
    await run(client, "FT.TAGVALS i f");
    const [, found, tags] = await run(client, "EXEC");
    assert.match(Deno.inspect(found), /The index is still being built/);
    assert.equal([...tags].length, 20_000);
  },
  "search-on-timeout return\n",
);
