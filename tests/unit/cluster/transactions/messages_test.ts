/** The messages of transactions survive encoding, and damaged ones are refused. */

import { strict as assert } from "node:assert";
import {
  CodecError,
  decode,
} from "../../../../src/cluster/transactions/codec.ts";
import {
  REPLY,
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
const MESSAGES = [
  [REQUEST, { kind: "decide", id: "a-1", anchors: [0, 16383] }],
  [REQUEST, {
    ...{ kind: "run", id: "a-1", isFirst: true, mayWait: false, open: [7] },
    locks: { shared: [7], exclusive: [8, 9], whole: "shared" },
    commands: [{ statement, slots: [8] }],
    ...{
      round: 2,
      rollBackTo: undefined,
      waiter: "w",
      author: { node: "n", id: 7 },
      votes: true,
      decider: 0,
    },
  }],
  [REQUEST, {
    ...{ kind: "read", id: "a-2", isFirst: true, mayWait: false, open: [] },
    locks: { shared: [], exclusive: [], whole: undefined },
    commands: [{ statement, slots: [8] }],
    ...{ round: 1, rollBackTo: undefined, waiter: "", author: undefined },
    ...{ votes: false, decider: undefined, mark: 2 ** 40 },
  }],
  [REPLY, {
    ...{ status: "seen", text: "", anchor: 0, slotCount: 0, results: [] },
    seen: { mark: 2 ** 40, stale: [8, 16383] },
  }],
  [REPLY, {
    ...{ status: "written", text: "", anchor: 5, slotCount: 16384 },
    results: [{
      reply: "*-1\r\n",
      hasEffects: false,
      wait: {
        timeoutMs: Number.MAX_SAFE_INTEGER,
        againMs: 0,
        lastArgument: "1-1",
      },
    }],
  }],
];

Deno.test("a message is read as it was written", () => {
  for (const [codec, message] of MESSAGES) {
    const numbered = { number: 12, message };
    assert.deepEqual(decode(codec, codec.write(numbered)), numbered);
  }
});

/** A request whose statement has so many arguments that they stay packed. */
const PACKED = {
  ...MESSAGES[1][1],
  votes: "if written",
  commands: [{
    statement: { ...statement, args: Array(4).fill(statement.args).flat() },
    slots: Array.from({ length: 20 }, (_, at) => 800 * at),
  }],
};

Deno.test("packed arguments are those that were written", () => {
  const text = REQUEST.write({ number: 1, message: PACKED });
  const found = decode(REQUEST, text);
  const [{ statement: { args, packed }, slots }] = found.message.commands;
  assert.equal(typeof packed, "string");
  assert.deepEqual(args, PACKED.commands[0].statement.args);
  assert.deepEqual(slots, PACKED.commands[0].slots);
  assert.equal(REQUEST.write(found), text);
});

Deno.test("a damaged message is refused, or is another valid one", () => {
  const random = new SeededRandom(1);
  let refused = 0;
  for (let round = 0; round < 30_000; round++) {
    const [codec, message] = random.pick([...MESSAGES, [REQUEST, PACKED]]);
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
