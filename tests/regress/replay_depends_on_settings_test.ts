/** A restore, a replica and a restart gave streams their own `stream-idmp-*` limits instead of the source's. */

import { strict as assert } from "node:assert";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";

/** Every setting that a write reads, other than those of encodings and sizes. */
const SETTINGS = `stream-idmp-duration 5000 stream-idmp-maxsize 150
  stream-node-max-entries 3 bf-error-rate 0.001 bf-initial-size 7
  bf-expansion-factor 3 cf-bucket-size 3 cf-initial-size 16 cf-max-iterations 5
  cf-expansion-factor 2 cf-max-expansions 64 ts-retention-policy 9000
  ts-duplicate-policy last ts-chunk-size-bytes 128 ts-encoding uncompressed
  ts-ignore-max-time-diff 5 ts-ignore-max-val-diff 2
  ts-compaction-policy sum:10m:1h`.split(/\s+/);

const WRITES = [
  ...Array.from({ length: 120 }, (_, n) => `XADD many IDMP p i${n} * f v`),
  "XADD auto IDMPAUTO limit MAXLEN ~ 0 LIMIT 5 * f v",
  ...["XADD set * f v", "XCFGSET set IDMP-DURATION 100"],
  ...[
    "XADD noted 9999999999999-1 f v",
    "XIDMPRECORD noted p i 9999999999999-1",
  ],
  ...Array.from({ length: 10 }, () => "XADD trimmed MAXLEN ~ 4 * f v"),
  ...Array.from({ length: 30 }, (_, n) => `BF.ADD bloom ${n}`),
  ...Array.from({ length: 30 }, (_, n) => `CF.ADD cuckoo ${n}`),
  ...["TS.ADD ts 1 1", "TS.ADD ts 1 2", "TS.ADD ts 3 3", "TS.ADD ts 50 9"],
];

async function stateOf(server) {
  const state = {};
  for (const key of ["many", "auto", "set", "noted", "trimmed"]) {
    const info = await server.call("XINFO", "STREAM", key);
    const names = key === "trimmed" ? /^length/ : /^(length|idmp|[ip]ids)/;
    state[key] = info.filter((_, at) => names.test(info[at - at % 2]));
  }
  for (const key of ["bloom", "cuckoo"]) {
    state[key] = await server.call("DUMP", key);
  }
  for (const key of ["ts", "ts_SUM_10"]) {
    const info = await server.call("TS.INFO", key);
    state[key] = [
      info.toSpliced(info.indexOf("memoryUsage"), 2),
      await server.call("TS.RANGE", key, "-", "+"),
    ];
  }
  return state;
}

Deno.test("replayed writes do not depend on the reader's settings", async () => {
  using _ = synchronousWasm();
  await simulate(async (world) => {
    const config = "appendonly yes\nrepl-diskless-sync-delay 0";
    const source = await world.start("source", config);
    const replica = await world.start("replica", config);
    const target = await world.start("target", config);
    await replica.call("REPLICAOF", source.host, source.port);
    await world.until(
      "it is in sync",
      async () => await replica.info("master_link_status") === "up",
    );
    const machine = new BackupMachine(world);
    const archive = ["--archive", "/archive"];
    const backup = machine.start("run", ...archive, "--from", source.host);
    await world.run(5000);
    await source.call("CONFIG", "SET", ...SETTINGS);
    for (const line of WRITES) await source.call(...line.split(" "));
    await world.run(5000);
    backup.interrupt();
    await world.until("it has ended", () => backup.exitCode !== undefined);
    const restore = machine.start("restore", ...archive, "--to", target.host);
    await world.until("it has ended", () => restore.exitCode !== undefined);
    assert.equal(restore.exitCode, 0, restore.output);

    const expected = await stateOf(source);
    assert.deepEqual(await stateOf(target), expected, "the restore");
    assert.deepEqual(await stateOf(replica), expected, "the replica");
    source.kill();
    await source.start();
    assert.deepEqual(await stateOf(source), expected, "the restart");
  });
});
