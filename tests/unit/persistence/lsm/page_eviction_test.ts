/** The pages that the buffer pool keeps. It counts fetches, not time. */

import { strict as assert } from "node:assert";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { evictAll } from "../../../property/_paged.ts";

/** Each field fills a leaf. */
const EACH =
  "for i=ARGV[1],ARGV[2] do redis.call(ARGV[3],'h',i,ARGV[4]:rep(900)) end";

Deno.test("leaves that were read once leave memory while only writes fetch pages", () =>
  simulate(async (world) => {
    const server = await world.start("a", "storage-engine lsm\nmaxmemory 8mb");
    const { pages } = server.server.get(Storage).engine.keys;
    const write = async (letter) => {
      for (let i = 0; i < 8000; i += 200) {
        await server.call("EVAL", EACH, 0, i, i + 199, "HSET", letter);
      }
    };
    const fetchesOfReads = async () => {
      const { fetches } = pages;
      for (let i = 0; i < 200; i++) await server.call("HSTRLEN", "r", i);
      return pages.fetches - fetches;
    };
    await server.call(
      "EVAL",
      EACH.replace("'h'", "'r'"),
      0,
      0,
      199,
      "HSET",
      "a",
    );
    await write("a");
    await evictAll(world, server);
    assert.ok(await fetchesOfReads() >= 200);
    await write("b");
    const fetches = await fetchesOfReads();
    assert.ok(fetches > 100, `${fetches} of 200 leaves were evicted`);
  }));
