/** The HTTP client with responses that arrive in any pieces, or are damaged. */

import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import { sleep } from "../../../src/base/sleep.ts";
import { PooledHttpClient } from "../../../src/platform/_http_client.ts";
import { SeededRandom, testSeed } from "../../_support/random.ts";
import { scaled } from "../../_support/scale.ts";

const OK = "HTTP/1.1 200 OK\r\n";
const SIZED = `${OK}Content-Length: 5\r\n\r\nhello`;
const CHUNKED = `${OK}Transfer-Encoding: Chunked\r\n\r\n`;
/** Each with the body "hello", and whether its connection can be used again. */
const RESPONSES = new Map([
  [SIZED, true],
  [`HTTP/1.1 100 Continue\r\n\r\n${SIZED}`, true],
  [`${CHUNKED}2;a=b\r\nhe\r\n03\r\nllo\r\n0\r\nTrailer: x\r\n\r\n`, true],
  [`${OK}Connection: Close\r\nContent-Length: 5\r\n\r\nhello`, false],
  [SIZED.replace("1.1", "1.0"), false],
]);

/** A connection whose peer answers each request with the same text. */
class ScriptedStream {
  sent = "";
  unread = "";
  isClosed = false;
  wake = () => {};

  constructor(script) {
    this.script = script;
  }

  write(bytes) {
    this.sent += fromBytes(bytes);
    this.unread += this.script.text;
    this.isEnded = this.script.ends;
    this.wake();
    return Promise.resolve(bytes.length);
  }

  async read(bytes) {
    while (this.unread === "" && !this.isEnded && !this.isClosed) {
      await new Promise((resolve) => this.wake = resolve);
    }
    const wanted = this.script.random?.integer(1, 20) ?? Infinity;
    const piece = this.unread.slice(0, Math.min(wanted, bytes.length));
    this.unread = this.unread.slice(piece.length);
    bytes.set(toBytes(piece));
    return piece.length;
  }

  close() {
    this.isClosed = true;
    this.wake();
  }
}

function clientOf(script) {
  const streams = [];
  const connect = () => {
    streams.push(new ScriptedStream(script));
    return Promise.resolve(streams.at(-1));
  };
  const client = new PooledHttpClient({ connect }, { authorities: [] });
  const post = async (more = {}) => {
    const { body } = await client.post({
      url: "http://[::1]:2379/v3?a",
      ...{ headers: {}, body: "", signal: new AbortController().signal },
      ...more,
    });
    return (await Array.fromAsync(body, fromBytes)).join("");
  };
  return { streams, post, [Symbol.dispose]: () => client.close() };
}

Deno.test("a request has its length in bytes, and no field can add a line", async () => {
  using http = clientOf({ text: SIZED });
  await http.post({ headers: { A: "b" }, body: "é" });
  const headers = { A: "b\r\nC: d" };
  await assert.rejects(http.post({ headers }), /invalid HTTP field A/);
  assert.equal(
    http.streams[0].sent,
    "POST /v3?a HTTP/1.1\r\nHost: [::1]:2379\r\nA: b\r\nContent-Length: 2\r\n\r\n\xc3\xa9",
  );
});

Deno.test("a response is the same in any pieces", async () => {
  const random = new SeededRandom(testSeed());
  for (const [text, isKept] of RESPONSES) {
    using http = clientOf({ text, random });
    for (let i = 0; i < 20; i++) assert.equal(await http.post(), "hello");
    assert.equal(http.streams.length, isKept ? 1 : 20, text);
  }
  using http = clientOf({ text: `${OK}\r\nhello`, ends: true, random });
  assert.equal(await http.post(), "hello");
});

Deno.test("a response that is cut off is an error", async () => {
  for (const whole of RESPONSES.keys()) {
    for (let length = 0; length < whole.length; length++) {
      using http = clientOf({ text: whole.slice(0, length), ends: true });
      await assert.rejects(http.post(), /connection closed/);
      assert(http.streams[0].isClosed);
    }
  }
});

Deno.test("an invalid response is an error at once", async () => {
  for (
    const [text, error] of [
      ["-ERR unknown command\r\n", /invalid HTTP status line/],
      [`${OK}Content-Length: 1\r\nContent-Length: 2\r\n\r\n`, /HTTP length/],
      [`${OK}Transfer-Encoding: gzip\r\n\r\n`, /HTTP transfer coding/],
      [`${CHUNKED}-1\r\n`, /invalid HTTP chunk/],
      [`${CHUNKED}1\r\nab\r\n`, /end of a chunk/],
      [OK + "A: b\r\n".repeat(200), /more than 128 fields/],
      [OK + "a".repeat(20_000), /exceeds 16384 bytes/],
    ]
  ) {
    using http = clientOf({ text });
    await assert.rejects(http.post(), error);
  }
});

Deno.test("a damaged response ends with a body or with one of these errors", async () => {
  const random = new SeededRandom(testSeed());
  for (let round = scaled(1000); round > 0; round--) {
    const characters = [...random.pick([...RESPONSES.keys()])];
    for (let count = random.integer(1, 3); count > 0; count--) {
      characters[random.integer(0, characters.length - 1)] = random
        .pick(["", "\n", "\r\n", ":", "f", "9", "\xff", " "]);
    }
    const text = characters.join("");
    using http = clientOf({ text, ends: true, random });
    await http.post().then(
      (body) => assert(body.length < text.length),
      ({ message }) => assert.match(message, /^(invalid HTTP|connection clo)/),
    );
  }
});

Deno.test("a connection is not used again after surplus bytes or its end", async () => {
  for (const script of [{ text: `${SIZED}x` }, { text: SIZED, ends: true }]) {
    using http = clientOf(script);
    await http.post();
    await sleep(0);
    assert(http.streams[0].isClosed);
    assert.equal(await http.post(), "hello");
  }
});

Deno.test("a signal gives up a response at any point, and closes its connection", async () => {
  for (const text of ["", `${CHUNKED}1\r\na\r\n`, `${OK}\r\na`]) {
    using http = clientOf({ text });
    const controller = new AbortController();
    const posted = http.post({ signal: controller.signal });
    await sleep(0);
    controller.abort();
    await assert.rejects(posted);
    assert(http.streams[0].isClosed);
  }
});
