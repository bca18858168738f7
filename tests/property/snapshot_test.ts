/**
 * A snapshot is what the data were when it began, whatever commands do while it
 * is serialised: it is loaded into another server, and the digests compared.
 */

import { strict as assert } from "node:assert";
import { Snapshots } from "../../src/persistence/mod.ts";
import {
  checksumBytes,
  END_BYTES,
  headerBytes,
} from "../../src/persistence/rdb/bytes.ts";
import {
  bytesToLatin1,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { Draw } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { DirectClient } from "./_direct_client.ts";
import { DATABASES, loadFile, randomWrite } from "./_writes.ts";

const ROUNDS = scaled(12, "AIKV_PROPERTY_ROUNDS");
const SETTINGS = {
  "enable-debug-command": "yes",
  "hash-max-listpack-entries": "4",
  "zset-max-listpack-entries": "4",
  "set-max-listpack-entries": "4",
  "set-max-intset-entries": "4",
  "list-max-listpack-size": "3",
  "list-compress-depth": "1",
};

async function digestOf(client: TestClient): Promise<string> {
  return (await client.send("DEBUG DIGEST")).slice(1).trim();
}

/** Runs a write of any type's fixture, on one of about `keys` keys. */
function writeAnyType(
  client: DirectClient,
  random: SeededRandom,
  keys: number,
): void {
  const { folder: own, writes } = random.pick(FIXTURES);
  const key = (folder: string = own): string =>
    `${folder}:${random.integer(0, Math.ceil(keys / FIXTURES.length))}`;
  client.run(...random.pick(writes)(new Draw(random, key)));
}

/** Serialises with `during` called between the steps; the whole file. */
async function serialise(
  server: TestServer,
  random: SeededRandom,
  during: () => Promise<void>,
): Promise<Uint8Array<ArrayBuffer>> {
  const { core } = server.server;
  const snapshot = new Snapshots(core, 16).begin("rdb", "none");
  const { databaseKeys, volatileKeys } = snapshot;
  const pieces: Uint8Array<ArrayBuffer>[] = [headerBytes({
    createdSeconds: 1,
    usedMemoryBytes: 1,
    isAofBase: false,
    libraries: [],
    databaseKeys,
    volatileKeys,
  })];
  for (let hasMore = true; hasMore;) {
    await during();
    hasMore = snapshot.step(() => true, random.integer(1, 4));
    pieces.push(snapshot.pending().slice());
    snapshot.drop();
  }
  assert.equal(snapshot.keysDone, snapshot.keysTotal);
  snapshot.close();
  pieces.push(END_BYTES.slice(), checksumBytes(0n));
  return new Uint8Array(await new Blob(pieces).arrayBuffer());
}

Deno.test("a snapshot is what the data were when it began, whatever happens meanwhile", async () => {
  const seed = testSeed();
  const path = await Deno.makeTempFile({ prefix: "aikv-snapshot-" });
  try {
    const random = new SeededRandom(seed);
    const server = await TestServer.start(SETTINGS);
    const client = server.connect();
    const reader = server.connect();
    const direct = new DirectClient(server);
    server.server.keyspace.isExpiryPaused = true;
    for (let round = 0; round < ROUNDS; round++) {
      const keys = random.pick([10, 100, 400]);
      const change = async (commands: number) => {
        const all = Array.from(
          { length: commands },
          () => randomWrite(random, (n) => `k:${n % (keys + 1)}`),
        );
        // An empty piece would end the connection.
        if (commands > 0) await client.send(...all);
        assert.equal(client.isClosed, false);
        for (let i = 0; i < commands; i += 3) {
          writeAnyType(direct, random, keys);
        }
      };
      await change(keys * 10);
      const expected = await digestOf(reader);
      const bytes = await serialise(server, random, async () => {
        await change(random.integer(0, 12));
        if (random.chance(0.05)) await server.elapse(100);
        const { keyspace } = server.server;
        for (let db = 0; db < DATABASES; db++) {
          keyspace.expireDue(db, () => true);
          keyspace.expireDueFields(db, () => true);
        }
      });
      await Deno.writeFile(path, bytes);
      const other = await TestServer.start(SETTINGS);
      other.server.keyspace.isExpiryPaused = true;
      loadFile(other, path);
      assert.equal(
        await digestOf(other.connect()),
        expected,
        `seed ${seed}, round ${round}`,
      );
      assert.equal(other.server.core.x.databasesCheck(), 0);
    }
    assert.equal(server.server.core.x.databasesCheck(), 0);
    // No document is left that nobody can reach.
    assert.equal(await reader.send("FLUSHALL ASYNC"), "+OK\r\n");
    server.server.keyspace.freeAllRetired(0);
    assert.equal(server.server.json.count, 0);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("snapshots that were given up, however many, do not show in the next one", async () => {
  const path = await Deno.makeTempFile({ prefix: "aikv-snapshot-" });
  try {
    const random = new SeededRandom(testSeed());
    const server = await TestServer.start(SETTINGS);
    const client = server.connect();
    const writes = (count: number) =>
      Array.from({ length: count }, (_, i) => `SET k:${i} ${i}`);
    await client.send(...writes(300));
    const snapshots = new Snapshots(
      server.server.core,
      16,
    );
    for (let i = 0; i < 70; i++) {
      const snapshot = snapshots.begin("rdb", "none");
      snapshot.step(() => true, random.integer(1, 5));
      await client.send(`SET k:${i} again`, `SET new:${i} 1`, `DEL k:${i + 1}`);
      snapshot.close();
    }
    const expected = await digestOf(client);
    const bytes = await serialise(server, random, () => Promise.resolve());
    await Deno.writeFile(path, bytes);
    const other = await TestServer.start(SETTINGS);
    loadFile(other, path);
    assert.equal(await digestOf(other.connect()), expected);
  } finally {
    await Deno.remove(path);
  }
});

/** Values that take many pieces, each in a command that is not too long. */
const LARGE: readonly ((n: number) => string)[] = [
  (n) => `RPUSH k:list ${n} ${"x".repeat(n % 50)}`,
  (n) => `SADD k:set m:${n} n:${n}`,
  (n) => `SADD k:timed m:${n} n:${n}`,
  (n) => `ZADD k:zset ${n % 97} m:${n} ${n / 3} n:${n}`,
  (n) => `HSET k:hash f:${n} ${n} g:${n} 1`,
  (n) => `XADD k:stream ${n + 1}-1 field ${n}`,
  (n) => `ARSET k:array ${n % 3 * 9000 + n} ${n} v:${n}`,
];
const ROUNDS_OF_LARGE = 2000;

/** Makes the values, some of whose fields and members expire, and entries of which are pending. */
async function writeLarge(client: TestClient): Promise<void> {
  for (const write of LARGE) {
    const all = Array.from({ length: ROUNDS_OF_LARGE }, (_, n) => write(n));
    await client.send(...all);
  }
  await client.send(
    "ARSEEK k:array 77",
    "HPEXPIREAT k:hash 9000000000000 FIELDS 2 f:7 g:1999",
    "PEXPIREAT k:hash 9000000000001",
    "SPEXPIREAT k:timed 9000000000000 MEMBERS 2 m:7 n:1999",
    ...["one", "two"].flatMap((group) => [
      `XGROUP CREATE k:stream ${group} 0`,
      `XREADGROUP GROUP ${group} a COUNT 100 STREAMS k:stream >`,
      `XREADGROUP GROUP ${group} b COUNT 100 STREAMS k:stream >`,
      `XGROUP CREATECONSUMER k:stream ${group} c`,
    ]),
  );
}

const LARGE_QUESTIONS = [
  "DEBUG DIGEST",
  "PEXPIRETIME k:hash",
  "HPEXPIRETIME k:hash FIELDS 3 f:7 g:7 g:1999",
  "SPEXPIRETIME k:timed MEMBERS 3 m:7 n:7 n:1999",
  "XINFO GROUPS k:stream",
  "XPENDING k:stream one - + 300 a",
  "ARNEXT k:array",
];

Deno.test("large values that are written as commands, piece by piece, are what they were when that began", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  for (let round = 0; round < ROUNDS / 4; round++) {
    const server = await TestServer.start(SETTINGS);
    const client = server.connect();
    await writeLarge(client);
    const { core } = server.server;
    const before = await client.send(...LARGE_QUESTIONS);
    const snapshot = new Snapshots(core, 16).begin("commands", "none");
    let text = "";
    let steps = 0;
    for (let hasMore = true; hasMore; steps++) {
      hasMore = snapshot.step(() => true, 1);
      text += bytesToLatin1(snapshot.pending());
      snapshot.drop();
      if (!random.chance(0.05)) continue;
      const write = random.pick(LARGE);
      await client.send(
        write(ROUNDS_OF_LARGE + steps),
        `SET other:${steps} 1`,
        ...random.chance(0.2) ? ["SPOP k:set 500", "HDEL k:hash f:1"] : [],
        ...random.chance(0.05) ? ["DEL k:list", "UNLINK k:zset"] : [],
      );
    }
    snapshot.close();
    assert(steps > LARGE.length * 4, "nothing was written in pieces");
    const other = (await TestServer.start(SETTINGS)).connect();
    const replies = await other.sendRaw(text);
    assert.equal(/^-/m.test(replies), false, `seed ${seed}, round ${round}`);
    assert.equal(
      await other.send("SELECT 0", ...LARGE_QUESTIONS),
      `+OK\r\n${before}`,
      `seed ${seed}, round ${round}`,
    );
  }
});
