/**
 * The two promises to users of earlier releases: their data open whole, and the names
 * that they use stay. `record.ts` adds a release.
 */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";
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
      if (form === "cluster") {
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
    const archive = new TestArchive(await temporaryDirectory());
    await cp(`${GOLDEN}/${release}/backup`, archive.place, { recursive: true });
    await using server = await startServer();
    await archive.expect(0, "verify");
    await archive.expect(0, "restore", "--to", urlOf(server));
    assert.deepEqual(await readData(server, true), read(release, "backup"));
  });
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

Deno.test("every public name of earlier releases is still there", async () => {
  const present = await collectNames(repositoryRoot);
  const missing = RELEASES.flatMap((release) =>
    Object.entries(read(release, "names") as Names).flatMap(([kind, names]) =>
      names.filter((name) => !present[kind]?.includes(name))
        .map((name) => `${release}, ${kind}: ${name}`)
    )
  );
  assert.deepEqual(missing, []);
});
