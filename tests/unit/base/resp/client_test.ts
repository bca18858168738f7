import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import type { Stream } from "../../../../src/base/interfaces.ts";
import {
  RespClient,
  RespConnectionError,
  RespError,
} from "../../../../src/base/resp/client.ts";

/** The other side: says what it was given, in pieces, and notes what it hears. */
class Script implements Stream {
  readonly descriptor = 0;
  readonly remoteAddress = "";
  readonly localAddress = "";
  readonly isUnix = false;
  readonly isLoopback = true;
  isClosed = false;
  heard = "";
  writes: Uint8Array[] = [];
  /** Bytes that one write takes. */
  takesAtMost = Infinity;
  readonly #pieces: Uint8Array[];
  readonly #isSilent: boolean;

  constructor(text: string, pieceBytes = Infinity, isSilent = false) {
    this.#pieces = [];
    for (let start = 0; start < text.length; start += pieceBytes) {
      this.#pieces.push(toBytes(text.slice(start, start + pieceBytes)));
    }
    this.#isSilent = isSilent;
  }

  read(bytes: Uint8Array): Promise<number> {
    const piece = this.#pieces.shift();
    if (piece === undefined) {
      return this.#isSilent ? new Promise(() => {}) : Promise.resolve(0);
    }
    const taken = piece.subarray(0, bytes.length);
    bytes.set(taken);
    if (taken.length < piece.length) {
      this.#pieces.unshift(piece.subarray(taken.length));
    }
    return Promise.resolve(taken.length);
  }

  write(bytes: Uint8Array): Promise<number> {
    this.writes.push(bytes);
    const taken = bytes.subarray(0, this.takesAtMost);
    this.heard += fromBytes(taken);
    return Promise.resolve(taken.length);
  }

  close(): void {
    this.isClosed = true;
  }
}

const REPLIES = "\n+OK\r\n-ERR no\r\n:9007199254740993\r\n$-1\r\n*-1\r\n" +
  "$4\r\na\r\nb\r\n$0\r\n\r\n*2\r\n*1\r\n:-1\r\n$1\r\nx\r\n";

Deno.test("replies are read however they are cut into pieces", async () => {
  for (const pieceBytes of [1, 2, 3, 7, Infinity]) {
    const client = new RespClient(new Script(REPLIES, pieceBytes), 1000);
    for (
      const expected of [
        ...["OK", new RespError("ERR no"), 9007199254740993n, null, null],
        ...[toBytes("a\r\nb"), new Uint8Array(0), [[-1n], toBytes("x")]],
      ]
    ) assert.deepEqual(await client.receive(), expected);
  }
});

Deno.test("a bulk string longer than the buffer arrives whole, and what follows it, too", async () => {
  const long = "0123456789".repeat(10_000);
  const script = new Script(
    `$${long.length}\r\n${long}\r\n+next\r\nrest`,
    9999,
  );
  const client = new RespClient(script, 1000);
  const reply = await client.receive();
  assert(reply instanceof Uint8Array);
  assert.equal(fromBytes(reply), long);
  assert.equal(await client.receive(), "next");
  assert.equal(fromBytes(client.takeUnread()), "rest");
  assert.equal(client.takeUnread().length, 0);
});

Deno.test("commands gather until they are flushed; long arguments are sent from where they are", async () => {
  const script = new Script("+OK\r\n");
  const client = new RespClient(script, 1000);
  await client.send("SET", "k\xff", 1);
  assert.equal(script.heard, "");
  const long = new Uint8Array(100_000).fill(97);
  await client.send("SET", long, toBytes("v"));
  assert(script.writes.some(({ buffer }) => buffer === long.buffer));
  script.takesAtMost = 5;
  assert.equal(await client.call("PING"), "OK");
  assert.equal(
    script.heard,
    "*3\r\n$3\r\nSET\r\n$2\r\nk\xff\r\n$1\r\n1\r\n" +
      `*3\r\n$3\r\nSET\r\n$100000\r\n${fromBytes(long)}\r\n$1\r\nv\r\n` +
      "*1\r\n$4\r\nPING\r\n",
  );
});

Deno.test("whoever does not speak RESP, says too much or hangs up is left", async () => {
  for (
    const [text, problem] of [
      ["HTTP/1.1 400 Bad Request\r\n", /does not speak RESP/],
      ["$x\r\n", /invalid number/],
      ["$2000\r\n", /too long/],
      ["*1000000000\r\n", /too long/],
      ["+" + "x".repeat(20_000), /too long/],
      ["*1\r\n".repeat(20), /too deeply/],
      ["$1\r\nab\r\n", /unterminated/],
      ["$5\r\nab", /closed by peer/],
      ["", /closed by peer/],
    ] as const
  ) {
    const script = new Script(text);
    const client = new RespClient(script, 1000, 1000);
    await assert.rejects(client.receive(), (error) => {
      assert(error instanceof RespConnectionError && !error.isTimeout);
      assert.match(error.message, problem);
      return true;
    });
    assert(client.isClosed && script.isClosed);
  }
});

Deno.test("whoever is silent for too long is left", async () => {
  const script = new Script("+OK\r\n", 3, true);
  const client = new RespClient(script, 20);
  assert.equal(await client.receive(), "OK");
  await assert.rejects(
    client.receive(),
    (error) => error instanceof RespConnectionError && error.isTimeout,
  );
  assert(script.isClosed);
});
