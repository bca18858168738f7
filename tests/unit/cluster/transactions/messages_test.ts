/** The messages of transactions survive encoding, and damaged ones are refused. */

import { strict as assert } from "node:assert";
import {
  CodecError,
  decode,
} from "../../../../src/cluster/transactions/codec.ts";
import {
  REPLY,
  replyOf,
  REQUEST,
} from "../../../../src/cluster/transactions/messages.ts";
import { SeededRandom } from "../../../_support/mod.ts";

const statement = {
  name: "set",
  args: ["SET", "", "\0\xff:;1"],
  db: 3,
  protocol: 3,
  flags: 5,
};
const header = {
  stamp: 2 ** 47,
  id: "a-1",
  waiter: "w",
  step: "",
  isUrgent: true,
  isBatched: false,
  author: { node: "n", id: 7 },
};
const MESSAGES = [
  [REQUEST, { kind: "decide", id: "a-1", anchors: [0, 16383] }],
  [REQUEST, {
    ...{ kind: "run", header, isFirst: true, isWounded: false, open: [7] },
    locks: { shared: [7], exclusive: [8, 9], whole: "shared", keys: undefined },
    commands: [{ statement, slots: [8] }],
    ...{ round: 2, rollBackTo: undefined, decider: 0, mark: 0 },
  }],
  [REQUEST, {
    ...{ kind: "read", isFirst: true, isWounded: true, open: [] },
    header: { ...header, author: undefined },
    locks: { shared: [], exclusive: [], whole: undefined, keys: [2, 2 ** 29] },
    commands: [{
      statement,
      slots: Array.from({ length: 20 }, (_, at) => 800 * at),
    }],
    ...{ round: 1, rollBackTo: 1, decider: undefined, mark: 2 ** 40 },
  }],
  [REPLY, replyOf("read", { mark: 2 ** 40, stale: [8, 16383] })],
  [REPLY, replyOf("wake", { text: "w", turn: { key: "", step: "s" } })],
  [
    REPLY,
    replyOf("written", {
      ...{ anchor: 5, slotCount: 16384 },
      results: [{
        reply: "*-1\r\n",
        hasEffects: false,
        wait: {
          timeoutMs: Number.MAX_SAFE_INTEGER,
          againMs: 0,
          lastArgument: "1-1",
        },
      }],
    }),
  ],
];

Deno.test("a message is read as it was written", () => {
  for (const [codec, message] of MESSAGES) {
    const numbered = { number: 12, message };
    assert.deepEqual(decode(codec, codec.write(numbered)), numbered);
  }
});

Deno.test("a damaged message is refused, or is another valid one", () => {
  const random = new SeededRandom(1);
  let refused = 0;
  for (let round = 0; round < 30_000; round++) {
    const [codec, message] = random.pick(MESSAGES);
    const text = codec.write({ number: 1, message });
    const at = random.integer(0, text.length - 1);
    const put = random.pick([
      "",
      "-",
      ":",
      ";",
      "9",
      "0",
      "99999999999999999",
      "\xff",
    ]);
    let found;
    try {
      found = decode(
        codec,
        text.slice(0, at) + put + text.slice(at + random.integer(0, 3)),
      );
    } catch (error) {
      assert.ok(error instanceof CodecError, `${error}`);
      refused++;
      continue;
    }
    assert.equal(
      JSON.stringify(decode(codec, codec.write(found))),
      JSON.stringify(found),
    );
  }
  assert.ok(refused > 10_000);
});
