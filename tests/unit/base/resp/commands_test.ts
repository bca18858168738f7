import assert from "node:assert/strict";
import {
  concatenated,
  fromBytes,
  toBytes,
} from "../../../../src/base/byte_string.ts";
import {
  CANONICAL,
  CommandParser,
  CommandReader,
  commandsOf,
  type Grammar,
  LENIENT,
  type Problem,
} from "../../../../src/base/resp/commands.ts";
import { commandPieces, frameOf } from "../../../../src/base/resp/encoder.ts";
import fc from "../../../_support/fast_check.ts";
import { scaled } from "../../../_support/scale.ts";

const STRICT: Grammar = { syntax: "strict", digitsMax: 6, argumentsMax: 4 };

class TextReader extends CommandReader<string[]> {
  protected commandOf(bytes: Uint8Array): string[] {
    return this.parser.argumentsIn(bytes).map(fromBytes);
  }

  protected errorOf(problem: Problem): Error {
    return new SyntaxError(problem);
  }
}

/** The commands of a stream that arrives in pieces of these lengths, and its problem. */
function read(
  reader: TextReader,
  bytes: Uint8Array,
  pieces: readonly number[],
): { commands: string[][]; takenBytes: number; problem?: string } {
  const commands: string[][] = [];
  try {
    for (let at = 0, turn = 0; at < bytes.length; turn++) {
      const piece = bytes.slice(at, at += pieces[turn % pieces.length]);
      reader.feed(piece);
      for (let next; (next = reader.next()) !== undefined;) commands.push(next);
      // The caller may reuse its buffer now.
      piece.fill(0);
    }
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return { commands, takenBytes: reader.takenBytes, problem: error.message };
  }
  return { commands, takenBytes: reader.takenBytes };
}

const grammar = fc.constantFrom(CANONICAL, STRICT, LENIENT);
const pieces = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1 });
const word = fc.uint8Array({ maxLength: 12 }).map(fromBytes);
const commands = fc.array(fc.array(word, { minLength: 1, maxLength: 4 }));
const encoded = (all: readonly string[][]): Uint8Array =>
  concatenated(all.map(frameOf));

/** Valid commands in which some bytes are replaced, inserted or removed. */
const corrupt = fc.tuple(
  commands,
  fc.array(
    fc.tuple(
      fc.nat(),
      fc.nat(2),
      fc.constantFrom("", "*", "$", "0", "9", "-", "\r", "\n", "\r\n", "x"),
    ),
    { maxLength: 3 },
  ),
).map(([all, edits]) =>
  toBytes(edits.reduce((text, [place, removed, inserted]) => {
    const at = place % (text.length + 1);
    return text.slice(0, at) + inserted + text.slice(at + removed);
  }, fromBytes(encoded(all))))
);

Deno.test("every grammar reads what the encoder writes, in whatever pieces it arrives", async () => {
  await fc.assert(
    fc.property(grammar, commands, pieces, (grammar, all, pieces) => {
      const bytes = encoded(all);
      assert.deepEqual(read(new TextReader(grammar), bytes, pieces), {
        commands: all,
        takenBytes: bytes.length,
      });
      const shared = all.flatMap((words) => commandPieces(words.map(toBytes)));
      assert.deepEqual(concatenated(shared), bytes);
    }),
  );
});

Deno.test("the outcome for corrupt input does not depend on its pieces", async () => {
  const bytesMax = fc.constantFrom(20, 60, 100_000);
  await fc.assert(
    fc.property(
      grammar,
      bytesMax,
      corrupt,
      pieces,
      (grammar, bytesMax, bytes, pieces) =>
        assert.deepEqual(
          read(new TextReader(grammar, bytesMax), bytes, pieces),
          read(new TextReader(grammar, bytesMax), bytes, [Infinity]),
        ),
    ),
    { numRuns: scaled(2000) },
  );
});

Deno.test("canonical commands are exactly those that the encoder writes", async () => {
  await fc.assert(
    fc.property(corrupt, (bytes) => {
      const found = commandsOf(bytes);
      if (found) assert.deepEqual(concatenated(found.map(frameOf)), bytes);
    }),
    { numRuns: scaled(2000) },
  );
});

Deno.test("an incomplete command never asks for more bytes than it has", async () => {
  await fc.assert(
    fc.property(grammar, word, word, (grammar, name, argument) => {
      const bytes = frameOf([name, argument]);
      const parser = new CommandParser(grammar);
      for (let end = 0; end < bytes.length; end++) {
        assert.equal(parser.parse(bytes, 0, end), false);
        assert.equal(parser.problem, "incomplete");
        assert.ok(end < parser.end && parser.end <= bytes.length);
      }
    }),
  );
});

Deno.test("each grammar has its own limits", () => {
  const terminator = "missing line terminator";
  const cases = {
    "*01\r\n$1\r\na\r\n": ["invalid length", undefined, undefined],
    "*1\r\n$0000001\r\na\r\n": ["invalid length", "length too long", undefined],
    "*0\r\n": ["wrong count", "wrong count", undefined],
    "*5\r\n": [undefined, "wrong count", undefined],
    "*1\n$1\na\r\n": [terminator, terminator, undefined],
    "*1\r\n$1\r\nabc": [terminator, terminator, undefined],
    "\n*1\r\n$1\r\na\r\n": ["wrong type", "wrong type", undefined],
    "*1\r\n$-1\r\n": ["invalid length", "invalid length", "invalid length"],
    "*1\r\n:1\r\n": ["wrong type", "wrong type", "wrong type"],
  };
  for (const [text, expected] of Object.entries(cases)) {
    const problems = [CANONICAL, STRICT, LENIENT].map((grammar) =>
      read(new TextReader(grammar), toBytes(text), [1]).problem
    );
    assert.deepEqual(problems, expected, text);
  }
});

Deno.test("a command may be far longer than the buffer, in bytes or in arguments", () => {
  const all = [["a".repeat(300_000)], Array(100_000).fill("b"), ["c"]];
  const found = read(new TextReader(LENIENT), encoded(all), [200_000]);
  assert.deepEqual(found.commands, all);
});
