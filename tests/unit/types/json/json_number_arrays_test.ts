/** Arithmetic in arrays of one kind of number. */

import { strict as assert } from "node:assert";
import { refuses, run, serverTest } from "../../search/catalog/_server.ts";
import { checkDurable, STORAGES } from "./_durable.ts";

const HALF = 2n ** 63n;
const MAX = 2n ** 64n - 1n;
const OVERFLOW = "ERR numeric overflow";

for (const storage of STORAGES) {
  checkDurable(
    "an array of integers counts up to 2^64 - 1",
    storage,
    async (server) => {
      const expected: Record<string, string> = {};
      const named = (last: bigint) =>
        JSON.stringify(Object.fromEntries(
          ["é\"\\'", "a\nb", "x".repeat(20_000)].map((name) => [name, ["N"]]),
        )).replaceAll('"N"', `${last}`);
      for (
        const [key, before, command, operand, after] of [
          ["up", `[${HALF - 1n},1]`, "INCR", 1, `[${HALF},2]`],
          ["down", `[${HALF}]`, "INCR", -1, `[${HALF - 1n}]`],
          ["operand", "[5]", "INCR", HALF, `[${HALF + 5n}]`],
          ["product", "[3]", "MULT", MAX / 3n, `[${MAX}]`],
          ["power", "[2]", "POW", 63, `[${HALF}]`],
          ["parity", "[-1,0,1]", "POW", MAX, "[-1,0,1]"],
          [
            "beside",
            `{"a":[${HALF}],"b":0.5}`,
            "INCR",
            1,
            `{"a":[${HALF + 1n}],"b":1.5}`,
          ],
          ["names", named(HALF), "INCR", 1, named(HALF + 1n)],
        ]
      ) {
        await run(server, `JSON.SET ${key} $ ${before}`);
        await run(server, `JSON.NUM${command}BY ${key} $..* ${operand}`);
        expected[key] = after;
      }
      return expected;
    },
  );
}

serverTest(
  "a result beyond the range of its array is refused",
  async (server) => {
    for (
      const [text, command, operand, error] of [
        [`[${HALF - 1n},${MAX}]`, "INCR", 1, OVERFLOW],
        [`[${-HALF}]`, "INCR", -1, OVERFLOW],
        ["[2]", "POW", MAX, OVERFLOW],
        [`[${HALF - 1n},"mixed"]`, "INCR", 1, OVERFLOW],
        ["[1.0,1.7e308]", "MULT", 2, OVERFLOW],
        ["[null,1.7e308]", "MULT", 2, "ERR result is not a number"],
      ]
    ) {
      await run(server, `JSON.SET k $ ${text}`);
      await refuses(server, `JSON.NUM${command}BY k $[*] ${operand}`, error);
      assert.equal(await run(server, "JSON.GET k"), text);
    }
  },
);

serverTest(
  "propagated arithmetic keeps the results of earlier releases",
  async (server) => {
    const relay = await server.connect();
    await run(relay, "REPLCONF capa relay");
    await run(relay, `JSON.SET k $ [${HALF - 1n},${HALF}]`);
    assert.equal(
      await run(relay, "JSON.NUMINCRBY k $[*] 1"),
      `[${-HALF},9.223372036854776e18]`,
    );
  },
);
