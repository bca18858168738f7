import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { join } from "../../../../src/cluster/forwarding/joined_replies.ts";
import {
  elementsOf,
  ReplyError,
  ReplyScanner,
} from "../../../../src/base/resp/replies.ts";
import fc from "../../../_support/fast_check.ts";
import { RespDecoder, scaled } from "../../../_support/mod.ts";
import type { Joining } from "../../../../src/framework/forwarding_policy.ts";

const line = fc.stringMatching(/^[ -~]{0,9}$/);
const length = fc.integer({ min: 0, max: 300 });

/** Any reply that a server writes, as text. */
const { reply } = fc.letrec<{ reply: string; leaf: string; node: string }>(
  (tie) => ({
    reply: fc.oneof({ depthSize: "small" }, tie("leaf"), tie("node")),
    leaf: fc.oneof(
      line.map((text) => `+${text}\r\n`),
      line.map((text) => `-ERR ${text}\r\n`),
      fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n }).map((n) => `:${n}\r\n`),
      length.map((n) => `$${n}\r\n${"\r\n*1$".repeat(60).slice(0, n)}\r\n`),
      length.map((n) => `=${n + 4}\r\ntxt:${"x".repeat(n)}\r\n`),
      fc.constantFrom("$-1\r\n", "*-1\r\n", "*0\r\n", "_\r\n", "#t\r\n"),
      fc.constantFrom(
        ",-1.5e3\r\n",
        ",inf\r\n",
        "(-123\r\n",
        "~0\r\n",
        "%0\r\n",
      ),
    ),
    node: fc.oneof(
      fc.tuple(
        fc.constantFrom("*", "~", ">"),
        fc.array(tie("reply"), { maxLength: 4 }),
      ).map(([kind, items]) => `${kind}${items.length}\r\n${items.join("")}`),
      fc.tuple(
        fc.constantFrom("%", "|"),
        fc.array(fc.tuple(tie("reply"), tie("reply")), { maxLength: 3 }),
        tie("leaf"),
      ).map(([kind, pairs, value]) =>
        `${kind}${pairs.length}\r\n${pairs.flat().join("")}` +
        (kind === "|" ? value : "")
      ),
    ),
  }),
);

/** Ends of the replies in `text`, which comes in pieces of these lengths. */
function ends(text: string, pieces: readonly number[]): number[] {
  const bytes = toBytes(text);
  const scanner = new ReplyScanner();
  const found: number[] = [];
  for (let start = 0, turn = 0; start < bytes.length; turn++) {
    const piece = bytes.subarray(start, start + pieces[turn % pieces.length]);
    for (let at = 0; at < piece.length;) {
      at = scanner.scan(piece, at);
      if (at < 0) break;
      found.push(start + at);
    }
    start += piece.length;
  }
  return found;
}

Deno.test("replies end where they end, in whatever pieces they come", async () => {
  const pieces = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1 });
  await fc.assert(
    fc.property(
      fc.array(reply, { minLength: 1 }),
      pieces,
      (replies, pieces) => {
        let end = 0;
        const expected = replies.map((text) => end += text.length);
        assert.deepEqual(ends(replies.join(""), pieces), expected);
      },
    ),
    { numRuns: scaled(2000) },
  );
});

Deno.test("a client's decoder finds the same ends", async () => {
  // It takes an attribute for a value of its own.
  const plain = reply.filter((text) => !text.includes("|"));
  await fc.assert(
    fc.property(fc.array(plain, { minLength: 1, maxLength: 5 }), (replies) => {
      const text = replies.join("");
      const decoder = new RespDecoder();
      const found: number[] = [];
      while (decoder.position < text.length) {
        assert.ok(decoder.next(toBytes(text)) !== undefined);
        found.push(decoder.position);
      }
      assert.deepEqual(ends(text, [text.length]), found);
    }),
    { numRuns: scaled(500) },
  );
});

Deno.test("bytes that are no reply are an error", () => {
  for (const text of ["hello\r\n", "\r\n", "$x\r\n", "*1\r\nx", "+OK\r\n\0"]) {
    assert.throws(() => ends(text, [3]), ReplyError, text);
  }
});

function joined(joining: Joining, ...replies: string[]): string {
  return fromBytes(join(replies.map(toBytes), joining));
}

Deno.test("replies of several shards become one", () => {
  assert.equal(joined("sum", ":3\r\n", ":0\r\n", ":12\r\n"), ":15\r\n");
  assert.equal(joined("least", ":3\r\n", ":1\r\n"), ":1\r\n");
  assert.equal(
    joined("least of each", "*2\r\n:1\r\n:5\r\n", "*2\r\n:2\r\n:0\r\n"),
    "*2\r\n:1\r\n:0\r\n",
  );
  assert.equal(
    joined(
      "elements",
      "*1\r\n$1\r\na\r\n",
      "*0\r\n",
      "*2\r\n$0\r\n\r\n$1\r\nb\r\n",
    ),
    "*3\r\n$1\r\na\r\n$0\r\n\r\n$1\r\nb\r\n",
  );
  assert.equal(joined("first", "+OK\r\n", "+OK\r\n"), "+OK\r\n");
});

Deno.test("one error is the reply of all, unless one success is enough", () => {
  for (const joining of ["sum", "least", "elements", "first"] as const) {
    assert.equal(
      joined(joining, ":3\r\n", "-ERR no\r\n", "-B\r\n"),
      "-ERR no\r\n",
    );
  }
  assert.equal(joined("any", "-NOTBUSY\r\n", "+OK\r\n"), "+OK\r\n");
  assert.equal(joined("any", "-NOTBUSY\r\n", "-B\r\n"), "-B\r\n");
  assert.equal(joined("any", "-A\r\n", "-B\r\n"), "-A\r\n");
});

Deno.test("only arrays have elements", () => {
  const texts = (reply: string) => elementsOf(toBytes(reply))?.map(fromBytes);
  assert.deepEqual(texts("*0\r\n"), []);
  assert.deepEqual(texts("~1\r\n+a\r\n"), ["+a\r\n"]);
  assert.equal(texts("*-1\r\n"), undefined);
  assert.equal(texts("+OK\r\n"), undefined);
});
