/**
 * The two promises to users of earlier releases: their data open whole, and the changelog
 * names what they can no longer use. `record.ts` adds a release.
 */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { readCopy } from "../../src/cluster/catalog/node/copy_file.ts";
import { ExpiryIndex } from "../../src/persistence/lsm/expiry_index.ts";
import { decodeMark } from "../../src/persistence/lsm/mod.ts";
import { timeKey } from "../../src/persistence/lsm/spaces.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";
import {
  bytes,
  indexEntries,
  openStore,
} from "../unit/persistence/lsm/_store.ts";
import { readData, rewrite, startOn, until, writeData } from "./_data.ts";
import { collectNames, type Names } from "./_names.ts";

const GOLDEN = fileURLToPath(new URL("golden", import.meta.url));
const RELEASES = [...Deno.readDirSync(GOLDEN)]
  .filter(({ isDirectory }) => isDirectory).map(({ name }) => name).sort();

const read = (release: string, name: string) =>
  JSON.parse(Deno.readTextFileSync(`${GOLDEN}/${release}/${name}.json`));

/**
 * Keys that cannot be replayed as they were. Without an RDB base nothing tells a log of
 * the first release from one of the second, so they are reported instead.
 */
const IN_DOUBT: Readonly<Record<string, readonly string[]>> = {
  "c51d6d7 aof_commands": [
    ...["base:changed-stream", "log:changed-json", "log:changed-stream"],
  ],
  "c51d6d7 lsm": ["log:changed-json", "log:changed-stream"],
};

async function copyOfArchive(path: string): Promise<TestArchive> {
  const archive = new TestArchive(await temporaryDirectory());
  await cp(`${GOLDEN}/${path}`, archive.place, { recursive: true });
  return archive;
}

for (const release of RELEASES) {
  const recorded: Record<string, Record<string, string>> = read(
    release,
    "data",
  );
  for (const [form, expected] of Object.entries(recorded)) {
    Deno.test(`the ${form} directory of ${release} opens whole, and again after a rewrite and more writes`, async () => {
      const directory = await temporaryDirectory();
      await cp(`${GOLDEN}/${release}/${form}`, directory, { recursive: true });
      await using server = await startOn(directory, form);
      if (form.startsWith("cluster")) {
        await until(server, ["CLUSTER", "INFO"], /cluster_state:ok/);
      }
      const data = await readData(server, "blessed" in expected);
      assert.doesNotMatch(server.logs, /CRITICAL/);
      const inDoubt = IN_DOUBT[`${release} ${form}`] ?? [];
      for (const key of inDoubt) {
        assert(server.logs.includes(`Check key "${key}" in database 0`), key);
      }
      const doubted = inDoubt.map((key) => [`0 ${key}`, data[`0 ${key}`]]);
      assert.deepEqual(data, { ...expected, ...Object.fromEntries(doubted) });

      using client = await server.connect();
      if (form !== "rdb") await rewrite(server);
      await writeData(client, "new");
      const more = await readData(server, "blessed" in expected);
      await client.call("DEBUG", form === "rdb" ? "RELOAD" : "LOADAOF");
      assert.deepEqual(await readData(server, "blessed" in expected), more);
      assert.doesNotMatch(server.logs, /CRITICAL|Check key "new/);
    });
  }
  if (!existsSync(`${GOLDEN}/${release}/backup.json`)) continue;
  Deno.test(`the backup archive of ${release} is verified and restored whole`, async () => {
    const archive = await copyOfArchive(`${release}/backup`);
    await using server = await startServer();
    await archive.expect(0, "verify");
    await archive.expect(0, "restore", "--to", urlOf(server));
    assert.deepEqual(await readData(server, true), read(release, "backup"));
  });
}

// From 0.5.0 on, a store has no stale entries, and is marked as exact.
for (const release of ["c51d6d7", "acacf855", "dc183fd2", "76842b24"]) {
  for (const form of ["lsm", "lsm_paged"]) {
    const source = `${GOLDEN}/${release}/${form}/lsm`;
    if (!existsSync(source)) continue;
    Deno.test(`the ${form} store of ${release} sheds stale expiry entries, and no others`, async () => {
      const directory = await temporaryDirectory();
      await cp(source, directory, { recursive: true });
      const store = await openStore(new DenoFiles(), {}, directory);
      const mark = decodeMark(store.mark)!;
      const needed = indexEntries(store);
      assert.ok(needed.length >= 3, `${needed}`);
      const stale = store.beginBatch(store.epoch + 1);
      for (const entry of [...needed, "1 deleted", "1 base:text"]) {
        const [whenMs, name] = entry.split(" ");
        const { space } = mark.databases[0];
        stale.put(timeKey(space, BigInt(whenMs) - 1n, bytes(name)), bytes(""));
      }
      await stale.commit();

      const index = new ExpiryIndex(store, mark, BigInt(`0x${mark.seed}`));
      assert.ok(index.wantsCheckpoint);
      const batch = index.beginBatch();
      batch.delete(bytes("\0\0\0\0unused"));
      await batch.commit();
      assert.deepEqual(indexEntries(store), needed);
      await store.close();
    });
  }
}

Deno.test("a stream that dc183fd2 has paged takes many pending entries", async () => {
  const directory = await temporaryDirectory();
  await cp(`${GOLDEN}/dc183fd2/lsm_paged`, directory, { recursive: true });
  await using server = await startOn(directory, "lsm_paged");
  using client = await server.connect();
  const key = "base:stream";
  await client.pipeline(Array(3000).fill(["XADD", key, "9-*", "f", "v"]));
  await client.call("XREADGROUP", "GROUP", "group", "bob", "STREAMS", key, ">");
  await rewrite(server);
  await client.call("DEBUG", "LOADAOF");
  assert.deepEqual(
    await client.call("XPENDING", key, "group"),
    [3001, "2-1", "9-2999", [["ada", "1"], ["bob", "3000"]]],
  );
});

for (const release of RELEASES) {
  const source = `${GOLDEN}/${release}/cluster_catalog`;
  if (!existsSync(source)) continue;
  Deno.test(`the cluster catalog of ${release} keeps its user and its option`, async () => {
    const directory = await temporaryDirectory();
    await cp(source, directory, { recursive: true });
    const { items } = readCopy(
      new DenoFiles(),
      `${directory}/nodes.conf.catalog`,
    );
    assert(items.some(({ entry }) => entry?.name === "app"));
    await using server = await startOn(directory, "cluster_catalog");
    await until(server, ["CLUSTER", "INFO"], /cluster_state:ok/);
    using client = await server.connect();
    assert.deepEqual(await client.call("CONFIG", "GET", "slowlog-max-len"), [
      "slowlog-max-len",
      "77",
    ]);
    await client.call("AUTH", "app", "secret");
    assert.equal(await client.call("GET", "base:text"), "hello");
    await assert.rejects(client.call("GET", "log:text"), /NOPERM/);
  });
}

Deno.test("a log that 76842b24 wrote across a jump of the clock is restored to its end", async () => {
  const archive = await copyOfArchive("76842b24/backup_jump");
  await using server = await startServer();
  using client = await server.connect();
  const to = ["--to", urlOf(server)];
  const [, skipped] = /jumped from (\S+)/.exec(
    await archive.expect(0, "verify"),
  );
  const time = new Date(Date.parse(skipped) + 60_000).toISOString();
  assert.match(
    await archive.expect(3, "restore", ...to, "--time", time),
    /Use --offset/,
  );
  await archive.expect(0, "restore", ...to);
  assert.equal(await client.call("GET", "key"), "last");
});

Deno.test("backups that 76842b24 took out of order are kept, and a new one is the latest", async () => {
  const archive = await copyOfArchive("76842b24/backup_ahead");
  await using server = await startServer();
  using client = await server.connect();
  const to = ["--to", urlOf(server), "--replace"];
  assert.match(await archive.expect(3, "verify"), /opposite order/);
  assert.match(
    await archive.expect(3, "restore", ...to),
    /which backup is the latest/,
  );
  await client.call("SET", "key", "new");
  await archive.expect(
    0,
    "snapshot",
    "--from",
    urlOf(server),
    "--keep",
    "7d",
    "--adopt",
  );
  const [, time] = /Restorable: (\S+)/.exec(await archive.expect(0, "verify"));
  // They were taken from two servers.
  const [, source] = /Source: +(\S+),/.exec(
    await archive.expect(3, "restore", ...to, "--time", time),
  );
  await archive.expect(0, "restore", ...to, "--time", time, "--source", source);
  assert.equal(await client.call("GET", "key"), "last");
  await archive.expect(0, "restore", ...to);
  assert.equal(await client.call("GET", "key"), "new");
});

Deno.test("every public name that is gone is under Removed in the changelog", async () => {
  const present = await collectNames(repositoryRoot);
  const changelog = await Deno.readTextFile(`${repositoryRoot}/CHANGELOG.md`);
  const removed = changelog.split(/^#+ /m)
    .filter((part) => part.startsWith("Removed\n")).join("");
  const listed = new Set(removed.match(/`[^`]+`/g)?.join(" ").split(/[`\s]+/));
  const unlisted = RELEASES.flatMap((release) =>
    Object.entries(read(release, "names") as Names).flatMap(([kind, names]) =>
      names.filter((name) => !present[kind]?.includes(name))
        // A name may follow its owner, as a flag follows its program.
        .filter((name) => !listed.has(name.split(" ").at(-1)))
        .map((name) => `${release}, ${kind}: ${name}`)
    )
  );
  assert.deepEqual(unlisted, []);
});
