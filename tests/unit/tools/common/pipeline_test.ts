import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import type { Stream } from "../../../../src/base/interfaces.ts";
import { memoryStreams } from "../../../../src/base/memory_stream.ts";
import {
  Pipeline,
  type Request,
} from "../../../../src/tools/common/pipeline.ts";
import { sleep } from "../../../_support/mod.ts";

class Recorded implements Request {
  readonly bytes: Uint8Array;
  repliesLeft: number;
  readonly #log: string[];

  constructor(bytes: Uint8Array, replies: number, log: string[]) {
    this.bytes = bytes;
    this.repliesLeft = replies;
    this.#log = log;
  }

  onReply(reply: Uint8Array): void {
    this.#log.push(`${fromBytes(this.bytes)}: ${fromBytes(reply).trim()}`);
  }

  onLost(): void {
    this.#log.push(`${fromBytes(this.bytes)}: lost`);
  }
}

function start() {
  const [here, there] = memoryStreams();
  const log: string[] = [];
  const pipeline = new Pipeline(here, {
    onPush: (message) => log.push(`push ${fromBytes(message).trim()}`),
    onLost: (reason) => log.push(`end: ${reason}`),
  });
  const send = (text: string, replies = 1) =>
    pipeline.send(new Recorded(pipeline.copy(toBytes(text)), replies, log));
  return { pipeline, there, log, send };
}

async function writeAll(stream: Stream, text: string): Promise<void> {
  let bytes = toBytes(text);
  while (bytes.length > 0) bytes = bytes.subarray(await stream.write(bytes));
  await sleep(0);
}

Deno.test("replies go to the requests in their order, and messages in between", async () => {
  const { pipeline, there, log, send } = start();
  send("one");
  send("two", 2);
  send("three");
  assert.equal(pipeline.pendingBytes, 11);
  const input = new Uint8Array(100);
  assert.equal(
    fromBytes(input.subarray(0, await there.read(input))),
    "onetwothree",
  );
  await writeAll(there, "+OK\r\n+QUEUED\r\n>1\r\n$1\r\nx\r\n*2\r\n:1\r\n$3");
  await writeAll(there, "\r\nabc\r\n");
  assert.deepEqual(log, [
    "one: +OK",
    "two: +QUEUED",
    "push >1\r\n$1\r\nx",
    "two: *2\r\n:1\r\n$3\r\nabc",
  ]);
  assert.equal(pipeline.pendingRequests, 1);
  pipeline.close("enough");
});

Deno.test("when the connection is gone, whoever waits for a reply hears of it", async () => {
  const { pipeline, there, log, send } = start();
  send("one");
  send("two");
  await writeAll(there, "+OK\r\n");
  there.close();
  await pipeline.drain(0);
  send("three");
  assert.deepEqual(log.slice(0, 2), ["one: +OK", "two: lost"]);
  assert.match(log[2], /^end: /);
  assert.equal(log[3], "three: lost");
});

Deno.test("a reply may be far longer than the buffer", async () => {
  const { pipeline, there, log, send } = start();
  const text = "x".repeat(300_000);
  send("one");
  send("two");
  await Promise.all([
    writeAll(there, `$${text.length}\r\n${text}\r\n+OK\r\n`),
    pipeline.drain(0),
  ]);
  assert.equal(log[0].length, `one: $300000\r\n${text}`.length);
  assert.equal(log[1], "two: +OK");
  pipeline.close("enough");
});
