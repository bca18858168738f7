import { strict as assert } from "node:assert";
import { CommandFacts } from "../../../console/command_facts.ts";
import {
  encodeCommand,
  PLAIN_REPLIES,
  type Reply,
  ReplyError,
  ReplyReader,
} from "../../../console/resp.ts";

const encoder = new TextEncoder();

/** The replies in a text, which comes in pieces of so many bytes. */
function read(text: string, pieceBytes: number): Reply[] {
  const replies: Reply[] = [];
  const reader = new ReplyReader(
    PLAIN_REPLIES,
    (_type, reply) => replies.push(reply),
  );
  const bytes = encoder.encode(text);
  for (let at = 0; at < bytes.length; at += pieceBytes) {
    reader.push(bytes.slice(at, at + pieceBytes));
  }
  return replies;
}

Deno.test("replies of every type are read, wherever their bytes are cut", () => {
  const lines = [
    ...["+OK", "-ERR no", ":12", "(123456789012345678901234", ",1.5", ",-inf"],
    ...["#t", "_", "$6", "h\u00e9", "x", "=7", "txt:yes", "$-1", "$0", ""],
    ...["!5", "ERR x", "*0", "*2", "*1", ":1", "~1", "+a"],
    ...["%2", "+k", "*1", ":2", "+l", "_", "|1", "+ttl", ":3", ":4"],
  ];
  const text = lines.map((line) => `${line}\r\n`).join("");
  const expected: Reply[] = [
    ...["OK", new ReplyError("ERR no"), 12, 123456789012345678901234n, 1.5],
    ...[-Infinity, true, null, "h\u00e9\r\nx", "yes", null, ""],
    ...[new ReplyError("ERR x"), [], [[1], new Set(["a"])]],
    new Map<Reply, Reply>([["k", [2]], ["l", null]]),
    4,
  ];
  for (const pieceBytes of [1, 2, 3, 7, 50, 1000]) {
    assert.deepEqual(read(text, pieceBytes), expected, `${pieceBytes} bytes`);
  }
});

Deno.test("a bulk string is text only if that keeps its bytes", () => {
  const replies: Reply[] = [];
  const reader = new ReplyReader(
    PLAIN_REPLIES,
    (_type, reply) => replies.push(reply),
  );
  for (const bytes of [[0xff, 0], [0xef, 0xbb, 0xbf, 65]]) {
    const command = encodeCommand([new Uint8Array(bytes)]);
    // Without the head `*1`, it is a reply.
    reader.push(command.slice(4));
  }
  assert.deepEqual(replies, [new Uint8Array([0xff, 0]), "\ufeffA"]);
  assert.deepEqual(
    encodeCommand([replies[1] as string]),
    encodeCommand([new Uint8Array([0xef, 0xbb, 0xbf, 65])]),
  );
});

Deno.test("commands that change something are told by the command table", async () => {
  const facts = (name: string, flags: string[], more: Reply[] = []): Reply => [
    ...[name, 2, new Set(flags), 0, 0, 0, new Set(["@slow"]), [], [], more],
  ];
  const table = new Map<string, Reply>([
    ["get", facts("get", ["readonly"])],
    ["set", facts("set", ["write"])],
    [
      "config",
      facts(
        "config",
        [],
        [facts("config|get", ["admin"]), facts("config|set", ["admin"])],
      ),
    ],
  ]);
  const asked: string[] = [];
  const known = new CommandFacts((...args) => {
    asked.push(args[2]);
    return Promise.resolve([table.get(args[2]) ?? null]);
  });
  const commands = [
    "GET set",
    "GET a",
    "set a b",
    "CONFIG get x",
    "config Set x y",
  ];
  const answers = [];
  for (const command of [...commands, "unknown x"]) {
    answers.push(await known.mayWrite(command.split(" ")));
  }
  assert.deepEqual(answers, [false, false, true, false, true, true]);
  assert.deepEqual(asked, ["get", "set", "config", "unknown"]);
});

Deno.test("a long line that comes in many pieces is put together once", () => {
  const lines: Reply[] = [];
  const reader = new ReplyReader(
    PLAIN_REPLIES,
    (_type, reply) => lines.push(reply),
  );
  const piece = encoder.encode("x".repeat(1000));
  const startMs = performance.now();
  reader.push(encoder.encode("+"));
  for (let count = 0; count < 20_000; count++) reader.push(piece);
  reader.push(encoder.encode("\r\n+next\r\n"));
  // Otherwise 200 GB would be copied.
  assert(performance.now() - startMs < 10_000);
  assert.deepEqual(lines.map((line) => String(line).length), [20_000_000, 4]);
});
