/** A server says which data in its directory it does not load, and how to load them. */

import { strict as assert } from "node:assert";
import { startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const AOF = "--appendonly yes";
const LSM = "--storage-engine lsm";

/** Runs a server for some commands; returns its first number of keys and its log. */
async function run(dir: string, options: string, ...commands: string[]) {
  await using server = await startServer({
    options: [
      "--dir",
      dir,
      "--save",
      "",
      ...options.split(" ").filter(Boolean),
    ],
  });
  using client = await server.connect();
  const keys = await client.call("DBSIZE");
  for (const command of commands) await client.call(...command.split(" "));
  await server.stop();
  return { keys, log: server.logs };
}

Deno.test("an RDB file is loaded with appendonly yes, unless there is an AOF", async () => {
  const dir = await temporaryDirectory();
  await run(dir, "", "MSET a 1 b 2", "SAVE");
  const first = await run(dir, AOF, "DEL a b");
  assert.equal(first.keys, 2);
  assert.doesNotMatch(first.log, /is not loaded/);
  assert.match(
    (await run(dir, AOF, "SAVE")).log,
    /# Starting empty: dump.rdb is not loaded, because appendonlydir takes precedence.* move appendonlydir away/,
  );
  // Now the snapshot is empty, too.
  assert.doesNotMatch((await run(dir, AOF)).log, /is not loaded/);
});

Deno.test("an AOF that appendonly no leaves unread is reported", async () => {
  const dir = await temporaryDirectory();
  await run(dir, AOF, "SET a 1", "SAVE", "SET b 2");
  await Deno.utime(`${dir}/dump.rdb`, 1, 1);
  const reason = "appendonlydir is not loaded, because appendonly is no";
  const older = await run(dir, "");
  assert.equal(older.keys, 1);
  assert(older.log.includes(`# Starting with older data: ${reason}`));
  await Deno.remove(`${dir}/dump.rdb`);
  assert((await run(dir, "")).log.includes(`# Starting empty: ${reason}`));

  const { log } = await run(dir, LSM);
  assert.match(
    log,
    /# Starting empty: .* move lsm away, and start with appendonly yes/,
  );
  await Deno.rename(`${dir}/lsm`, `${dir}/away`);
  assert.equal((await run(dir, `${LSM} ${AOF}`)).keys, 2);
});

Deno.test("each engine reports the other's data", async () => {
  const dir = await temporaryDirectory();
  await run(dir, LSM);
  assert.match(
    (await run(dir, "", "SET a 1", "SAVE")).log,
    /# Starting empty: the LSM store in lsm is not loaded.*storage-engine lsm/,
  );
  assert.match(
    (await run(dir, LSM)).log,
    /# Starting empty: dump.rdb is not loaded, because lsm takes precedence/,
  );
});
