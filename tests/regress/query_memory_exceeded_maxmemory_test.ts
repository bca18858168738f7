/** Queries could hold 512 MiB beside a `maxmemory` of any size. */

import { strict as assert } from "node:assert";
import { refuses, run, serverTest } from "../unit/search/catalog/_server.ts";

const TOO_LARGE = /^SEARCH_LIMIT_OVER Queries and cursors together need more/;
/** Each row has a copy of its document's 100 KB under ten names. */
const LOAD = `LOAD 30 ${
  [..."abcdefghij"].map((as) => `@pad AS ${as}`).join(" ")
}`;
const heldBytes = (server) => server.server.keyspace.queries.usedBytes;

async function fill(server) {
  await run(server, "FT.CREATE i SCHEMA n NUMERIC g TAG");
  for (let n = 0; n < 50; n++) {
    await run(server, `HSET k${n} n ${n} pad`, String(n).padEnd(100_000));
  }
}

serverTest("a query may hold only what maxmemory leaves", async (server) => {
  await fill(server);
  const sorted =
    `FT.AGGREGATE i * ${LOAD} SORTBY 1 @n MAX 50 GROUPBY 0 REDUCE COUNT 0`;
  await run(server, "CONFIG SET maxmemory 20mb");
  await refuses(server, sorted, TOO_LARGE);
  await refuses(server, `FT.AGGREGATE i * ${LOAD}`, TOO_LARGE);
  assert.equal(heldBytes(server), 0);
  await run(server, "CONFIG SET maxmemory 200mb");
  await run(server, sorted);
  assert.equal(heldBytes(server), 0);
});

serverTest(
  "the terms of a pattern count as memory of the query",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT NOSTEM");
    const words = Array.from({ length: 20_000 }, (_, n) => `w${n}`);
    await run(server, "HSET k t", words.join(" "));
    await run(server, "CONFIG SET maxmemory 8mb");
    await refuses(server, "FT.SEARCH i w*", TOO_LARGE);
    assert.deepEqual(await run(server, "FT.SEARCH i w19* NOCONTENT"), [1, "k"]);
    assert.equal(heldBytes(server), 0);
  },
);

serverTest(
  "an idle cursor is closed when its memory is no longer free",
  async (server, world) => {
    await fill(server);
    const [[, large], [, small]] = [
      await run(
        server,
        `FT.AGGREGATE i * ${LOAD} SORTBY 1 @n MAX 50 WITHCURSOR COUNT 1`,
      ),
      await run(server, "FT.AGGREGATE i * WITHCURSOR COUNT 1"),
    ];
    await run(server, "CONFIG SET maxmemory 20mb");
    await world.until("the memory is released", () => heldBytes(server) < 1e6);
    await refuses(server, `FT.CURSOR READ i ${large}`, /Cursor not found/);
    await run(server, `FT.CURSOR READ i ${small}`);
  },
);

serverTest(
  "a query by labels may hold only what maxmemory leaves",
  async (server) => {
    await run(server, "TS.ADD s 0 1 LABELS a b");
    await run(server, "TS.ADD s 3000000 1");
    await run(server, "CONFIG SET maxmemory 8mb");
    await refuses(
      server,
      "TS.MRANGE - + AGGREGATION max 1 EMPTY FILTER a=b",
      /that maxmemory leaves them/,
    );
    assert.equal(heldBytes(server), 0);
  },
);
