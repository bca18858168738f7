/** The replies of the `FT.SUG*` commands. */

import assert from "node:assert/strict";
import { fromText } from "../../../../src/base/byte_string.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { LocalNode } from "../suite/_node.ts";

async function assertReplies(
  steps: readonly [string, string][],
): Promise<void> {
  const node = await LocalNode.start();
  for (const [line, expected] of steps) {
    const reply = node.send(fromText(line).split(" "));
    assert.equal(String(reply), fromText(expected), line);
  }
}

Deno.test("completions are ranked by score and length, whatever their case", () =>
  assertReplies([
    ["FT.SUGADD s Hello 2 PAYLOAD p", "1"],
    ["FT.SUGADD s help 1", "2"],
    ["FT.SUGADD s he 0.5", "3"],
    ["FT.SUGADD s Éclair 1", "4"],
    ["FT.SUGGET s HE", "he,Hello,help"],
    ["FT.SUGGET s éc", "Éclair"],
    ["FT.SUGGET s he TRIM", "he"],
    ["FT.SUGADD s Hello 4 INCR", "4"],
    [
      "FT.SUGGET s he MAX 2 WITHSCORES WITHPAYLOADS",
      "he,2147483648,,Hello,3,p",
    ],
    ["FT.SUGGET s jel", ""],
    ["FT.SUGGET s jel FUZZY", "Hello,help"],
    ["FT.SUGDEL s hello", "0"],
    ["FT.SUGDEL s Hello", "1"],
    ["FT.SUGLEN s", "3"],
    ["TYPE s", "trietype0"],
  ]));

Deno.test("a dictionary is deleted with its last suggestion, and bad arguments change nothing", () =>
  assertReplies([
    ["FT.SUGADD s x inf", "1"],
    ["FT.SUGADD s x -inf INCR", "Error: ERR invalid score"],
    ["FT.SUGADD s y one", "Error: ERR invalid score"],
    ["FT.SUGADD s y 1 NOW", "Error: Unknown argument `NOW`"],
    [
      `FT.SUGADD s ${"y".repeat(1025)} 1`,
      "Error: ERR a suggestion must have 1 to 1024 bytes, none of them zero",
    ],
    ["FT.SUGGET s x MAX 0", "Error: MAX: Expected a positive integer"],
    ["FT.SUGGET s x OPTIMIZE", "Error: Unrecognized argument: OPTIMIZE"],
    [`FT.SUGGET s ${"y".repeat(200)}`, "Error: Invalid query length"],
    ["FT.SUGDEL s x", "1"],
    ["EXISTS s", "0"],
  ]));

function editDistance(a: string, b: string): number {
  if (a === "" || b === "") return a.length + b.length;
  return Math.min(
    editDistance(a.slice(1), b.slice(1)) + Number(a[0] !== b[0]),
    editDistance(a.slice(1), b) + 1,
    editDistance(a, b.slice(1)) + 1,
  );
}

Deno.test("the best completions are those of a brute-force scan", async () => {
  const random = new SeededRandom(testSeed());
  const word = (min: number, max: number) =>
    Array.from(
      { length: random.integer(min, max) },
      () => random.pick([..."aAbcéÉ"]),
    ).join("");
  const node = await LocalNode.start();
  const scores = new Map<string, number>();
  for (let i = 0; i < 300; i++) scores.set(word(1, 5), random.integer(-5, 50));
  for (const [text, score] of scores) {
    node.run("FT.SUGADD", "s", fromText(text), `${score}`);
  }
  for (let i = 0; i < 40; i++) {
    const prefix = word(0, 3).toLowerCase();
    const limit = random.integer(0, 1);
    const count = random.pick([1, 5, 1000]);
    const expected = [...scores].flatMap(([text, score]) => {
      const folded = text.toLowerCase();
      const distance = Math.min(
        ...[0, 1, 2, 3, 4].map((end) =>
          editDistance(prefix, folded.slice(0, end))
        ),
      );
      if (distance > limit) return [];
      if (folded === prefix) return 2 ** 31;
      const excess = Math.abs(text.length - prefix.length);
      return score / Math.sqrt(1 + excess) * Math.exp(-2 * distance);
    }).sort((a, b) => b - a).slice(0, count).map(Math.fround);
    const reply = node.run(
      ...["FT.SUGGET", "s", fromText(prefix), "WITHSCORES", "MAX", `${count}`],
      ...limit ? ["FUZZY"] : [],
    ) as string[];
    assert.deepEqual(
      reply.filter((_, at) => at % 2).map(Number),
      expected,
      prefix,
    );
  }
});
