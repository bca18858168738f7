/** `aikv-backup` as its users run it: what it keeps, what it refuses, and how it connects. */

import { strict as assert } from "node:assert";
import { writeTlsFiles } from "../_support/certificates.ts";
import { TestCluster } from "../_support/cluster.ts";
import { infoField, until } from "../_support/contents.ts";
import {
  findFreePort,
  type RespClient,
  sleep,
  startServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { creation } from "../unit/types/suite/_commands.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { BackupProcess, TestArchive, untilArchived, urlOf } from "./_backup.ts";

const LIBRARY =
  "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";
const DEBUG = ["--enable-debug-command", "yes", "--databases", "64"];

async function newArchive(env?: Record<string, string>): Promise<TestArchive> {
  return new TestArchive(await temporaryDirectory(), env);
}

function filesBelow(folder: string): string[] {
  return [...Deno.readDirSync(folder)].flatMap(({ name, isDirectory }) =>
    isDirectory ? filesBelow(`${folder}/${name}`) : [`${folder}/${name}`]
  ).sort();
}

/** Creates the samples of every type, each type in a database of its own. */
async function createSamples(client: RespClient, firstDb: number) {
  for (const [index, fixture] of FIXTURES.entries()) {
    await client.call("SELECT", firstDb + index);
    await client.pipeline(creation(fixture));
  }
  await client.call("SELECT", 0);
}

for (const engine of ["memory", "lsm"]) {
  Deno.test(`${engine}: every type, all databases, functions and TTLs come back from the snapshot and the log`, async () => {
    await using source = await startServer({
      options: [...DEBUG, "--storage-engine", engine],
    });
    await using target = await startServer({ options: DEBUG });
    using client = await source.connect();
    using restored = await target.connect();
    await createSamples(client, 1);
    const archive = await newArchive();
    await using backup = archive.follow(source);
    await backup.untilPrinted(/can be restored/);
    await createSamples(client, 32);
    await client.call("FUNCTION", "LOAD", LIBRARY);
    await client.call("SWAPDB", 1, 63);
    // Its first TTL has passed when the log is replayed.
    await client.pipeline([
      ["MULTI"],
      ["SET", "renewed", 1, "PX", 1000],
      ["INCR", "renewed"],
      ["PERSIST", "renewed"],
      ["EXEC"],
    ]);
    const digest = await client.call("DEBUG", "DIGEST");
    await client.call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
    await client.call("SET", "brief", 1, "PX", 1000);
    await sleep(1000);
    await untilArchived(source, backup);
    const text = await archive.expect(0, "restore", "--to", urlOf(target));
    assert.match(text, /Left out 1 key whose TTL has passed/);
    assert.equal(await restored.call("DEBUG", "DIGEST"), digest);
    assert.equal(await restored.call("FCALL", "answer", 0), 42);
    await using small = await startServer();
    assert.match(
      await archive.expect(3, "restore", "--to", urlOf(small)),
      /keys in database 63/,
    );
  });
}

Deno.test("an offset restores the commands before it, and never half of a transaction", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const archive = await newArchive();
  await using backup = archive.follow(server);
  await backup.untilPrinted(/can be restored/);
  const replies = await client.pipeline([
    ["SET", "a", 1],
    ...[["MULTI"], ["INCR", "a"], ["INCR", "a"], ["EXEC"]],
    ["ROLE"],
    ["FLUSHALL"],
  ]);
  const role = new TextDecoder().decode(replies[5].raw);
  const offset = Number(/:(\d+)/.exec(role)![1]);
  await untilArchived(server, backup);
  for (const [wanted, value] of [[offset, "3"], [offset - 1, "1"]]) {
    const options = ["--to", urlOf(server), "--offset", `${wanted}`];
    assert.match(
      await archive.expect(0, "restore", ...options, "--replace"),
      new RegExp(`snapshot of 127.0.0.1:${server.port} from`),
    );
    assert.equal(await client.call("GET", "a"), value);
  }
});

Deno.test("damage is refused with its reason, and the target keeps its data", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const archive = await newArchive();
  await using backup = archive.follow(server, "--compress");
  await backup.untilPrinted(/can be restored/);
  const logs = () =>
    filesBelow(`${archive.place}/chains`)
      .filter((path) => /log\/\d+-\d+-(\d+)-(?!\1$)\d+$/.test(path));
  await until("there are three segments with writes", async () => {
    await client.call("INCR", "count");
    return logs().length >= 3;
  });
  assert.match(
    await archive.expect(3, "snapshot", "--from", urlOf(server)),
    /Another aikv-backup is writing/,
  );
  assert.equal(await backup.end("SIGTERM"), 0, backup.text);
  await client.call("SET", "count", "precious");
  const to = ["--to", urlOf(server)];
  assert.match(
    await archive.expect(3, "restore", ...to),
    /has 1 key.*--replace/,
  );
  const [chunk] = filesBelow(`${archive.place}/chunks`);
  const flip = (bytes: Uint8Array) => bytes.with(20, bytes[20] ^ 1);
  for (
    const [path, change, reason] of [
      [chunk, flip, /chunks.* does not match its checksum/],
      [chunk, undefined, /chunks.* is missing/],
      [logs()[1], (bytes: Uint8Array) => bytes.subarray(0, 30), /truncated/],
      [logs()[1], undefined, /the log of the server from .* is missing/],
    ] as const
  ) {
    const bytes = await Deno.readFile(path);
    if (change === undefined) await Deno.remove(path);
    else await Deno.writeFile(path, change(bytes));
    assert.match(await archive.expect(3, "verify"), reason);
    assert.match(
      await archive.expect(3, "restore", ...to, "--replace"),
      reason,
    );
    await Deno.writeFile(path, bytes);
  }
  await archive.expect(0, "verify");
  assert.equal(await client.call("GET", "count"), "precious");
  assert.match(
    await new TestArchive(`${archive.place}/chains`)
      .expect(3, "snapshot", "--from", urlOf(server)),
    /neither empty nor an archive/,
  );
});

Deno.test("lsm: a snapshot uploads only new tables, and a value larger than maxmemory comes back", async () => {
  const options = [...DEBUG, "--storage-engine", "lsm", "--maxmemory", "16mb"];
  await using server = await startServer({ options });
  using client = await server.connect({ timeoutMs: 60_000 });
  for (let batch = 0; batch < 40; batch++) {
    const elements = Array.from(
      { length: 10 },
      () => crypto.getRandomValues(new Uint8Array(60_000)),
    );
    await client.call("RPUSH", "large", ...elements);
  }
  const archive = await newArchive();
  const newMegabytes = async () => {
    const text = await archive.expect(0, "snapshot", "--from", urlOf(server));
    return Number(/([\d.]+) MB of them new/.exec(text)![1]);
  };
  await client.call("LSM", "COMPACT");
  await server.waitForLog(/Full compaction of the LSM store completed/);
  assert(await newMegabytes() > 20);
  await client.call("SET", "small", 1);
  assert(await newMegabytes() < 10);
  assert.equal(await infoField(client, "backup_holds"), "0");
  const digest = await client.call("DEBUG", "DIGEST");
  assert.match(
    await archive.expect(0, "prune", "--keep", "0.1s"),
    /Deleted [1-9]/,
  );
  assert.equal((await archive.list()).snapshots.length, 1);
  await archive.expect(0, "restore", "--to", urlOf(server), "--replace");
  assert.equal(await client.call("DEBUG", "DIGEST"), digest);
});

Deno.test("plain RDB files go into a cluster unless one is corrupt, and its snapshot into one server", async () => {
  const directory = await temporaryDirectory();
  await using server = await startServer();
  using client = await server.connect();
  const files: string[] = [];
  for (const key of ["a", "b"]) {
    await client.call("FLUSHALL");
    await client.call("JSON.SET", key, "$", "[1]");
    await client.call("SAVE");
    files.push(`${directory}/${key}.rdb`);
    await Deno.copyFile(`${server.directory}/dump.rdb`, files.at(-1)!);
  }
  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  const restore = async (code: number, ...more: string[]) => {
    const to = ["--to", urlOf(cluster.nodes[0]), "--work-dir", directory];
    const process = new BackupProcess([
      "restore",
      "--rdb",
      ...files,
      ...to,
      ...more,
    ]);
    assert.equal(await process.end(), code, process.text);
    return process.text;
  };
  assert.match(await restore(0, "--low-memory"), /Restored 2 keys/);
  assert.match(
    await restore(4, "--rdb", files[0], "--replace"),
    /Restored 2 keys.\nLeft out 1 key/,
  );
  await Deno.truncate(files[1], 100);
  assert.match(await restore(3, "--replace"), /b\.rdb cannot be loaded:\n.+/);
  using node = await cluster.nodes[0].connect();
  for (const key of ["a", "b"]) {
    assert.equal(await node.call("JSON.GET", key), "[1]");
  }
  assert.deepEqual(filesBelow(directory), files);
  const archive = await newArchive();
  await archive.expect(0, "snapshot", "--from", urlOf(cluster.nodes[1]));
  assert.match(
    await archive.expect(0, "restore", "--to", urlOf(server), "--replace"),
    /Restored 2 keys/,
  );
});

Deno.test("it connects through TLS as a user with the documented permissions, and reports its age", async () => {
  const directory = await temporaryDirectory();
  const [tlsPort, metricsPort] = [findFreePort(), findFreePort()];
  await using server = await startServer({
    options: [
      ...await writeTlsFiles(directory),
      ...["--tls-port", `${tlsPort}`, "--metrics-port", `${metricsPort}`],
    ],
  });
  using client = await server.connect();
  const rules = "+archive +ping +psync +replconf +cluster|nodes".split(" ");
  await client.call("ACL", "SETUSER", "backup", "on", ">geheim ß", ...rules);
  await client.call("ACL", "SETUSER", "admin", "on", ">ä", "~*", "+@all");
  await client.call("SET", "key", "value");
  const tls = ["cacert", "ca-cert", "cert", "cert", "key", "key"].map((
    name,
    i,
  ) => i % 2 === 0 ? `--${name}` : `${directory}/tls-${name}-file`);
  const url = (user: string) => `rediss://${user}:@localhost:${tlsPort}`;
  const from = ["--from", url("backup"), ...tls];
  const wrong = await newArchive({ AIKV_FROM_PASSWORD: "wrong" });
  assert.match(await wrong.expect(1, "run", ...from), /Authentication/);
  const archive = await newArchive({
    AIKV_FROM_PASSWORD: "geheim ß",
    AIKV_TO_PASSWORD: "ä",
  });
  await archive.expect(0, "snapshot", ...from);
  const response = await fetch(`http://127.0.0.1:${metricsPort}/metrics`);
  assert.match(
    await response.text(),
    /^aikv_backup_age_seconds{mode="once"} \d/m,
  );
  await client.call("DEL", "key");
  await archive.expect(0, "restore", "--to", url("admin"), ...tls);
  assert.equal(await client.call("GET", "key"), "value");
});

Deno.test("a damaged snapshot is bridged by an earlier one, and --full uploads it again", async () => {
  await using server = await startServer({
    options: ["--storage-engine", "lsm"],
  });
  using client = await server.connect();
  const archive = await newArchive();
  const chunks = () => filesBelow(`${archive.place}/chunks`);
  const snapshotAfter = async (key: string, ...options: string[]) => {
    await client.call("SET", key, 1);
    await using backup = archive.follow(server, ...options);
    await backup.untilPrinted(/is complete/);
    assert.equal(await backup.end("SIGTERM"), 0, backup.text);
  };
  await snapshotAfter("a");
  const before = chunks();
  await snapshotAfter("b", "--full");
  const added = chunks().filter((path) => !before.includes(path));
  for (const path of added) await Deno.truncate(path, 50);
  assert.match(
    await archive.expect(0, "restore", "--to", urlOf(server), "--replace"),
    /Using an earlier snapshot[^]*Restored 2 keys/,
  );
  for (const path of before) await Deno.truncate(path, 50);
  await snapshotAfter("c", "--full");
  assert.doesNotMatch(
    await archive.expect(0, "restore", "--to", urlOf(server), "--replace"),
    /damaged/,
  );
});
