/** KEYS on a large store. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const KEYS = 60_000;
const PER_COMMAND = 2000;

function names(reply: string): string[] {
  return reply.split("\r\n").filter((line) => line.startsWith("k")).sort();
}

Deno.test("KEYS lets other clients run, and replies with the keys of one moment", async () => {
  const files = new MemoryFiles();
  const settings = { "storage-engine": "lsm", maxmemory: "1gb", save: "" };
  const test = await TestServer.start(settings, files, "aikv");
  const engine = await openEngine(test, files);
  assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
  test.stopRecording();
  const [lister, other] = [test.connect(), test.connect()];
  const until = async (isDone: () => boolean): Promise<void> => {
    for (let i = 0; !isDone(); i++) {
      assert.ok(i < 10_000, "the wait does not end");
      await test.elapse(1);
    }
  };
  const keys = Array.from({ length: KEYS }, (_, i) => `k${i}`);
  for (let i = 0; i < KEYS; i += PER_COMMAND) {
    await other.send(`MSET ${keys.slice(i, i + PER_COMMAND).join(" v ")} v`);
  }
  await other.send("LSM CHECKPOINT");
  await until(() => !test.server.get(Storage).appendOnly.isRewriting);
  assert.equal(engine.evictAll(), KEYS);
  await other.send("DEL k0", "PEXPIRE k1 1", "SET knew v");
  await test.elapse(10);

  let reply = await lister.send("KEYS *", "PING");
  await until(() => engine.keys.store.epoch === 2);
  assert.equal(await other.send("FLUSHALL", "SET klater v"), "+OK\r\n+OK\r\n");
  assert.equal(reply + await lister.receive(), "");
  for (let i = 0; !reply.endsWith("+PONG\r\n"); i++) {
    assert.ok(i < 10_000, "KEYS does not end");
    await test.elapse(1);
    reply += await lister.receive();
  }
  assert.ok(reply.startsWith(`*${KEYS - 1}\r\n`));
  assert.deepEqual(names(reply), [...keys.slice(2), "knew"].sort());
});
