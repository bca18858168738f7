import assert from "node:assert/strict";
import { bytesOf, Reply } from "../../../bench/load/resp.ts";
import { Mix } from "../../../bench/load/template.ts";

/** The words of the first operations of a mix. */
function wordsOf(mix: Mix, count: number): string[][] {
  const values = new Int32Array(mix.variableCount);
  const bytes = new Uint8Array(mix.bytesMax);
  return Array.from({ length: count }, (_, number) => {
    const end = mix.choose(number, values, 0).write(bytes, 0, values, 0);
    const reply = new Reply();
    for (let at = 0; at < end; at = reply.end) {
      assert(reply.scan(bytes, at, end));
    }
    return new TextDecoder().decode(bytes.subarray(0, end)).split("\r\n")
      .filter((line) => /^[^*$]/.test(line));
  });
}

Deno.test("a variable has one value in all commands of an operation", () => {
  const mix = new Mix(
    [{ send: "INCR k:<n>; SET <text:3><n>:<m> <noise:20>" }],
    {
      n: { first: 9, count: 2, digits: 3, repeats: 2 },
      m: { count: 2, among: [5, 70], repeats: 1 },
    },
  );
  const sent = wordsOf(mix, 4);
  assert.deepEqual(
    sent.map(([, key, , other]) => `${key} ${other.slice(3)}`),
    ["k:009 009:05", "k:009 009:70", "k:010 010:05", "k:010 010:70"],
  );
  assert.equal(new Set(sent.map((words) => words[3].slice(0, 3))).size, 1);
  assert(new Set(sent.map((words) => words[4])).size > 1);
});

Deno.test("operations come in their shares, and values within their range", () => {
  const mix = new Mix(
    [
      { send: "GET <n>", share: 9 },
      { send: "DEL <n>" },
      { send: "NO", share: 0 },
    ],
    { n: { first: 10, count: 5, zipf: 0.9 } },
  );
  const sent = wordsOf(mix, 4000);
  const reads = sent.filter(([name]) => name === "GET").length;
  assert(Math.abs(reads - 3600) < 200, `${reads} reads`);
  assert.deepEqual(
    [...new Set(sent.map(([, key]) => key))].sort(),
    ["10", "11", "12", "13", "14"],
  );
});

Deno.test("an unknown placeholder is refused", () => {
  for (const send of ["GET <key>", "SET k <bytes:3>"]) {
    assert.throws(() => new Mix([{ send }], {}), /is not defined/);
  }
});

Deno.test("nulls and errors are found inside arrays, and not inside strings", () => {
  for (
    const [text, hasNull, hasError] of [
      ["$5\r\n-a\r\n:\r\n", false, false],
      [":-1\r\n", false, false],
      ["*-1\r\n", true, false],
      ["*2\r\n*1\r\n$-1\r\n*0\r\n", true, false],
      ["*2\r\n:1\r\n-ERR no\r\n", false, true],
    ] as const
  ) {
    const reply = new Reply();
    assert(reply.scan(bytesOf(text), 0, text.length));
    assert.deepEqual(
      [reply.end, reply.hasNull, reply.hasError],
      [text.length, hasNull, hasError],
      text,
    );
  }
});
