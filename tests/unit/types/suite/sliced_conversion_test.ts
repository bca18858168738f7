/** With the memory engine, a large value is converted to pages in pieces. It counts bytes, not time. */

import assert from "node:assert/strict";
import { isPaged } from "../../../property/_paged.ts";
import { shortenSlices } from "../../../_support/simulation/slices.ts";
import { largeValue } from "./_large.ts";
import { ENGINES, nodeOf, pipeline, simulateEachType } from "./_simulated.ts";

const VALUE_BYTES = 6 * 2 ** 20;
/** Elements have 100 KB, and a leaf of a sorted set's tree has up to 32. */
const PIECES_MIN = 8;
/** The host has the trees of documents, and a t-digest has at most 10 MB. */
const NOT_IN_PIECES = ["json", "t_digest"];

/** A server whose key `large` has just begun to be converted, and its digest. */
async function startConverting(world, fixture) {
  const config =
    `${ENGINES.memory}enable-debug-command yes\nfirst-tier-size 1gb\n`;
  const server = await world.start("server", config);
  for (const command of largeValue(fixture, "large", VALUE_BYTES)) {
    await server.call(...command);
  }
  const digest = await server.call("DEBUG", "DIGEST-VALUE", "large");
  const { conversion, core: { x } } = server.server;
  await server.call("DEBUG", "PAUSE-CRON", "1");
  server.server.keyspace.freeAllRetired(0);
  // Less would leave no time for pieces.
  await server.call(
    "CONFIG",
    "SET",
    "first-tier-size",
    x.heapBytes() - 2 ** 19,
  );
  while (!x.conversionIsDue()) assert(x.tierWork(1));
  assert(x.tierConvert());
  conversion.follow();
  return { server, x, digest };
}

function conversionTest(name, test) {
  simulateEachType(name, async (world, fixture) => {
    await test(world, fixture, await startConverting(world, fixture));
  }, NOT_IN_PIECES);
}

conversionTest(
  "a large value is converted to pages in pieces, for which only its own commands wait",
  async (world, fixture, { server, x, digest }) => {
    const { tierConvert } = x;
    let pieces = 0;
    Object.defineProperty(x, "tierConvert", {
      value: () => (pieces++, tierConvert()),
    });
    shortenSlices(server);
    const client = await server.connect();
    client.post(...fixture.touches("large").read.split(" "));
    await world.run(1);
    const [, list] = await pipeline(server, [
      ["SET", "small", "1"],
      ["CLIENT", "LIST"],
    ]);
    assert.match(list, /wait=memory/);
    assert(!(await client.reply() instanceof Error));
    assert(pieces >= PIECES_MIN, `${pieces} pieces`);
    assert(!x.conversionIsDue());
    assert(isPaged(nodeOf(server), "large"));
    assert.deepEqual(
      await server.call("DEBUG", "DIGEST-VALUE", "large"),
      digest,
    );
    nodeOf(server).check("the conversion");
  },
);

conversionTest(
  "a write that cannot wait for a conversion is kept, and the value is paged later",
  async (_world, fixture, { server, x, digest }) => {
    const words = fixture.touches("large").write.split(" ");
    await server.call("EVAL", "return redis.call(unpack(ARGV))", 0, ...words);
    const changed = await server.call("DEBUG", "DIGEST-VALUE", "large");
    assert.notDeepEqual(changed, digest);
    while (x.tierWork(1));
    assert(isPaged(nodeOf(server), "large"));
    assert.deepEqual(
      await server.call("DEBUG", "DIGEST-VALUE", "large"),
      changed,
    );
    nodeOf(server).check("the conversion");
  },
);

conversionTest(
  "a flush during a conversion frees both forms",
  async (_world, _fixture, { server, x }) => {
    await server.call("FLUSHALL", "SYNC");
    while (x.tierWork(1));
    server.server.keyspace.freeAllRetired(0);
    assert.deepEqual(
      [x.pagedValues(), x.pagesCount(), x.tieredBytes()],
      [0, 0, 0],
    );
  },
);
