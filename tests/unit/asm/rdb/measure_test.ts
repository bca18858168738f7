/** How long a record is, told while it comes byte by byte. */
import { strict as assert } from "node:assert";
import { TestServer } from "../../commands/server_harness.ts";

const TEXT = [1, 97];
const EIGHT = [1, 2, 3, 4, 5, 6, 7, 8];
const ID = [...EIGHT, ...EIGHT];
const PENDING = [1, ...ID, ...EIGHT, 1];
/** Long enough for a length of two bytes, compressed, and an integer. */
const LONG = [0x40, 70, ...new Array<number>(70).fill(98)];
const PACKED = [0xc3, 3, 0x40, 70, 0, 98, 99];
const INTEGERS = [0xc0, 1, 0xc1, 1, 2, 0xc2, 1, 2, 3, 4];

/** Records by name, as Redis's rdb.h numbers them; all but the first byte of each. */
const RECORDS: Readonly<Record<string, readonly number[]>> = {
  "string": [0, ...TEXT, ...LONG],
  "compressed string": [0, ...PACKED, ...PACKED],
  "list": [1, ...TEXT, 4, ...LONG, ...INTEGERS],
  "set of nothing": [2, ...TEXT, 0],
  "sorted set with scores as text": [
    ...[3, ...TEXT, 3],
    ...[...TEXT, 1, 53, ...TEXT, 253, ...TEXT, 255],
  ],
  "hash": [4, ...TEXT, 2, ...TEXT, ...TEXT, ...LONG, ...PACKED],
  "sorted set": [5, ...TEXT, 2, ...TEXT, ...EIGHT, ...TEXT, ...EIGHT],
  "zipmap": [9, ...TEXT, ...LONG],
  "list of ziplists": [14, ...TEXT, 1, ...LONG],
  "stream of Redis 5": [
    ...[15, ...TEXT, 1, 16, ...ID, ...LONG, 1, 1, 1],
    ...[1, ...TEXT, 1, 1, ...PENDING, 1, ...TEXT, ...EIGHT, 1, ...ID],
  ],
  "stream of Redis 7.0": [
    ...[19, ...TEXT, 1, 16, ...ID, ...LONG, 1, 1, 1, 1, 1, 1, 1, 1],
    ...[2, ...TEXT, 1, 1, 1, ...PENDING, 1, ...TEXT, ...EIGHT, 1, ...ID],
    ...[...TEXT, 1, 1, 1, 0, 0],
  ],
  "stream of Redis 7.2": [
    ...[21, ...TEXT, 0, 1, 1, 1, 1, 1, 1, 1, 1],
    ...[1, ...TEXT, 1, 1, 1, 0, 1, ...TEXT, ...EIGHT, ...EIGHT, 0],
  ],
  "stream of Redis 8.6": [
    ...[26, ...TEXT, 0, 1, 1, 1, 1, 1, 1, 1, 1, 0],
    ...[9, 9, 2, ...TEXT, 2, ...TEXT, 1, 1, ...TEXT, 1, 1, ...TEXT, 0, 7, 7],
  ],
  "stream of Redis 8.8": [
    ...[27, ...TEXT, 0, 1, 1, 1, 1, 1, 1, 1, 1],
    ...[1, ...TEXT, 1, 1, 1, ...PENDING, 0, 1, ...ID],
    ...[9, 9, 1, ...TEXT, 1, ...TEXT, 1, 1, 7, 7],
  ],
  "hash with expiries": [24, ...TEXT, ...EIGHT, 1, 0x40, 80, ...TEXT, ...TEXT],
  "small hash with expiries": [25, ...TEXT, ...EIGHT, ...LONG],
  "key that expires and was used": [
    ...[252, ...EIGHT, 248, 0x40, 99, 249, 3],
    ...[0, ...TEXT, ...TEXT],
  ],
  "field of the file": [250, ...TEXT, ...LONG],
  "library": [245, ...LONG],
};

Deno.test("a record is whole with its last byte, and not before", async () => {
  const { core } = (await TestServer.start()).server;
  const { x } = core;
  for (const [name, record] of Object.entries(RECORDS)) {
    const bytes = Uint8Array.of(...record, 255, 255);
    const ptr = core.putBytes(bytes);
    for (const step of [1, 5]) {
      x.loadStep(ptr, 0, 1, 0);
      let length = 1;
      while (x.loadIsWhole(ptr, length) === 0) length += step;
      const isRight = length >= record.length && length < record.length + step;
      assert(isRight, `${name}: ${length}, not ${record.length}`);
    }
  }
});
