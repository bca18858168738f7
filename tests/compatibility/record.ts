/**
 * Records what a release has stored and named, for the tests beside this file. Give it
 * a checkout of the release in which `deno task build` has run:
 *
 *   deno run --allow-all tests/compatibility/record.ts CHECKOUT NAME
 *
 * It writes `golden/NAME`: a data directory of each form, what the release answered
 * about each before it stopped (`data.json`), and its public names (`names.json`).
 * If the release has `aikv-backup`, `backup` is an archive and `backup.json` its data.
 * `backup_ahead` and `backup_jump` are archives that it wrote under a wrong clock.
 * If it has a cluster catalog, that holds a user and an option. `shards` is a
 * stopped cluster of three nodes.
 */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { startServer } from "../_support/mod.ts";
import { BackupProcess, untilArchived, urlOf } from "../e2e/_backup.ts";
import {
  FORMS,
  readData,
  rewrite,
  startOn,
  until,
  writeData,
} from "./_data.ts";
import { collectNames } from "./_names.ts";
import { recordShards } from "./_shards.ts";

/** Fills a directory; half of the data are in a base or in tables, half in the log. */
async function record(binary: string, form: string, hasBless: boolean) {
  const directory = `${golden}/${form}`;
  await Deno.mkdir(directory);
  await using server = await startOn(directory, form, binary);
  using client = await server.connect();
  if (form.startsWith("cluster")) {
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await until(server, ["CLUSTER", "INFO"], /cluster_state:ok/);
  }
  if (form === "cluster_catalog") {
    await client.call("CONFIG", "SET", "slowlog-max-len", 77);
    await client.call(
      "ACL",
      "SETUSER",
      "app",
      "on",
      ">secret",
      "~base:*",
      "+get",
    );
  }
  await writeData(client, "base");
  if (form !== "rdb") await rewrite(server);
  await writeData(client, "log");
  if (form === "rdb") await client.call("SAVE");
  const data = await readData(server, hasBless);
  // An orderly end might move the log into tables.
  server.signal("SIGKILL");
  // A node makes a new one.
  if (form.startsWith("cluster")) {
    await Deno.remove(`${directory}/store/secret`);
  }
  return data;
}

function backUp(command: string, archive: string, server) {
  const places = ["--archive", `${golden}/${archive}`, "--from", urlOf(server)];
  return new BackupProcess(
    [command, ...places, "--compress"],
    {},
    `${checkout}/`,
  );
}

/** A master's clock jumps 30 days ahead, and then its replica takes over with the true time. */
async function recordWrongClock() {
  const binary = `${checkout}/bin/aikv-server`;
  const options = [
    "--enable-debug-command",
    "yes",
    "--repl-diskless-sync-delay",
    "0",
  ];
  await using master = await startServer({ binary, options });
  await using replica = await startServer({ binary, options });
  using first = await master.connect();
  using second = await replica.connect();
  await second.call("REPLICAOF", "127.0.0.1", master.port);
  await until(replica, ["INFO"], /master_link_status:up/);
  await using backup = backUp("run", "backup_jump", master);
  await backup.untilPrinted(/can be restored/);
  const snapshot = async (server) => {
    await using once = backUp("snapshot", "backup_ahead", server);
    assert.equal(await once.end(), 0, once.text);
  };
  await first.call("DEBUG", "ADVANCE-CLOCK", 30 * 86_400_000);
  await first.call("SET", "key", "ahead");
  await snapshot(master);
  await first.call("WAIT", 1, 0);
  master.signal("SIGKILL");
  await second.call("REPLICAOF", "NO", "ONE");
  await backup.untilPrinted(/Reading the log .* works again/);
  await second.call("SET", "key", "last");
  await snapshot(replica);
  assert.equal(await backup.end("SIGTERM"), 0, backup.text);
}

/** Fills an archive; half of the data are in a snapshot, half in the log. */
async function recordBackup() {
  await using server = await startServer({
    binary: `${checkout}/bin/aikv-server`,
  });
  using client = await server.connect();
  await writeData(client, "base");
  await using backup = backUp("run", "backup", server);
  await backup.untilPrinted(/can be restored/);
  await writeData(client, "log");
  await untilArchived(server, backup);
  assert.equal(await backup.end("SIGTERM"), 0, backup.text);
  return await readData(server, true);
}

if (Deno.args.length !== 2) throw new Error("expected CHECKOUT and NAME");
const checkout = resolve(Deno.args[0]);
const golden = fileURLToPath(
  new URL(`golden/${Deno.args[1]}`, import.meta.url),
);
// Fails if it exists: what a release has written never changes.
await Deno.mkdir(golden);
const write = (name: string, value: unknown) =>
  Deno.writeTextFile(
    `${golden}/${name}.json`,
    `${JSON.stringify(value, null, 2)}\n`,
  );

const names = await collectNames(checkout);
await write("names", names);
const data: Record<string, Record<string, string>> = {};
for (const form of Object.keys(FORMS)) {
  if (form === "cluster" && !names.options.includes("cluster-store")) continue;
  if (
    form === "cluster_catalog" && !existsSync(`${checkout}/src/cluster/catalog`)
  ) continue;
  if (form === "lsm_paged" && !names.options.includes("lsm-paging-threshold")) {
    continue;
  }
  const hasBless = names.commands.includes("bless");
  data[form] = await record(`${checkout}/bin/aikv-server`, form, hasBless);
}
await write("data", data);
await write("shards", await recordShards(`${golden}/shards`, checkout));
if (existsSync(`${checkout}/bin/aikv-backup`)) {
  await write("backup", await recordBackup());
  await recordWrongClock();
}
