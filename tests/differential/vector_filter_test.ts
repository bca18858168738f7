/**
 * Filters of VSIM beside Redis 8.8: random expressions, broken ones among them, on
 * random attributes, which need not be quite JSON either.
 */

import assert from "node:assert/strict";
import { toBytes } from "../../src/base/byte_string.ts";
import { ExpressionError } from "../../src/types/vector_set/commands/_expression.ts";
import { Filter } from "../../src/types/vector_set/commands/_filter.ts";
import { latestTest, startLatest } from "../_support/latest.ts";
import { scaled, SeededRandom, testSeed, toPlain } from "../_support/mod.ts";

const ELEMENTS = 250;
const EXPRESSIONS = scaled(3000);

const FIELDS = ["a", "b", "c-d", "_e"];
const TEXTS = ["", "a", "ab", "b", "12", " 12", "12 ", "1e3", "0x10", "inf"];
const TEXTS_MORE = ["nan", "-0", "n\\\\o", "a\\'b", 'a\\"b', "\\u0041", "\xe9"];
const NUMBERS = [
  "0",
  "1",
  "2",
  "12",
  "-1",
  "-0",
  "0.5",
  "1e3",
  "1E2",
  "1.",
  "16",
];
const OPERATORS = [
  ...["**", "*", "/", "%", "+", "-", ">", ">=", "<", "<=", "==", "!=", "in"],
  ...["and", "&&", "or", "||"],
];
/** Pieces that damage what they are put into. */
const DIRT = [
  ...[
    "",
    " ",
    "(",
    ")",
    "[",
    "]",
    "{",
    "}",
    ",",
    ":",
    '"',
    "'",
    "\\",
    ".",
    "-",
  ],
  ...["!", "=", "&", "|", "1", "e", "null", "true", "not", "in", "\n", "\xe9"],
];

function text(random: SeededRandom): string {
  return random.pick(random.chance(0.7) ? TEXTS : TEXTS_MORE);
}

function literal(random: SeededRandom): string {
  if (random.chance(0.5)) return random.pick(NUMBERS);
  const quote = random.chance(0.5) ? '"' : "'";
  return `${quote}${text(random)}${quote}`;
}

function list(random: SeededRandom, item: () => string): string {
  const items = Array.from({ length: random.integer(0, 4) }, item);
  return `[${items.join(random.pick([",", " , "]))}]`;
}

function operand(random: SeededRandom): string {
  return random.pickWeighted<() => string>([
    [5, () => `.${random.pick(FIELDS)}`],
    [4, () => literal(random)],
    [1, () => list(random, () => literal(random))],
    [0.5, () => "null "],
  ])();
}

function expression(random: SeededRandom, depth: number): string {
  if (depth === 0 || random.chance(0.2)) return operand(random);
  const space = random.pick(["", " ", "  "]);
  const part = () => expression(random, depth - 1);
  if (random.chance(0.1)) return `${random.pick(["!", "not "])}${part()}`;
  if (random.chance(0.2)) return `(${space}${part()}${space})`;
  return `${part()} ${random.pick(OPERATORS)}${space}${part()}`;
}

function jsonValue(random: SeededRandom, depth: number): string {
  return random.pickWeighted<() => string>([
    [4, () => random.pick(NUMBERS)],
    [4, () => `"${text(random).replace(/(?<!\\)"/g, "")}"`],
    [1, () => random.pick(["true", "false", "null"])],
    [
      depth === 0 ? 0 : 1,
      () => list(random, () => jsonValue(random, depth - 1)),
    ],
    [depth === 0 ? 0 : 0.3, () => attributes(random, depth - 1)],
  ])();
}

function attributes(random: SeededRandom, depth = 2): string {
  const fields = random.shuffle(FIELDS).slice(random.pick([0, 0, 0, 1, 2]));
  const space = random.pick(["", " ", "\n"]);
  const pairs = fields.map((name) =>
    `"${name}"${space}:${space}${jsonValue(random, depth)}`
  );
  return `{${pairs.join(`,${space}`)}${space}}`;
}

/** The text, now and then with something in it that does not belong there. */
function damaged(random: SeededRandom, text: string, share: number): string {
  if (!random.chance(share)) return text;
  const start = random.integer(0, text.length);
  const end = start + random.integer(0, 2);
  return text.slice(0, start) + random.pick(DIRT) + text.slice(end);
}

/** What AiKv makes of it: indexes of the elements that are wanted, or the error. */
function wanted(expression: string, elements: readonly Uint8Array[]): string {
  try {
    const filter = new Filter(expression);
    return elements.flatMap((bytes, index) =>
      filter.wants(bytes, 0, bytes.length) ? [index] : []
    ).join(" ");
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    // As every error is replied.
    return error.message.replace(/[\r\n]+$/, "").replace(/[\r\n]/g, " ");
  }
}

latestTest(
  "redis",
  "filters want the elements that Redis 8.8 finds by them",
  async () => {
    const random = new SeededRandom(testSeed());
    await using server = await startLatest("redis");
    using client = await server.connect();
    const elements: Uint8Array[] = [];
    for (let i = 0; i < ELEMENTS; i++) {
      const bytes = toBytes(damaged(random, attributes(random), 0.2));
      elements.push(bytes);
      const vector = ["VADD", "k", "VALUES", 1, 1, i, "SETATTR"] as const;
      await client.call(...vector, bytes);
    }
    const search = ["VSIM", "k", "VALUES", 1, 1, "COUNT", ELEMENTS, "TRUTH"];
    for (let i = 0; i < EXPRESSIONS; i++) {
      const text = damaged(
        random,
        expression(random, random.integer(0, 3)),
        0.2,
      );
      const { value } = await client.send(...search, "FILTER", toBytes(text));
      const reply = value.kind === "error"
        ? value.text
        : (toPlain(value) as string[]).map(Number).sort((a, b) => a - b)
          .join(" ");
      assert.equal(wanted(text, elements), reply, JSON.stringify(text));
    }
  },
);
