import { strict as assert } from "node:assert";
import { Reply } from "../../../../bench/load/resp.ts";
import { Key } from "../../../../bench/ycsb/key.ts";
import {
  checkExact,
  checkRecord,
  OK_REPLY,
  ScannedKeys,
} from "../../../../bench/ycsb/replies.ts";
import { RequestBuffer } from "../../../../bench/ycsb/requests.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { encodeCommand } from "../../../_support/resp_client.ts";
import { scaled } from "../../../_support/scale.ts";

const encode = (text: string) => new TextEncoder().encode(text);
const decode = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const keyOf = (record: number) => new Key().setToRecord(record);
const nameOf = (key: Key) => decode(key.bytes.subarray(0, key.length));

function replyEnd(bytes, start: number, length: number): number {
  const reply = new Reply();
  return reply.scan(bytes, start, length) ? reply.end : -1;
}

/** The field names and values that an insert sends. */
function fieldsOf(key: Key): string[][] {
  const requests = new RequestBuffer(1);
  requests.insert(key);
  const words = decode(requests.bytes.subarray(0, requests.length))
    .split("\r\n").filter((_, line) => line > 4 && line % 2 === 0);
  return Array.from({ length: 10 }, (_, i) => words.slice(2 * i, 2 * i + 2));
}

Deno.test("a record is accepted in any order of fields, and only whole and under its key", () => {
  const fields = fieldsOf(keyOf(7));
  const check = (pairs: string[][]) =>
    checkRecord(encodeCommand(pairs.flat()), 0, keyOf(7));
  assert.equal(check(fields), "ok");
  assert.equal(check(fields.toReversed()), "ok");
  assert.equal(check([]), "miss");
  assert.equal(check(fieldsOf(keyOf(8))), "wrong");
  assert.equal(check(fields.slice(1)), "wrong");
  assert.equal(check(fields.with(3, fields[4])), "wrong");
  assert.equal(check(fields.with(3, ["field3", fields[4][1]])), "wrong");
  assert.equal(
    check(fields.with(9, ["field9", fields[9][1].slice(0, 99)])),
    "wrong",
  );
  assert.equal(checkRecord(encode("-ERR no\r\n"), 0, keyOf(7)), "error");
});

Deno.test("a write is accepted only with its one reply", () => {
  const outcomes = ["+OK\r\n", "-OOM full\r\n", "+QUEUED\r\n", ":1\r\n"]
    .map((reply) => checkExact(encode(reply), 0, OK_REPLY));
  assert.deepEqual(outcomes, ["ok", "error", "wrong", "wrong"]);
});

Deno.test("a scan must start at its key, ascend, and be short only at the end of the index", () => {
  const index = [0, 1, 2, 3, 4].map(keyOf).sort((a, b) => a.score - b.score);
  const scanned = new ScannedKeys();
  const check = (positions: number[], wanted: number) =>
    scanned.take(
      encodeCommand(positions.map((position) => nameOf(index[position]))),
      ...[0, index[1].score, wanted, index[4].score],
    );
  assert.equal(check([1, 2, 3], 3), "ok");
  assert.deepEqual(scanned.keys.map(nameOf), index.slice(1, 4).map(nameOf));
  assert.equal(check([1, 2, 3, 4], 100), "ok");
  assert.equal(check([1, 2], 3), "wrong");
  assert.equal(check([1, 2, 3], 2), "wrong");
  assert.equal(check([2, 3], 2), "wrong");
  assert.equal(check([1, 3, 2], 3), "wrong");
  assert.equal(check([], 3), "miss");
});

Deno.test("a reply ends exactly at its last byte", () => {
  const replies = [
    "+OK\r\n",
    "-ERR 5\r\n",
    ":-1\r\n",
    "$-1\r\n",
    "*-1\r\n",
    "*0\r\n",
    "$0\r\n\r\n",
    "$4\r\n\r\n\r\n\r\n",
    "*2\r\n*1\r\n:3\r\n$12\r\nabcdefghijkl\r\n",
  ];
  for (const reply of replies) {
    const bytes = encode(`:0\r\n${reply}+NEXT\r\n`);
    const end = 4 + reply.length;
    for (let length = 4; length <= bytes.length; length++) {
      assert.equal(
        replyEnd(bytes, 4, length),
        length < end ? -1 : end,
        `${reply} cut at ${length}`,
      );
    }
  }
});

Deno.test("corrupt replies are framed within their bytes, and checked without an exception", () => {
  const random = new SeededRandom(testSeed());
  const key = keyOf(1);
  const valid = [fieldsOf(key).flat(), [nameOf(key), nameOf(keyOf(2))]];
  for (let round = 0; round < scaled(3000); round++) {
    const bytes = encodeCommand(random.pick(valid));
    for (let changes = random.integer(1, 6); changes > 0; changes--) {
      const at = random.integer(
        0,
        Math.min(bytes.length - 1, random.pick([12, 2000])),
      );
      bytes[at] = random.pick([...encode("*$-:09\r\nx\0")]);
    }
    const end = replyEnd(bytes, 0, bytes.length);
    assert(end === -1 || (end > 0 && end <= bytes.length), decode(bytes));
    if (end === -1) continue;
    const outcomes = [
      checkRecord(bytes, 0, key),
      new ScannedKeys().take(bytes, 0, key.score, 2, 0),
    ];
    assert.notDeepEqual(outcomes, ["ok", "ok"], decode(bytes));
  }
});
