import assert from "node:assert/strict";
import { shortenSlices } from "../../../_support/simulation/slices.ts";
import { run, serverTest } from "../../search/catalog/_server.ts";

async function populate(node) {
  await node.call("EVAL", "for i=1,40000 do redis.call('SET',i,i) end", 0);
  shortenSlices(node);
}

serverTest(
  "a synchronous flush serves others, and replies when its memory is free",
  async (node, world) => {
    await populate(node);
    const client = await node.connect();
    client.post("FLUSHALL", "SYNC");
    await world.run(1);
    assert.match(await run(node, "CLIENT LIST"), /wait=work/);
    assert.equal(await run(node, "DBSIZE"), 0);
    assert.equal(await client.reply(), "OK");
    assert.equal(node.server.core.x.retiredCount(), 0);
  },
);

serverTest(
  "without the memory to park its client, a flush runs at once and succeeds",
  async (node) => {
    await populate(node);
    const { x } = node.server.core;
    let failures = 0;
    Object.defineProperty(x, "frameSaveTemporary", {
      value: () => (failures++, 0),
    });
    assert.equal(await run(node, "FLUSHALL SYNC"), "OK");
    assert.equal(failures, 1);
    assert.equal(x.retiredCount(), 0);
  },
);
