/**
 * One flipped bit in any file that a server has written. The server refuses to start
 * and says why, or it runs, and each key is right or an error: it never crashes, hangs
 * or returns other data. Only the end of a log may be cut off, with a warning, as after
 * a power failure.
 */

import { strict as assert } from "node:assert";
import { FileStore } from "../../src/cluster/metadata_store/files/file_store.ts";
import {
  type Reading,
  StoreError,
} from "../../src/cluster/metadata_store/store.ts";
import { SystemRandom } from "../../src/platform/random.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import {
  type PlainValue,
  ReplyError,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { put } from "../unit/cluster/metadata_store/store_suite.ts";
import {
  checkpoint,
  filler,
  flipBit,
  LSM,
  pipeline,
  takeAllSlots,
  UNREADABLE,
  untilServing,
} from "./_damaged_store.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

/** Flips in each file, besides those that are aimed. */
const FLIPS = scaled(5, "AIKV_PROPERTY_ROUNDS");
const REFUSAL =
  /corrupt|missing|checksum|CRC|Bad file format|manifest|Unknown command|Cannot (read|repair) the AOF|Fatal error|Unexpected end|RDB/i;
const AOF = 'appendonly yes\nsave ""\n';

/** Commands that write a key of each type, whose name is the second word. */
function writes(world: World, part: number): string[][] {
  const text = (length: number) => filler(world).slice(0, length);
  return [
    ["SET", `long${part}`, text(5000)],
    ["SET", `timed${part}`, text(20), "EXAT", "4000000000"],
    ["INCRBY", `count${part}`, "12345"],
    ["RPUSH", `list${part}`, text(10), "7", text(100)],
    ["HSET", `hash${part}`, "a", text(10), "b", "1"],
    ["SADD", `set${part}`, "1", "2", "3"],
    ["ZADD", `zset${part}`, "1.5", text(10)],
    ["XADD", `stream${part}`, "1-1", "a", text(10)],
    ["JSON.SET", `json${part}`, "$", `{"a":[1,"${text(10)}"]}`],
  ];
}

async function rewrite(world: World, server: SimulatedServer) {
  await server.call("BGREWRITEAOF");
  await world.until(
    "rewritten",
    () => !server.server!.get(Storage).appendOnly.isRewriting,
  );
}

async function shutDown(world: World, server: SimulatedServer) {
  (await server.connect()).post("SHUTDOWN");
  await world.until("it has exited", () => !server.isAlive);
}

interface Kind {
  readonly settings: string;
  /** Files in which bits flip, and how many there are. */
  readonly paths: RegExp;
  readonly count: number;
  /** Runs after the first and the second of three parts of the data. */
  readonly between?: (world: World, server: SimulatedServer) => Promise<void>;
  /** Runs after the third. */
  readonly last?: Kind["between"];
}

const KINDS: Record<string, Kind> = {
  "an RDB file": { settings: "save 3600 1\n", paths: /dump\.rdb$/, count: 1 },
  "an append-only file": {
    settings: AOF,
    paths: /\.(rdb|aof|manifest)$/,
    count: 3,
    between: rewrite,
  },
  "a base of commands": {
    settings: `${AOF}aof-use-rdb-preamble no\n`,
    paths: /base\.aof$/,
    count: 1,
    last: rewrite,
  },
  "an LSM store and its log": {
    settings: LSM,
    paths: /(\.sst|CURRENT|MANIFEST-\d+|\.aof|\.manifest)$/,
    count: 6,
    between: checkpoint,
  },
  "the backup of an LSM store": {
    settings: `${LSM}enable-protected-configs yes\n`,
    paths: /^copy\/MANIFEST/,
    count: 1,
    last: async (world, server) => {
      await server.call("LSM", "BACKUP", "copy");
      await world.run(1000);
      const config = new TextDecoder().decode(
        server.files.readFile("/redis.conf"),
      );
      server.files.put(
        "/redis.conf",
        new TextEncoder().encode(`${config}lsm-dir copy\n`),
      );
    },
  },
  "the files of a cluster node": {
    settings: `${AOF}cluster-enabled yes\n`,
    paths: /nodes\.conf/,
    count: 4,
  },
};

/** Offsets and bits: random ones, and in a manifest those that leave it well-formed. */
function flipsOf({ random }: World, files: MemoryFiles, path: string) {
  const bytes = files.readFile(path);
  const flips = Array.from(
    { length: FLIPS },
    () => [random.integer(0, bytes.length - 1), random.integer(0, 7)],
  );
  const text = new TextDecoder("latin1").decode(bytes);
  const aimed = /(?<=seq )\d|(?<=type )i|(?<="node":"[a-f]*)\d/g;
  for (const { index } of text.matchAll(aimed)) flips.push([index, 0]);
  // In the last value of a log.
  if (path.endsWith(".aof")) flips.push([text.lastIndexOf('"]}') - 2, 0]);
  return flips;
}

/** Whether the server has started; if not, it has said why. */
async function starts(server: SimulatedServer): Promise<boolean> {
  try {
    await server.start();
    return true;
  } catch (error) {
    assert.match((error as Error).message, /did not start/);
    assert.match(server.log.slice(-3).join("\n"), REFUSAL);
    return false;
  }
}

for (const [name, kind] of Object.entries(KINDS)) {
  Deno.test(`a flipped bit in ${name} is an error or a refusal, never other data`, () =>
    simulate(async (world) => {
      const server = await world.start("a", kind.settings);
      const isNode = kind.settings.includes("cluster");
      if (isNode) await takeAllSlots(world, server);
      const reads: string[][] = isNode ? [["CLUSTER", "MYID"]] : [];
      for (let part = 0; part < 3; part++) {
        const commands = writes(world, part);
        for (const command of commands) await server.call(...command);
        reads.push(
          ...commands.map(([, key]) => ["DEBUG", "DIGEST-VALUE", key]),
        );
        await (part < 2 ? kind.between : kind.last)?.(world, server);
      }
      const expected = await pipeline(server, reads);
      const [absent] = await pipeline(server, [[
        "DEBUG",
        "DIGEST-VALUE",
        "none",
      ]]);
      const lastPartAt = reads.length - writes(world, 2).length;
      await shutDown(world, server);
      let sound = server.files;
      const paths = [...sound.contents.keys()].filter((path) =>
        kind.paths.test(path)
      );
      assert.equal(paths.length, kind.count, paths.join());

      const verify = (replies: PlainValue[], mayBeCutOff: boolean) => {
        for (const [index, reply] of replies.entries()) {
          if (reply instanceof ReplyError) {
            assert.match(reply.message, UNREADABLE);
          } else if (
            !mayBeCutOff || index < lastPartAt || `${reply}` !== `${absent}`
          ) {
            assert.deepEqual(reply, expected[index], reads[index].join(" "));
          }
        }
      };
      for (const path of paths) {
        for (const [offset, bit] of flipsOf(world, sound, path)) {
          world.note(`bit ${bit} of byte ${offset} of ${path} flips`);
          server.files = sound.afterCrash((limit) => limit - 1);
          server.log.length = 0;
          flipBit(server, path, offset, bit);
          if (!await starts(server)) continue;
          const isCutOff = path.endsWith("incr.aof") &&
            server.log.some((line) =>
              /bytes truncated from the last file/.test(line)
            );
          if (isNode) await untilServing(world, server);
          verify(await pipeline(server, reads), isCutOff);
          // What it makes of these files is right, too.
          if (path.endsWith(".manifest")) {
            await rewrite(world, server);
            await server.call("SET", "later", "v");
            await shutDown(world, server);
            await server.start();
            verify(await pipeline(server, reads), false);
            assert.equal(await server.call("GET", "later"), "v");
          }
          await world.run(200);
          assert.equal(await server.call("PING"), "PONG");
          if (!isNode) server.kill();
          else {
            // The cluster's store has moved on with the node.
            await shutDown(world, server);
            const identity = sound.readFile("nodes.conf");
            sound = server.files;
            sound.put("nodes.conf", identity);
          }
        }
      }
    }));
}

Deno.test("a flipped bit in the cluster's file store is an error, or costs only its last change", async () => {
  const random = new SeededRandom(testSeed());
  const open = (files: MemoryFiles) =>
    new FileStore("/stores/one", {
      files,
      random: new SystemRandom(),
      isOwn: false,
    });
  const sound = new MemoryFiles();
  sound.makeDirectory("/stores");
  const writer = open(sound);
  const states: Reading[] = [];
  for (let i = 0; i < 5; i++) {
    await put(writer, { [`key${i % 3}`]: `value${i}` });
    states.push(await writer.read(""));
  }
  await writer.close();
  const [[path, bytes]] = sound.contents;
  const lastLineAt = bytes.lastIndexOf(0x0a);
  for (let round = 0; round < 20 * FLIPS; round++) {
    const files = sound.afterCrash((limit) => limit - 1);
    const offset = random.integer(0, bytes.length - 1);
    files.damage(path, (data) => void (data[offset] ^= 1 << round % 8));
    const store = open(files);
    const found = await store.read("").catch((error) => error);
    await store.close();
    if (found instanceof StoreError) assert.match(found.message, /corrupt/);
    else {
      // A last line that is not whole is what a writer leaves that was killed.
      const state = states.at(offset >= lastLineAt ? -2 : -1);
      assert.deepEqual(found, state, `byte ${offset}`);
    }
  }
});
