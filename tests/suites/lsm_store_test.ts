/** The LSM store as an administrator sees it: files of all data, backups, care. */

import { strict as assert } from "node:assert";
import {
  type PlainValue,
  repositoryRoot,
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { fill, fillAllTypes, goCold, infoField, sets } from "./_engines.ts";

const LSM = ["--storage-engine", "lsm", "--maxmemory", "16mb"];
const OPTIONS = ["--enable-debug-command", "yes", "--save", ""];

function start(options: readonly string[]): Promise<TestServer> {
  return startServer({ options: [...OPTIONS, ...options] });
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!await condition()) await sleep(20);
}

/** The digest of all data that a server has which finds a file at its start. */
async function digestOf(
  file: string,
  options: readonly string[] = [],
): Promise<PlainValue> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-export-" });
  try {
    await Deno.copyFile(file, `${directory}/dump.rdb`);
    await using server = await start(["--dir", directory, ...options]);
    using client = await server.connect({ timeoutMs: 60_000 });
    await until(async () => await infoField(client, "loading") === "0");
    return await client.call("DEBUG", "DIGEST");
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** A server with data on disk, in memory and changed since. */
async function withData(client: RespClient): Promise<void> {
  await fillAllTypes(client);
  await goCold({ client, isLsm: true });
  await client.call("LSM", "EVICT");
  await client.call("APPEND", "s1", "changed since");
  await client.call("DEL", "s2", "json8");
  await client.call("SET", "new", "v", "EX", 1000);
}

Deno.test("SAVE and BGSAVE write all data of the LSM engine to an RDB file", async () => {
  await using server = await start(LSM);
  using client = await server.connect({ timeoutMs: 60_000 });
  await withData(client);
  const file = `${server.directory}/dump.rdb`;
  const digest = await client.call("DEBUG", "DIGEST");
  assert.equal(await client.call("SAVE"), "OK");
  assert.equal(await digestOf(file), digest);
  await Deno.remove(file);
  const isBusy = () => infoField(client, "aof_rewrite_in_progress");
  await until(async () => await isBusy() === "0");
  const begun = () =>
    server.logs.split("Background append only file rewriting started").length;
  const begunBefore = begun();
  await client.call("BGSAVE");
  // The checkpoint begins when the disk has the log; what is changed from then on
  // is not in the file.
  await until(() => Promise.resolve(begun() > begunBefore));
  await fill(client, sets("later", 1000));
  await client.call("FLUSHDB");
  await until(async () =>
    await infoField(client, "rdb_bgsave_in_progress") === "0"
  );
  assert.equal(await infoField(client, "rdb_last_bgsave_status"), "ok");
  assert.equal(await digestOf(file), digest);
  assert.equal(await client.call("DBSIZE"), 0);
});

Deno.test("LSM EVICT, COMPACT, SCRUB and STATS do what they say", async () => {
  await using server = await start(LSM);
  using client = await server.connect({ timeoutMs: 60_000 });
  const stats = async () => {
    const reply = await client.call("LSM", "STATS") as PlainValue[];
    return new Map(
      Array.from(
        { length: reply.length / 2 },
        (_, i) => [reply[2 * i], Number(reply[2 * i + 1])],
      ),
    );
  };
  await fill(client, sets("k", 2000));
  assert.equal(await client.call("LSM", "EVICT"), 0);
  await goCold({ client, isLsm: true });
  await client.call("GET", "k1");
  await client.call("SET", "k2", "changed");
  assert.equal(await client.call("LSM", "EVICT"), 1999);
  assert.equal(await client.call("LSM", "EVICT"), 0);
  assert.equal(await client.call("DBSIZE"), 2000);
  await client.call("DEL", "k3");
  await goCold({ client, isLsm: true });
  await client.call("LSM", "COMPACT");
  await until(async () => (await stats()).get("compact_in_progress") === 0);
  const compacted = await stats();
  // 1999 keys, and two entries of the store's own.
  assert.equal(compacted.get("level6_entries"), 2001);
  assert.equal(compacted.get("level6_tombstones"), 0);
  assert.equal(compacted.get("level0_tables"), undefined);
  const before = compacted.get("scrubbed_tables")!;
  await client.call("LSM", "SCRUB");
  await until(async () => (await stats()).get("tables_to_scrub") === 0);
  assert.ok((await stats()).get("scrubbed_tables")! > before);
  assert.equal((await stats()).get("corrupt_tables"), 0);
  assert.equal(await infoField(client, "lsm_corrupt_tables"), "0");
});

Deno.test("LSM BACKUP is protected as CONFIG SET dir is", async () => {
  await using server = await start(LSM);
  using client = await server.connect();
  for (const command of ["LSM BACKUP copy", "CONFIG SET dir /tmp"]) {
    await assert.rejects(
      client.call(...command.split(" ")),
      /not allowed|protected/,
    );
  }
  assert.equal(
    await Deno.stat(`${server.directory}/copy`).catch(() => "none"),
    "none",
  );
});

Deno.test("LSM BACKUP makes a store of its own, which a server opens", async () => {
  await using server = await start([
    ...LSM,
    ...["--enable-protected-configs", "local"],
  ]);
  using client = await server.connect({ timeoutMs: 60_000 });
  await withData(client);
  const digest = await client.call("DEBUG", "DIGEST");
  await client.call("LSM", "BACKUP", "copy");
  const status = () => infoField(client, "lsm_last_backup_status");
  await until(async () => await status() !== "running");
  assert.equal(await status(), "ok");
  await client.call("FLUSHALL");
  await using copy = await start([
    ...LSM,
    ...["--dir", server.directory, "--lsm-dir", "copy"],
  ]);
  using reader = await copy.connect({ timeoutMs: 60_000 });
  assert.equal(await reader.call("DEBUG", "DIGEST"), digest);
  await reader.call("SET", "written", "to the copy");
  assert.equal(await client.call("DBSIZE"), 0);
  // What is not new is left as it is, and the reply says so.
  for (
    const [path, problem] of [
      ["copy", /copy is not empty/],
      ["lsm", /lsm is not empty/],
      ["dump", /dump is not a directory/],
      ["/proc/none", /Cannot back up to that directory: /],
      ["", /invalid directory/],
    ] as const
  ) {
    await Deno.writeTextFile(`${server.directory}/dump`, "");
    await assert.rejects(client.call("LSM", "BACKUP", path), problem);
  }
  assert.equal(await status(), "ok");
});

Deno.test("with the memory engine, LSM says that there is no store", async () => {
  await using server = await start([]);
  using client = await server.connect();
  await assert.rejects(
    client.call("LSM", "EVICT"),
    /require storage-engine lsm/,
  );
  assert.equal(await infoField(client, "lsm_file_bytes"), "");
});

Deno.test("functions, and a log that is loaded again, survive checkpoints and restarts", async () => {
  await using server = await start(LSM);
  using client = await server.connect({ timeoutMs: 60_000 });
  const code = "#!lua name=mine\n" +
    "redis.register_function('one', function() return 1 end)";
  await client.call("FUNCTION", "LOAD", code);
  await withData(client);
  await client.call("SWAPDB", 0, 2);
  const digest = await client.call("DEBUG", "DIGEST");
  assert.equal(await client.call("DEBUG", "LOADAOF"), "OK");
  assert.equal(await client.call("DEBUG", "DIGEST"), digest);
  assert.equal(await client.call("FCALL", "one", 0), 1);
  const { directory } = server;
  const copy = await Deno.makeTempDir({ prefix: "aikv-restart-" });
  await client.send("SHUTDOWN").catch(() => {});
  await server.waitForExit();
  assert.equal(
    await Deno.stat(`${directory}/dump.rdb`).catch(() => "none"),
    "none",
  );
  await Deno.rename(`${directory}/lsm`, `${copy}/lsm`);
  await using again = await start([...LSM, "--dir", copy]);
  using reader = await again.connect({ timeoutMs: 60_000 });
  await until(async () => await infoField(reader, "loading") === "0");
  assert.equal(await reader.call("DEBUG", "DIGEST"), digest);
  assert.equal(await reader.call("FCALL", "one", 0), 1);
  await again.stop();
  await Deno.remove(copy, { recursive: true });
});

for (const appendonly of ["no", "yes"]) {
  const source = appendonly === "yes" ? "an append-only file" : "an RDB file";
  Deno.test(`the first start with the LSM engine takes over ${source} that is larger than memory`, async () => {
    await using server = await start(["--appendonly", appendonly]);
    using client = await server.connect({ timeoutMs: 60_000 });
    await fillAllTypes(client);
    for (let part = 0; part < 16; part++) {
      await fill(
        client,
        Array.from(
          { length: 1000 },
          (_, i) => ["SET", `${part}:${i}`, `${i}`.repeat(400)],
        ),
      );
    }
    const digest = await client.call("DEBUG", "DIGEST");
    if (appendonly === "no") await client.call("SAVE");
    // A log that somebody writes to is not taken over.
    await client.send("SHUTDOWN", "NOSAVE").catch(() => {});
    await server.waitForExit();
    const { directory } = server;
    const options = ["--dir", directory, "--appendonly", appendonly];
    for (let round = 0; round < 2; round++) {
      await using heir = await start([...LSM, ...options]);
      using reader = await heir.connect({ timeoutMs: 60_000 });
      await until(async () => await infoField(reader, "loading") === "0");
      assert.equal(await reader.call("DEBUG", "DIGEST"), digest);
      const used = Number(await infoField(reader, "used_memory"));
      assert.ok(used < 24 * 2 ** 20, `${used} bytes are in use`);
      const isTaken = /is new; importing the data/.test(heir.logs);
      assert.equal(isTaken, round === 0, heir.logs);
      await reader.send("SHUTDOWN").catch(() => {});
      await heir.waitForExit();
    }
  });
}

Deno.test("a takeover that is cut short begins anew", async () => {
  await using server = await start([]);
  using client = await server.connect({ timeoutMs: 60_000 });
  for (let part = 0; part < 20; part++) {
    const text = `${part}`.repeat(2000);
    await fill(
      client,
      Array.from({ length: 500 }, (_, i) => ["SET", `${part}:${i}`, text]),
    );
  }
  const digest = await client.call("DEBUG", "DIGEST");
  await client.call("SAVE");
  const { directory } = server;
  const options = [...LSM, "--dir", directory];
  const tables = () =>
    Array.from(Deno.readDirSync(`${directory}/lsm`))
      .filter(({ name }) => name.endsWith(".sst")).length;
  {
    await using heir = await start([...options, "--key-load-delay", "1000"]);
    await until(() => Promise.resolve(tables() > 0));
    assert.match(heir.logs, /is new; importing the data/);
    assert.doesNotMatch(heir.logs, /Imported .* into the LSM store/);
    heir.signal("SIGKILL");
    await heir.waitForExit();
  }
  await using heir = await start(options);
  using reader = await heir.connect({ timeoutMs: 60_000 });
  await until(async () => await infoField(reader, "loading") === "0");
  assert.match(heir.logs, /is new; importing the data/);
  assert.equal(await reader.call("DBSIZE"), 10_000);
  assert.equal(await reader.call("DEBUG", "DIGEST"), digest);
});

/** Runs `aikv-check` on a file or directory. */
async function check(
  ...args: string[]
): Promise<{ code: number; text: string }> {
  const { code, stdout } = await new Deno.Command(
    `${repositoryRoot}bin/aikv-check`,
    { args },
  ).output();
  return { code, text: new TextDecoder().decode(stdout) };
}

Deno.test("a damaged table is found by aikv-check, by a scrub and by who reads it, and repaired", async () => {
  await using server = await start(LSM);
  const store = `${server.directory}/lsm`;
  {
    using client = await server.connect({ timeoutMs: 60_000 });
    await fill(client, sets("k", 5000));
    await goCold({ client, isLsm: true });
    assert.match((await check(store)).text, /in use by a server/);
    await client.send("SHUTDOWN").catch(() => {});
    await server.waitForExit();
  }
  const sound = await check(store);
  assert.deepEqual({ code: sound.code }, { code: 0 }, sound.text);
  const table = Array.from(Deno.readDirSync(store))
    .find(({ name }) => name.endsWith(".sst"))!.name;
  {
    using file = await Deno.open(`${store}/${table}`, { write: true });
    await file.seek(2000, Deno.SeekMode.Start);
    await file.write(new Uint8Array(10));
  }
  const damaged = await check(store);
  assert.equal(damaged.code, 1);
  assert.match(damaged.text, new RegExp(`${table} is corrupt at byte`));
  await using again = await start([...LSM, "--dir", server.directory]);
  using client = await again.connect({ timeoutMs: 60_000 });
  await client.call("LSM", "SCRUB");
  await until(async () =>
    await infoField(client, "lsm_tables_to_scrub") === "0"
  );
  assert.equal(await infoField(client, "lsm_corrupt_table_names"), table);
  await assert.rejects(
    client.call("KEYS", "*"),
    /cannot be read from disk/,
  );
  assert.equal(await client.call("DBSIZE"), 5000);
  assert.equal(await client.call("SET", "new", "v"), "OK");
  const all = Array.from({ length: 5000 }, (_, i) => `k${i}`);
  const replies = await client.pipeline(all.map((name) => ["GET", name]));
  const before = all.filter((_, i) => replies[i].value.kind !== "error");
  assert.ok(before.length < 5000 && before.length > 4000, `${before.length}`);
  await client.send("SHUTDOWN").catch(() => {});
  await again.waitForExit();
  assert.equal((await check("--fix", store)).code, 1);
  const repaired = await check("--skip-damage", store);
  assert.equal(repaired.code, 0, repaired.text);
  assert.match(
    repaired.text,
    new RegExp(`has ${before.length} keys .* of 5000`),
  );
  const named = [...repaired.text.matchAll(/^Lost: database 0, key "(.*)"/gm)];
  assert.ok(named.length > 0, repaired.text);
  assert.deepEqual(named.filter(([, name]) => before.includes(name)), []);
  assert.equal((await check(store)).code, 0);
  await using healed = await start([...LSM, "--dir", server.directory]);
  using reader = await healed.connect({ timeoutMs: 60_000 });
  await until(async () => await infoField(reader, "loading") === "0");
  const names = await reader.call("KEYS", "k*") as string[];
  assert.deepEqual(names.sort(), before.sort());
  assert.equal(await reader.call("DBSIZE"), before.length + 1);
});

Deno.test("CONFIG SET maxmemory 0 gives the LSM engine its default limit", async () => {
  await using server = await start(LSM);
  using client = await server.connect({ timeoutMs: 60_000 });
  assert.equal(await client.call("CONFIG", "SET", "maxmemory", 0), "OK");
  assert.equal(await infoField(client, "maxmemory"), String(3 * 2 ** 30));
  // With a limit of 0, every write would start a checkpoint.
  await client.call("SET", "key", "value");
  await sleep(300);
  assert.equal(await infoField(client, "lsm_checkpoints"), "0");
});
