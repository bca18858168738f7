/** The splitter of paged documents against the parser, on random and on damaged texts. */

import { strict as assert } from "node:assert";
import { TextSplitter } from "../../../../src/json/paged/splitter.ts";
import { JsonSyntaxError } from "../../../../src/json/problems.ts";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { canonicalOf } from "./documents/_space.ts";

const SCALARS = ["0", "-12", "1.50", "1e2", "true", "null", '""', '"é,:"']
  .concat(['"\\"]}"', '"\\\\"', '"\\u0041[{"']);
const encoder = new TextEncoder();
const decoder = new TextDecoder();

function randomText(random, depth = 0) {
  const blank = () => random.pick(["", "", "", " ", "\n\t"]);
  if (random.chance(depth / 6)) return blank() + random.pick(SCALARS) + blank();
  const isObject = random.chance(0.5);
  const members = Array.from(
    { length: random.integer(0, 3) },
    (_, i) =>
      (isObject ? `${blank()}"k:${i}"${blank()}:` : "") +
      randomText(random, depth + 1),
  ).join() || blank();
  return blank() + (isObject ? `{${members}}` : `[${members}]`) + blank();
}

function damaged(random, text) {
  const at = random.integer(0, text.length);
  return text.slice(0, at) + random.pick(["", ...'[]{},:"\\ 1']) +
    text.slice(at + random.integer(0, 1));
}

function canonical(text) {
  return decoder.decode(canonicalOf(encoder.encode(text)));
}

/** As much of a span as the splitter and the sinks here use. */
function parse(text, depthMax) {
  const bytes = canonicalOf(text, depthMax);
  return { firstByte: bytes[0], read: () => bytes };
}

/** Splits a text that comes in random pieces, and joins the members again. */
function rejoined(random, text) {
  const sinkOf = (members) => (key, value) => {
    const name = key ? `${decoder.decode(key)}:` : "";
    if (typeof value !== "string") {
      const fragment = decoder.decode(value.read());
      return void members.push(() => name + fragment);
    }
    const inner = [];
    const [open, close] = value === "array" ? "[]" : "{}";
    members.push(() => name + open + inner.map((one) => one()).join() + close);
    return sinkOf(inner);
  };
  const top = [];
  const fragmentBytes = random.pick([1, 4, 20, 100]);
  const splitter = new TextSplitter(sinkOf(top), fragmentBytes, parse);
  const bytes = encoder.encode(text);
  for (let at = 0; at < bytes.length;) {
    splitter.push(bytes.subarray(at, at += random.pick([1, 2, 7, 1000])));
  }
  splitter.end();
  assert.equal(top.length, 1, text);
  return top[0]();
}

function unlessRefused(read) {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return "refused";
  }
}

Deno.test("the splitter accepts the texts that the parser does, with the same result", () => {
  const random = new SeededRandom(testSeed());
  const rounds = scaled(5000, "AIKV_JSON_ROUNDS");
  let refused = 0;
  for (let round = 0; round < rounds; round++) {
    const valid = randomText(random);
    const text = random.chance(0.6) ? damaged(random, valid) : valid;
    const expected = unlessRefused(() => canonical(text));
    const actual = unlessRefused(() => rejoined(random, text));
    // Damage can make two keys equal, which the receiver of the members resolves.
    if (actual === expected) refused += Number(actual === "refused");
    else assert(expected !== "refused" && canonical(actual) === expected, text);
  }
  assert(refused > rounds / 10 && refused < rounds * 0.9);
});

Deno.test("the splitter refuses a text that is deeper than a document may be", () => {
  const random = new SeededRandom(testSeed());
  const nested = (levels) => "[".repeat(levels) + "]".repeat(levels);
  assert.equal(rejoined(random, nested(1000)), nested(1000));
  assert.throws(() => rejoined(random, nested(1001)), JsonSyntaxError);
});
