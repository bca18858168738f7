/**
 * The snapshot of a `redis-server`, read in pieces of any size and sent to other servers
 * key by key, makes the same data there.
 */

import { strict as assert } from "node:assert";
import { DEFAULT_TARGET_LIMITS } from "../../src/tools/common/cluster/target_limits.ts";
import {
  type SnapshotReader,
  writingCommands,
} from "../../src/tools/follow/cluster/snapshot/snapshot_reader.ts";
import {
  type Argument,
  interoperabilityTest,
  isErrorValue,
  printableBytes,
  type RespClient,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import { startCodec } from "../_support/rdb_codec.ts";
import { dataDigest } from "./_digest.ts";
import { startPair } from "./_pair.ts";
import { KINDS, valueCommands } from "./_values.ts";

const KEYS_A_KIND = 12;

/** Commands for all keys of a snapshot that comes in pieces. */
function commandsOf(
  snapshot: Uint8Array,
  reader: SnapshotReader,
  pieceBytes: () => number,
): Argument[][] {
  const commands: Argument[][] = [];
  for (let at = 0; !reader.isOver;) {
    const piece = snapshot.subarray(at, at + pieceBytes());
    reader.add(piece);
    at += piece.length;
    for (let key = reader.next(); key !== undefined; key = reader.next()) {
      const copy = (part: Argument) =>
        part instanceof Uint8Array ? part.slice() : part;
      commands.push(
        ["SELECT", key.db],
        ...writingCommands(key, false).map((one) => one.map(copy)),
      );
    }
    assert(at <= snapshot.length);
    if (piece.length === 0) break;
  }
  assert(reader.isOver, "the end was not found");
  return commands;
}

async function load(client: RespClient, commands: Argument[][]): Promise<void> {
  await client.call("SELECT", 0);
  await client.call("FLUSHALL");
  for (const { value, raw } of await client.pipeline(commands)) {
    assert(!isErrorValue(value), printableBytes(raw));
  }
}

interoperabilityTest(
  "the keys of a snapshot are the same wherever they are sent",
  async () => {
    await using pair = await startPair();
    using redis = await pair.reference.connect();
    using aikv = await pair.subject.connect();
    const codec = await startCodec();
    const seed = testSeed();
    const random = new SeededRandom(seed);
    for (const db of [0, 7]) {
      await redis.call("SELECT", db);
      for (const kind of KINDS) {
        for (let i = 0; i < KEYS_A_KIND; i++) {
          const key = `${kind}:${i}:${"name".repeat(random.integer(0, 20))}`;
          await redis.pipeline(valueCommands(random.fork(), kind, key));
          if (random.chance(0.3)) await redis.call("EXPIRE", key, 10_000);
        }
      }
    }
    const expected = await dataDigest(redis);
    assert.equal(await redis.call("SAVE"), "OK");
    const snapshot = await Deno.readFile(
      `${pair.reference.directory}/dump.rdb`,
    );
    for (
      const [wholeBytesMax, pieceBytesMax] of [
        [2 ** 20, 2 ** 20],
        [0, 100],
        [100, 5000],
      ]
    ) {
      const what = `seed ${seed}, ${wholeBytesMax}, ${pieceBytesMax}`;
      const commands = commandsOf(
        snapshot,
        await codec.openSnapshot({ ...DEFAULT_TARGET_LIMITS, wholeBytesMax }),
        () => random.integer(1, pieceBytesMax),
      );
      const arePieces = commands.some(([name]) => name === "HMSET");
      assert.equal(arePieces, pieceBytesMax < snapshot.length, what);
      for (const client of [redis, aikv]) {
        await load(client, commands);
        assert.equal(await dataDigest(client), expected, what);
      }
    }
  },
);
