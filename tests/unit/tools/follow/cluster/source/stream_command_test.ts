import { strict as assert } from "node:assert";
import { toBytes } from "../../../../../../src/base/byte_string.ts";
import {
  CommandSplitter,
  StreamError,
} from "../../../../../../src/tools/follow/cluster/source/stream_command.ts";
import { encodeCommand } from "../../../../../_support/mod.ts";

const COMMANDS = [
  ["SELECT", "0"],
  ["SET", "key", "a\r\nb"],
  ["PING"],
  ["APPEND", "long", "x".repeat(3000)],
  ["SET", "", ""],
];

/** Arguments of all commands that a stream holds, which comes in pieces of a size. */
function split(stream: Uint8Array<ArrayBuffer>, pieceBytes: number) {
  const splitter = new CommandSplitter();
  const found: string[][] = [];
  const buffer = new Uint8Array(pieceBytes);
  for (let at = 0; at < stream.length; at += pieceBytes) {
    const piece = stream.subarray(at, at + pieceBytes);
    // As that of a socket, the buffer is used again.
    buffer.set(piece);
    splitter.feed(buffer.subarray(0, piece.length));
    for (
      let command = splitter.next();
      command !== undefined;
      command = splitter.next()
    ) {
      const { length } = command;
      found.push(Array.from({ length }, (_, index) => command.text(index)));
      assert.deepEqual(command.bytes, encodeCommand(found.at(-1)!));
    }
  }
  return { found, takenBytes: splitter.takenBytes };
}

Deno.test("a stream is split into its commands, in whatever pieces it comes", () => {
  const stream = toBytes(
    // Signs of life stand between them.
    COMMANDS.map((command) =>
      `\n${String.fromCharCode(...encodeCommand(command))}`
    ).join(""),
  );
  for (const pieceBytes of [1, 2, 7, 100, 2999, stream.length]) {
    const { found, takenBytes } = split(stream, pieceBytes);
    assert.deepEqual(found, COMMANDS, `pieces of ${pieceBytes}`);
    assert.equal(takenBytes, stream.length);
  }
});

Deno.test("bytes count as taken only when their command is whole", () => {
  const [first, second] = COMMANDS.map(encodeCommand);
  const splitter = new CommandSplitter();
  splitter.feed(new Uint8Array([...first, ...second.subarray(0, 20)]));
  assert.equal(splitter.next()?.text(0), "SELECT");
  assert.equal(splitter.next(), undefined);
  assert.equal(splitter.takenBytes, first.length);
});

Deno.test("a stream that holds something else is given up", () => {
  for (const text of ["+OK\r\n", "*1\r\n+OK\r\n", "*x\r\n"]) {
    const splitter = new CommandSplitter();
    splitter.feed(toBytes(text));
    assert.throws(() => splitter.next(), StreamError, text);
  }
});
