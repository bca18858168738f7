/** A snapshot keeps the active times of consumers outside the stream, and the tools pass them on. */

import assert from "node:assert/strict";
import { NOTHING_WHOLE, transfer } from "../unit/types/suite/_transfer.ts";
import { SeededRandom, testSeed } from "../_support/mod.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const INTAKES = {
  "one payload": {
    ...NOTHING_WHOLE,
    wholeBytesMax: 9999,
    payloadBytesMax: 9999,
  },
  "pieces or chunks": NOTHING_WHOLE,
};

for (const [way, intake] of Object.entries(INTAKES)) {
  Deno.test(`a consumer that never read stays inactive when its stream is sent as ${way}`, async () => {
    const [source, target] = [await LocalNode.start(), await LocalNode.start()];
    for (const key of ["empty", "filled"]) {
      source.run("XGROUP", "CREATE", key, "g", "0", "MKSTREAM");
      source.run("XGROUP", "CREATECONSUMER", key, "g", "idle");
    }
    source.run("XADD", "filled", "1", "f", "v");
    source.run("XREADGROUP", "GROUP", "g", "busy", "STREAMS", "filled", ">");
    target.run("REPLCONF", "capa", "relay");
    await transfer(source, target, new SeededRandom(testSeed()), intake);
    assert.equal(
      target.run("XINFO", "CONSUMERS", "empty", "g")[0].at(-1),
      "-1",
    );
    assert.deepEqual(target.state(), source.state());
  });
}
