/** The replies that an owner logs for its successor, and the messages in them. */

import { strict as assert } from "node:assert";
import { decode, encode } from "../../../src/sharing/codec.ts";
import {
  JournalReader,
  linesOf,
  RESET_LINE,
} from "../../../src/sharing/journal.ts";
import { scaled, SeededRandom, testSeed } from "../../_support/mod.ts";

const random = new SeededRandom(testSeed());

const progressOf = (sequence, size = 10) => ({
  kind: "progress",
  sequence,
  events: [
    { kind: "reply", of: sequence, bytes: random.bytes(size), count: 2 },
    { kind: "push", of: 1, bytes: random.bytes(3) },
    { kind: "failure", of: 2, error: ["AIKV_FAILED", "é\r\n", "Error"] },
  ],
});

const recordOf = (messages, isComplete = true) =>
  linesOf({
    session: "s",
    first: messages[0].sequence,
    messages: messages.map(encode),
    isComplete,
  });

function readerOf(text) {
  const reader = new JournalReader();
  for (const line of text.split(/(?<=\n)/)) reader.read(line);
  return reader;
}

Deno.test("a member gets the messages that it has missed, of any length", () => {
  const messages = [1, 2, 3].map((sequence) =>
    progressOf(sequence, 10 ** sequence * 5)
  );
  const text = recordOf(messages.slice(0, 2)) + "#TS:1\r\n" +
    recordOf(messages.slice(1));
  for (let received = 0; received <= 3; received++) {
    assert.deepEqual(readerOf(text).recover("s", received), {
      missed: messages.slice(received),
      isConclusive: true,
    });
  }
});

Deno.test("a gap, a reset, an incomplete record or another session proves nothing", () => {
  const [first, third] = [recordOf([progressOf(1)]), recordOf([progressOf(3)])];
  for (
    const text of [
      first + third,
      first + RESET_LINE,
      recordOf([progressOf(1)], false),
      "",
    ]
  ) {
    assert.equal(readerOf(text).recover("s", 0).isConclusive, false);
  }
  assert.equal(readerOf(first).recover("t", 0).isConclusive, false);
});

Deno.test("damaged records and frames cause neither an exception in the reader nor a hang", () => {
  const call = {
    ...{ kind: "call", id: 1, verb: "commands", connection: 0, doubt: "none" },
    ...{
      resumption: { db: 1, user: "u" },
      commands: [[random.bytes(5)], [random.bytes(0), random.bytes(9)]],
    },
  };
  assert.deepEqual(decode(encode(call)), call);
  const text = new TextEncoder().encode(recordOf([progressOf(1, 900)]));
  const damaged = (bytes) =>
    bytes.map((byte) =>
      random.chance(2 / bytes.length) ? random.integer(0, 127) : byte
    );
  let refusedCount = 0;
  for (let round = 0; round < scaled(2000); round++) {
    const { missed } = readerOf(new TextDecoder().decode(damaged(text)))
      .recover("s", 0);
    assert.ok(missed.length <= 1);
    try {
      decode(damaged(encode(call)));
    } catch {
      refusedCount++;
    }
  }
  assert.ok(refusedCount > 0);
});
