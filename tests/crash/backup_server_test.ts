/**
 * Point-in-time restore of one server under load, while `aikv-backup` is killed and its
 * directory fails. `AIKV_BACKUP_KILLS` sets the number of kills.
 */

import { strict as assert } from "node:assert";
import { caughtUp, infoField, until } from "../_support/contents.ts";
import {
  findFreePort,
  sampled,
  scaled,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
  type TestServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import {
  Ledger,
  makeMistake,
  TestArchive,
  untilArchived,
  urlOf,
} from "../e2e/_backup.ts";

/** The holds must keep the log, because the backlog is too small for that. */
const SMALL_BACKLOG = ["--repl-backlog-size", "16384", "--save", ""];

for (const engine of sampled(["memory", "lsm"], ["lsm"])) {
  Deno.test(`${engine}: a FLUSHALL is undone although the backup is killed and its storage fails`, async () => {
    const random = new SeededRandom(testSeed());
    await using server = await startServer({
      options: [...SMALL_BACKLOG, "--storage-engine", engine],
    });
    const directory = `${await temporaryDirectory()}/archive`;
    const archive = new TestArchive(directory);
    await using ledger = new Ledger([server]);
    const times: number[] = [];
    for (let kills = scaled(2, "AIKV_BACKUP_KILLS"); kills > 0; kills--) {
      await using doomed = archive.follow(server, "--snapshot-every", "1s");
      await doomed.untilPrinted(/can be restored/);
      await sleep(random.integer(0, 1500));
      await doomed.end("SIGKILL");
      await ledger.advance();
      times.push(Date.now());
    }
    await using backup = archive.follow(server, "--spool", "1kb");
    await untilArchived(server, backup);
    // A file in place of this folder makes every upload fail.
    await Deno.rename(`${directory}/incomplete`, `${directory}.moved`);
    await until(
      "the folder is blocked",
      () =>
        Deno.remove(`${directory}/incomplete`).catch(() => {})
          .then(() => Deno.writeTextFile(`${directory}/incomplete`, ""))
          .then(() => true, () => false),
    );
    await backup.untilPrinted(/Storing the log of the server failed/);
    const mistakeMs = await makeMistake(ledger, [server]);
    await Deno.remove(`${directory}/incomplete`);
    await untilArchived(server, backup);
    for (const timeMs of [mistakeMs, times[0]]) {
      await archive.restore(server, timeMs);
      await ledger.assertRestored([server], timeMs);
    }
    assert.equal(await backup.end("SIGTERM"), 0, backup.text);
    assert.deepEqual((await archive.list()).gaps, []);
    await archive.expect(0, "verify");
  });
}

Deno.test("the log continues on a promoted replica, with the times of the writes that it missed", async () => {
  const options = [...SMALL_BACKLOG, "--repl-diskless-sync-delay", "0"];
  await using master = await startServer({ options });
  await using replica = await startServer({
    options: [...options, "--replicaof", "127.0.0.1", String(master.port)],
  });
  using ofMaster = await master.connect();
  using ofReplica = await replica.connect();
  await caughtUp(ofMaster, ofReplica);
  // A write is acknowledged when the replica has it, as in a cluster.
  await ofMaster.call("CONFIG", "SET", "min-replicas-to-acknowledge", "1");
  const archive = new TestArchive(await temporaryDirectory());
  await using ledger = new Ledger([master, replica]);
  await using backup = archive.follow(master);
  await untilArchived(replica, backup);
  assert.equal(await ofMaster.call("WAIT", 2, 1), 1);
  backup.signal("SIGSTOP");
  await ledger.advance();
  const unreadMs = Date.now();
  await ledger.advance();
  master.signal("SIGKILL");
  await master.waitForExit();
  await ofReplica.call("REPLICAOF", "NO", "ONE");
  backup.signal("SIGCONT");
  const mistakeMs = await makeMistake(ledger, [replica]);
  await untilArchived(replica, backup);
  for (const timeMs of [unreadMs, mistakeMs]) {
    await archive.restore(replica, timeMs);
    await ledger.assertRestored([replica], timeMs);
  }
});

Deno.test("writes beyond archive-buffer-size leave a gap that is listed and refused", async () => {
  await using server = await startServer({
    options: [...SMALL_BACKLOG, "--archive-buffer-size", "100kb"],
  });
  using client = await server.connect();
  const archive = new TestArchive(await temporaryDirectory());
  await using first = archive.follow(server);
  await first.untilPrinted(/can be restored/);
  assert.equal(await first.end("SIGTERM"), 0, first.text);
  for (let index = 0; index < 100; index++) {
    await client.call("SET", `key${index}`, "x".repeat(10_000));
  }
  const lostTime = new Date().toISOString();
  assert.equal(await infoField(client, "backup_pending_bytes"), "102400");
  assert(Number(await infoField(client, "repl_backlog_histlen")) < 150_000);
  await using second = archive.follow(server);
  await second.untilPrinted(/has a gap[^]*is complete/);
  const { windows, gaps } = await archive.list();
  assert.equal(windows.length, 2);
  assert.match(gaps[0].reasons.join(), /archive-buffer-size/);
  const target = ["--to", urlOf(server), "--replace"];
  assert.match(
    await archive.expect(3, "restore", ...target, "--time", lostTime),
    /Cannot restore[^]*Gap:[^]*archive-buffer-size/,
  );
  assert.match(await archive.expect(0, "restore", ...target), /100 keys/);
});

Deno.test("the log continues after a restart with all data, and a restart with older data is a gap", async () => {
  const port = findFreePort();
  const options = ["--dir", await temporaryDirectory(), "--save", "3600 1"];
  const archive = new TestArchive(await temporaryDirectory());
  await using first = await startServer({ port, options });
  await using backup = archive.follow(first);
  await backup.untilPrinted(/can be restored/);
  const increment = async (server: TestServer) => {
    using client = await server.connect();
    await client.call("INCR", "count");
    return await untilArchived(server, backup);
  };
  await increment(first);
  await first.stop();
  await using second = await startServer({ port, options });
  const timeMs = await increment(second);
  assert.doesNotMatch(backup.text, /has a gap/);
  second.signal("SIGKILL");
  await second.waitForExit();
  await using third = await startServer({ port, options });
  await untilArchived(third, backup);
  const { gaps } = await archive.list();
  assert.match(gaps[0].reasons.join(), /does not continue the archived log/);
  // The archive has the write that the server has lost.
  await archive.restore(third, timeMs);
  using client = await third.connect();
  assert.equal(await client.call("GET", "count"), "2");
});
