/** The replies of writes and of scripts could take any amount of memory. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";

const MIB = 2 ** 20;
const TOO_LARGE = /OOM the reply is too large/;

for (const engine of ["memory", "lsm"]) {
  const start = async (world) => {
    const node = await world.start(
      "node",
      `storage-engine ${engine}\nmaxmemory 40mb`,
    );
    await node.call("SETRANGE", "big", 4 * MIB - 1, "x");
    return node;
  };

  Deno.test(`${engine}: a write whose reply does not fit in its transaction's changes nothing`, () =>
    simulate(async (world) => {
      const node = await start(world);
      const element = "e".repeat(200);
      await node.call("RPUSH", "list", element, "short");
      const client = await node.connect();
      const last = [
        ["GETDEL", "big"],
        ["LPOP", "list"],
        ["RPOP", "list"],
        ["SET", "big", "new", "GET"],
        ["INCR", "n"],
      ];
      for (
        const command of [
          ["MULTI"],
          ...Array(32).fill(["GETEX", "big", "PERSIST"]),
          ...last,
        ]
      ) {
        await client.call(...command);
      }
      const replies = await client.call("EXEC");
      const outcomes = replies.slice(-5).map((reply) =>
        TOO_LARGE.test(reply?.message) ? "refused" : reply
      );
      assert.deepEqual(outcomes, ["refused", "refused", "short", "refused", 1]);
      assert.equal(replies[15].length, 4 * MIB);
      assert.equal(await node.call("STRLEN", "big"), 4 * MIB);
      assert.deepEqual(await node.call("LRANGE", "list", 0, -1), [element]);
    }));

  Deno.test(`${engine}: a script whose reply does not fit is rolled back`, () =>
    simulate(async (world) => {
      const node = await start(world);
      const script = `local value, all = redis.call('GETDEL', 'big'), {}
        for i = 1, ARGV[1] do all[i] = value end
        return all`;
      await assert.rejects(node.call("EVAL", script, 0, 30), TOO_LARGE);
      assert.equal(await node.call("STRLEN", "big"), 4 * MIB);
      assert.equal((await node.call("EVAL", script, 0, 2)).length, 2);
      assert.equal(await node.call("EXISTS", "big"), 0);
    }));
}

Deno.test("XREADGROUP delivers nothing if its reply does not fit", () =>
  simulate(async (world) => {
    const node = await world.start("node", "maxmemory 20mb");
    await node.call("XGROUP", "CREATE", "s", "g", 0, "MKSTREAM");
    await node.call("XADD", "s", "1-0", "f", "v".repeat(4 * MIB));
    const [keys, ids] = [Array(30).fill("s"), [">", ...Array(29).fill("0")]];
    const read = ["XREADGROUP", "GROUP", "g", "c", "STREAMS"];
    await assert.rejects(node.call(...read, ...keys, ...ids), TOO_LARGE);
    assert.equal((await node.call(...read, "s", ">")).length, 1);
  }));
