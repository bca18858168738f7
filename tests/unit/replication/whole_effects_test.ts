/** The pieces of a stream that a replica may acknowledge unapplied. */

import { strict as assert } from "node:assert";
import { isWholeEffects } from "../../../src/replication/protocol/mod.ts";
import { SeededRandom, testSeed } from "../../_support/random.ts";
import { encodeCommands } from "../../_support/resp_client.ts";

Deno.test("only a piece that ends between commands and outside a transaction is whole", () => {
  const random = new SeededRandom(testSeed());
  const write = () => ["SET", random.pick(["multi", "exec"]), "*1\r\n$4\r\n"];
  for (let round = 0; round < 50; round++) {
    const effects = Array.from(
      { length: 5 },
      () =>
        random.chance(0.5) ? [write()] : [
          [random.pick(["MULTI", "multi"])],
          write(),
          [random.pick(["EXEC", "Exec"])],
        ],
    );
    const bytes = encodeCommands(effects.flat());
    const ends = effects.map((_, index) =>
      encodeCommands(effects.slice(0, index + 1).flat()).length
    );
    for (let end = 1; end <= bytes.length; end++) {
      assert.equal(isWholeEffects(bytes.subarray(0, end)), ends.includes(end));
    }
  }
});

Deno.test("a piece with REPLCONF, or with bytes that are no command, is not whole", () => {
  const asking = encodeCommands([
    ["SET", "a", "1"],
    ["REPLCONF", "GETACK", "*"],
  ]);
  assert(!isWholeEffects(asking));
  for (const text of ["\n", "PING\r\n", "*0\r\n", "*1\r\n$04\r\nPING\r\n"]) {
    assert(!isWholeEffects(new TextEncoder().encode(text)), text);
  }
});
