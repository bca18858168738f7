import assert from "node:assert/strict";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { shortenSlices } from "../../../_support/simulation/slices.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { run, serverTest } from "../../search/catalog/_server.ts";

const DEBUG = "enable-debug-command yes\n";

const isSaving = (node) =>
  node.server.get(Storage).snapshots.isSavingInBackground;

async function fill(node, key) {
  const script = "for i=1,40000 do redis.call('HSET',KEYS[1],i,'value'..i) end";
  await node.call("EVAL", script, 1, key);
}

/** Starts a save and a write to `large`, which then waits. */
async function startWaiting(node) {
  const client = await node.connect();
  client.post("BGSAVE");
  client.post("HSET", "large", "new", "1");
  await client.reply();
  assert.match(await run(node, "CLIENT LIST"), /wait=snapshot/);
  return client;
}

serverTest(
  "a long string that is written in pieces is compressed",
  async (node, world) => {
    await run(node, "SETBIT bits 80000000 1");
    await run(node, "SETRANGE bits 65530 across-two-pieces");
    const digest = await run(node, "DEBUG DIGEST");
    await run(node, "BGSAVE");
    await world.until("the save has ended", () => !isSaving(node));
    assert(node.files.readFile("dump.rdb").length < 200_000);
    await restart(node);
    assert.equal(await run(node, "DEBUG DIGEST"), digest);
  },
  DEBUG,
);

serverTest(
  "records of any size wait behind an unfinished one",
  async (node, world) => {
    await fill(node, "large");
    await run(node, "CONFIG SET rdbcompression no");
    await run(node, "SETRANGE undeclared 20000000 x");
    await run(node, "DEBUG POPULATE 100000 key 100");
    const digest = await run(node, "DEBUG DIGEST");
    shortenSlices(node);
    const waiting = await startWaiting(node);
    const script =
      "redis.call('DEL','undeclared') for i=0,99999 do redis.call('DEL','key:'..i) end";
    await node.call("EVAL", script, 0);
    assert.equal(await waiting.reply(), 1);
    await world.until("the save has ended", () => !isSaving(node));
    await restart(node);
    assert.equal(await run(node, "DEBUG DIGEST"), digest);
  },
  `${DEBUG}busy-reply-threshold 100000000\n`,
);

serverTest(
  "a command that waits for a large value runs when the save is given up",
  async (node) => {
    shortenSlices(node);
    for (const command of ["BGSAVE CANCEL", "FLUSHALL"]) {
      await run(node, "DEL large");
      await fill(node, "large");
      const waiting = await startWaiting(node);
      await run(node, command);
      assert.equal(await waiting.reply(), 1);
      assert.equal(await run(node, "HGET large new"), "1");
    }
  },
  "busy-reply-threshold 100000000\n",
);

serverTest(
  "a slow output does not delay a command that waits for a large value",
  async (node) => {
    await fill(node, "large");
    await run(node, "SET other 1");
    await run(node, "CONFIG SET rdb-key-save-delay 1000000000");
    shortenSlices(node);
    const waiting = await startWaiting(node);
    await run(node, "SET other 2");
    assert.equal(await waiting.reply(), 1);
    assert(isSaving(node));
    await run(node, "BGSAVE CANCEL");
  },
);
