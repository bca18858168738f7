/** A library's database on a disk that fills up. */

import { strict as assert } from "node:assert";
import { randomBytes } from "node:crypto";
import { FileError } from "../../../../src/base/file_error.ts";
import { memoryStreams } from "../../../../src/base/memory_stream.ts";
import { RespClient, RespError } from "../../../../src/base/resp/client.ts";
import { serve } from "../../../../src/bin/serve.ts";
import { browserPlatform } from "../../../../src/platform/browser/mod.ts";
import { Guest } from "../../../../npm/owner/guest.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { repositoryRoot } from "../../../_support/mod.ts";

const MIB = 1024 * 1024;
const REPLY_MS_MAX = 60_000;
/** In place of the reply of a command whose connection was closed. */
const UNKNOWN = "unknown";

interface Database extends AsyncDisposable {
  call(...words: (string | number)[]): Promise<string>;
  /** False if it stays open. */
  close(): boolean;
  advance(ms: number): void;
}

/** Text that does not compress. */
const noise = (bytes: number): string =>
  randomBytes(bytes).toString("base64").slice(0, bytes);

async function open(
  files: MemoryFiles,
  appendfsync: string = "always",
): Promise<Database> {
  const read = (path: string) => Deno.readFileSync(repositoryRoot + path);
  const guest = new Guest(browserPlatform(files, read), files, {});
  const server = await serve(guest.platform, [
    ...["--port", "0", "--save", "", "--appendonly", "yes"],
    ...["--appendfsync", appendfsync],
  ]);
  let client: RespClient | undefined;
  guest.onExit = () => client?.close();
  return {
    async call(...words) {
      if (client === undefined) {
        const [own, servers] = memoryStreams();
        server.clients.admit(servers);
        client = new RespClient(own, REPLY_MS_MAX, 16 * MIB);
      }
      try {
        const reply = await client.call(...words.map(String));
        if (reply instanceof RespError) return reply.text;
        return reply instanceof Uint8Array
          ? new TextDecoder().decode(reply)
          : String(reply);
      } catch {
        client.close();
        client = undefined;
        return UNKNOWN;
      }
    },
    close: () =>
      server.lifecycle.shutdown({ save: false, now: true, force: false }) ===
      "ending",
    advance: (ms) => server.debug.advanceTime(ms),
    async [Symbol.asyncDispose]() {
      guest.exit(1);
      await guest.released;
    },
  };
}

function diskOf(bytes: number): MemoryFiles {
  const files = new MemoryFiles();
  files.roomBytes = bytes;
  return files;
}

const afterPowerCut = (files: MemoryFiles): Promise<Database> =>
  open(files.afterCrash(() => 0));

/** Adds keys until one is refused, and returns how many there are. */
async function fill(db: Database, bytes: number): Promise<number> {
  for (let count = 0;; count++) {
    const reply = await db.call("SET", `k${count}`, noise(bytes));
    if (reply === "OK") continue;
    assert.match(reply, /^MISCONF The disk or the storage quota is full/);
    assert.equal(await db.call("EXISTS", `k${count}`), "0");
    return count;
  }
}

for (const policy of ["always", "everysec", "no"]) {
  Deno.test(`one key can be saved for ever on a small disk (${policy})`, async () => {
    const files = diskOf(MIB);
    await using db = await open(files, policy);
    let value = "";
    for (let n = 1; n <= 200; n++) {
      assert.equal(await db.call("SET", "k", value = noise(50_000)), "OK");
      assert.equal(await db.call("INCR", "n"), `${n}`);
    }
    assert(db.close());
    await using again = await afterPowerCut(files);
    assert.equal(await again.call("GET", "k"), value);
    assert.equal(await again.call("GET", "n"), "200");
  });
}

Deno.test("a full disk refuses new data, and takes them again after deletions", async () => {
  const files = diskOf(2 * MIB);
  await using db = await open(files);
  const count = await fill(db, 20_000);
  assert(count > 35, `only ${count} keys fit`);
  const script = "return redis.call(unpack(ARGV))";
  assert.match(await db.call("EVAL", script, 0, "SET", "a", 1), /^MISCONF/);
  assert.equal(await db.call("PING"), "PONG");
  assert.equal(await db.call("EVAL", script, 0, "DEL", "k0"), "1");
  for (let n = 1; n < 15; n++) assert.equal(await db.call("DEL", `k${n}`), "1");
  assert.equal(await db.call("SET", "a", noise(20_000)), "OK");
  await using again = await afterPowerCut(files);
  assert.equal(await again.call("DBSIZE"), `${count - 15 + 1}`);
});

Deno.test("FLUSHALL and the end succeed when others have filled the disk", async () => {
  const files = diskOf(Infinity);
  await using db = await open(files);
  assert.equal(await db.call("SET", "large", noise(8 * MIB)), "OK");
  files.roomBytes = 0;
  assert.equal(await db.call("FLUSHALL"), "OK");
  assert.equal(await db.call("SET", "k", noise(MIB)), "OK");
  assert(db.close());
  await using again = await afterPowerCut(files);
  assert.equal(await again.call("RANDOMKEY"), "k");
  assert.equal(await again.call("DBSIZE"), "1");
});

Deno.test("behind a write that does not fit, a deletion is acknowledged only if it is saved", async () => {
  const files = diskOf(MIB);
  await using db = await open(files);
  await db.call("MSET", "a", 1, "b", 1, "brief", 1);
  await db.call("EXPIRE", "brief", 100);
  assert.equal(await db.call("SET", "large", noise(2 * MIB)), UNKNOWN);
  assert.match(await db.call("SET", "c", 1), /^MISCONF/);
  assert.equal(await db.call("DEL", "a"), UNKNOWN);
  db.advance(100_000);
  assert.equal(await db.call("GET", "brief"), "null");
  assert(!db.close());
  assert.equal(await db.call("DEL", "large"), "1");
  assert.equal(await db.call("SET", "c", 1), "OK");
  await using again = await afterPowerCut(files);
  assert.equal(await again.call("EXISTS", "a", "large"), "0");
  assert.equal(await again.call("EXISTS", "b", "c"), "2");
});

Deno.test("neither a power cut nor an error while space is freed loses or doubles a write", async () => {
  const value = noise(100_000);
  for (let failing = 0, total = 1; failing < total; failing++) {
    const files = diskOf(MIB / 2);
    const db = await open(files);
    const cuts: [disk: MemoryFiles, acknowledged: number][] = [];
    let [steps, acknowledged] = [0, 0];
    files.hook = (operation, path) => {
      if (path.includes("-0-0.") || operation === "read") return;
      // The first run has the power cuts, and each later one an error.
      if (failing === 0) cuts.push([files.afterCrash(() => 0), acknowledged]);
      if (++steps === failing) throw new FileError("ENOSPC", path);
    };
    for (let n = 0; n < 3; n++) {
      const script =
        "redis.call('SET', 'k', ARGV[1]) return redis.call('INCR', 'n')";
      const reply = await db.call("EVAL", script, 0, value);
      if (!/^\d+$/.test(reply)) break;
      acknowledged = Number(reply);
    }
    files.hook = () => {};
    if (failing === 0) {
      assert.equal(acknowledged, 3);
      assert.match(await db.call("INFO", "persistence"), /aof_rewrites:[1-9]/);
      total = steps + 1;
    }
    cuts.push([files.afterCrash(() => 0), acknowledged]);
    await db[Symbol.asyncDispose]();
    for (const [disk, least] of cuts) {
      disk.roomBytes = Infinity;
      await using again = await open(disk);
      const count = Number(await again.call("INCRBY", "n", 0));
      assert(
        [least, least + 1].includes(count),
        `${count} after ${least}, step ${failing}`,
      );
    }
  }
});
