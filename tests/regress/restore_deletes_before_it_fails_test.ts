/** `restore --replace` emptied its target and then failed, or left things out without a word. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";
import { shared } from "../_support/shared.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";
import { follow } from "../e2e/_moving.ts";
import { fixtureOf } from "../unit/types/suite/_fixtures.ts";
import { largeValue } from "../unit/types/suite/_large.ts";

const options = ["--enable-debug-command", "yes", "--save", ""];

/** Runs commands on a new connection, and returns the last reply. */
async function run(server, ...commands) {
  using client = await server.connect();
  let reply;
  for (const one of commands) {
    reply = await client.call(
      ...typeof one === "string" ? one.split(" ") : one,
    );
  }
  return reply;
}

const sourceOf = (engine) =>
  shared(() =>
    startServer({ options: [...options, "--storage-engine", engine] })
  );
const SOURCES = { memory: sourceOf("memory"), lsm: sourceOf("lsm") };

async function backUp(commands, engine = "memory") {
  const source = await SOURCES[engine]();
  const digest = await run(source, "FLUSHALL", ...commands, "DEBUG DIGEST");
  const archive = new TestArchive(await temporaryDirectory());
  await archive.expect(0, "snapshot", "--from", urlOf(source));
  return { archive, digest };
}

const STREAM = [...largeValue(fixtureOf("stream"), "key:stream", 3 * 2 ** 20)];

Deno.test("a stream above proto-max-bulk-len is restored, also after the target's idle timeout", async () => {
  const { archive, digest } = await backUp(["DEBUG POPULATE 1000", ...STREAM]);
  await using target = await startServer({
    options: [...options, "--proto-max-bulk-len", "1mb", "--timeout", "1"],
  });
  await using restore = archive.start(
    "restore",
    "--to",
    urlOf(target),
    "--replace",
  );
  await restore.untilPrinted(/Using the snapshot/);
  restore.signal("SIGSTOP");
  using idle = await target.connect();
  await assert.rejects(idle.readReply(60_000), /closed/);
  await run(target, "CONFIG SET timeout 60");
  restore.signal("SIGCONT");
  assert.equal(await restore.end(), 0, restore.text);
  assert.match(restore.text, /Restored 1,001 keys/);
  assert.equal(await run(target, "DEBUG DIGEST"), digest);
});

Deno.test("all that would stop a restore is reported before anything is deleted", async () => {
  const { archive } = await backUp([
    ...STREAM,
    ["RPUSH", "key:list", STREAM[0].at(-1).repeat(15)],
    "FT.CREATE i PREFIX 1 key: SCHEMA t TEXT",
    "SELECT 9",
    ["SET", "other\n", "v"],
  ]);
  await using target = await startServer({
    options: [
      ...options,
      "--databases",
      "4",
      "--maxmemory",
      "3mb",
      "--proto-max-bulk-len",
      "1mb",
    ],
  });
  const before = await run(
    target,
    "ACL SETUSER u on >p ~key:* +@all -xclaim -ft.create -function|flush",
    "SET precious 1",
    "DEBUG DIGEST",
  );
  const to = [
    "--to",
    `redis://u:p@127.0.0.1:${target.port}`,
    "--replace",
    "--force",
  ];
  const text = await archive.expect(3, "restore", ...to);
  for (
    const problem of [
      /may not write the key "other\\n"/,
      /needs a proto-max-bulk-len of 3mb for the key "key:list"/,
      /keys in database 9/,
      /refuses XCLAIM: NOPERM/,
      /refuses FT.CREATE: NOPERM/,
      /refuses FUNCTION: NOPERM/,
      /needs a maxmemory of about/,
    ]
  ) assert.match(text, problem);
  await run(target, "ACL SETUSER u -multi +function");
  assert.match(
    await archive.expect(3, "restore", ...to),
    /permissions be checked/,
  );
  assert.equal(await run(target, "DEBUG DIGEST"), before);
});

for (const engine of ["memory", "lsm"]) {
  Deno.test(`${engine}: the maxmemory that a refusal names is enough, and not far too much`, async () => {
    const fill =
      "for i = 1, 5e4 do redis.call('ZADD', 'z', i, 'm' .. i) redis.call('HSET', 'h', 'f' .. i, i) end";
    const { archive, digest } = await backUp([
      "DEBUG POPULATE 30000",
      "SETRANGE zeros 4000000 x",
      ["EVAL", fill, "0"],
    ], engine);
    await using target = await startServer({
      options: [
        ...options,
        "--maxmemory",
        "8mb",
        "--maxmemory-policy",
        "allkeys-lru",
      ],
    });
    const to = ["--to", urlOf(target), "--replace"];
    const [, megabytes] = /maxmemory of about (\d+)mb/.exec(
      await archive.expect(3, "restore", ...to),
    );
    assert.match(
      await archive.expect(1, "restore", ...to, "--force"),
      /Warning: .*evicted/s,
    );
    await run(target, `CONFIG SET maxmemory ${megabytes}mb`);
    await archive.expect(0, "restore", ...to);
    assert.equal(await run(target, "DEBUG DIGEST"), digest);
    const [, used] = /used_memory:(\d+)/.exec(await run(target, "INFO memory"));
    assert(
      megabytes < 1.3 * used / 2 ** 20 + 2,
      `${megabytes} MB for ${used} bytes`,
    );
  });
}

Deno.test("a different index is refused or replaced, and a rule that a cluster cannot keep is named", async () => {
  const { archive } = await backUp([
    "FT.CREATE i SCHEMA t TEXT",
    ...["a", "b", "{a}sum"].map((key) => `TS.CREATE ${key}`),
    ...["b", "{a}sum"].map((key) =>
      `TS.CREATERULE a ${key} AGGREGATION sum 10`
    ),
  ]);
  await using cluster = await TestCluster.create(2);
  const [, node] = cluster.nodes;
  await run(node, "FT.CREATE i SCHEMA n NUMERIC");
  const to = ["--to", urlOf(node)];
  assert.match(
    await archive.expect(3, "restore", ...to),
    /different search index "i"/,
  );
  const text = await archive.expect(4, "restore", ...to, "--replace");
  assert.deepEqual(text.match(/rule from \S+ to \S+/g), [
    'rule from "a" to "b"',
  ]);
  assert.deepEqual(await run(node, "FT._DUMP"), [
    "FT.CREATE i SCHEMA t TEXT".split(" "),
  ]);
  assert.deepEqual(
    await run(node, "TS.MADD a 1 5 a 11 6", "TS.RANGE {a}sum - +"),
    [[0, "5"]],
  );
});

Deno.test("an index with SKIPINITIALSCAN has its keys, and BLESS flags are set or named", async () => {
  const { archive } = await backUp([
    "FT.CREATE i skipinitialscan SCHEMA t TEXT",
    "HSET a t word",
    "SELECT 3",
    "SET b 1",
    "BLESS SET b NO-EVICT",
  ]);
  await using target = await startServer({ options });
  await run(target, "ACL SETUSER u on >p ~* +@all -bless");
  const url = `redis://u:p@127.0.0.1:${target.port}`;
  assert.match(
    await archive.expect(4, "restore", "--to", url),
    /BLESS flags of keys: NOPERM/,
  );
  await archive.expect(0, "restore", "--to", urlOf(target), "--replace");
  assert.deepEqual(await run(target, "FT.SEARCH i word NOCONTENT"), [1, "a"]);
  assert.deepEqual(await run(target, "SELECT 3", "BLESS SCAN 0 NO-EVICT"), [
    "0",
    ["b"],
  ]);
});

Deno.test("aikv-follow into a cluster also fills such an index and sets BLESS flags", async () => {
  await using source = await startServer({
    options: [...options, "--repl-diskless-sync-delay", "0"],
  });
  await using cluster = await TestCluster.create(1);
  const [target] = cluster.nodes;
  await run(
    source,
    "FT.CREATE i SKIPINITIALSCAN SCHEMA t TEXT",
    "HSET a t word",
    "BLESS SET a NO-EVICT",
  );
  const { code, text } = await follow(
    source,
    target,
    "--until-synced",
    "--force",
  );
  assert.equal(code, 0, text);
  assert.deepEqual(await run(target, "FT.SEARCH i word NOCONTENT"), [1, "a"]);
  assert.deepEqual(await run(target, "BLESS SCAN 0 NO-EVICT"), ["0", ["a"]]);
});

Deno.test("large values pass limits that the user cannot see, and maxmemory-clients", async () => {
  const { archive, digest } = await backUp([
    ...STREAM,
    ...largeValue(fixtureOf("string"), "text", 6 * 2 ** 20),
  ]);
  for (
    const [rules, ...limit] of [
      ["-config -replconf", "--proto-max-bulk-len", "1mb"],
      ["-keys", "--maxmemory-clients", "4mb"],
    ]
  ) {
    await using target = await startServer({ options: [...options, ...limit] });
    await run(target, `ACL SETUSER u on >p ~* +@all ${rules}`);
    await archive.expect(
      0,
      "restore",
      "--to",
      `redis://u:p@127.0.0.1:${target.port}`,
      "--replace",
    );
    assert.equal(await run(target, "DEBUG DIGEST"), digest);
  }
});

Deno.test("the lsm-max-disk that a refusal names is enough, also for a target that is full", async () => {
  const fill =
    "for i = 1, 3e4 do redis.call('HSET', i, 't', redis.sha1hex(i)) end";
  const { archive, digest } = await backUp([
    "FT.CREATE i SCHEMA t TEXT",
    ["EVAL", fill, "0"],
  ]);
  await using target = await startServer({
    options: [...options, "--storage-engine", "lsm", "--lsm-max-disk", "1mb"],
  });
  const to = ["--to", urlOf(target), "--replace"];
  const [, size] = /lsm-max-disk of about (\d+mb)/.exec(
    await archive.expect(3, "restore", ...to),
  );
  // Twice the limit, in bytes that do not compress.
  const ballast = Array.from(
    { length: 32 * parseInt(size) },
    (
      _,
      index,
    ) => [`ballast${index}`, crypto.getRandomValues(new Uint8Array(65_536))],
  );
  await run(target, `CONFIG SET lsm-max-disk ${size}`, [
    "MSET",
    ...ballast.flat(),
  ]);
  await until(
    "the disk is full",
    async () => /disk_limit_reached:1/.test(await run(target, "INFO")),
  );
  await archive.expect(0, "restore", ...to);
  await run(target, "CONFIG SET maxmemory-policy allkeys-lru");
  await archive.expect(0, "restore", ...to);
  assert.equal(await run(target, "DEBUG DIGEST"), digest);
});
