/** Patterns and arguments that could not be evaluated gave an answer all the same. */

import assert from "node:assert/strict";
import { fromText } from "../../src/base/byte_string.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const ask = (node, ...words) => String(node.send(words.map(fromText)));

Deno.test("=~ reads a pattern as Rust does, or refuses it", async () => {
  const node = await LocalNode.start();
  const texts = ["ab", "a b", "é", "éa", "٣", "\u2003", "#", "\u{e0fff}"];
  ask(node, "JSON.SET", "j", "$", JSON.stringify(texts));
  const matches = (pattern) =>
    ask(node, "JSON.GET", "j", `$[?(@ =~ ${JSON.stringify(pattern)})]`);
  for (
    const [pattern, ...expected] of [
      ["(?x) a b", "ab"],
      ["(?ix) A # first\n\\ B", "a b"],
      ["(?x: ^ a ) b", "a b"],
      ["((?x) ^ a ) b", "a b"],
      ["(?x)a(?-x) b", "a b"],
      ["(?x) ^ [ \\# é ] $", "é", "#"],
      ["(?u)^\\u00e9a", "éa"],
      ["^[^\\W_]$", "é", "٣"],
      ["^[\\W]$", "\u2003", "#", "\u{e0fff}"],
      ["^[^\\D]$", "٣"],
      ["^[^\\S]$", "\u2003"],
      ["^[[:alpha:]\\[]+$", "ab"],
      ["^[\\s\\S]+$", ...texts],
    ]
  ) assert.equal(matches(pattern), fromText(JSON.stringify(expected)), pattern);
  for (
    const pattern of [
      ...["[", "(?=a)", "(a)\\1", "a{1001}", "(?R)a", "(?-u)a", "\\<a"],
      ...["\\b{start}a", "[a-z&&[^b]]", "[a-z--b]", "[a~~b]", "[a[b]]"],
    ]
  ) assert.match(matches(pattern), /unsupported regular expression/, pattern);
  for (const test of ['!match(@, "\\\\d")', 'search(@, "(")']) {
    assert.match(
      ask(node, "JSON.DEL", "j", `$[?${test}]`),
      /unsupported regular/,
    );
  }
  assert.equal(ask(node, "JSON.ARRLEN", "j"), `${texts.length}`);
});

Deno.test("JSON commands refuse what they cannot do, and change nothing", async () => {
  const node = await LocalNode.start();
  node.run("JSON.SET", "j", "$", '{"a":[1,2]}');
  for (
    const [command, error] of [
      ["JSON.MGET j $[", /Error occurred on position/],
      ["JSON.TYPE j a[", /Error occurred on position/],
      ["JSON.ARRPOP j $.a first", /Couldn't parse as integer/],
      ["JSON.MSET j $.a 1 j $.no.such 2", /Path does not exist/],
    ]
  ) assert.match(ask(node, ...command.split(" ")), error);
  assert.equal(node.run("JSON.GET", "j"), '{"a":[1,2]}');
});

Deno.test("ARGREP tells the beginning of a word from its end", async () => {
  const node = await LocalNode.start();
  const texts = ["ab", "a b", "a-", "-a", "a\nb", "-"];
  node.run("ARSET", "a", "0", ...texts);
  for (
    const [pattern, expected] of [
      ["a\\<", ""],
      ["\\>a", ""],
      ["a\\>", "1,2,3,4"],
      [".\\<", "1,3,4"],
      ["\\>.", "1,2,4"],
      ["^\\<\\w+\\>$", "0"],
      ["\\<(a|x)\\B[b]{1,2}\\>", "0"],
      ["a\\>\\n*\\<\\x62", "4"],
    ]
  ) {
    assert.equal(
      ask(node, "ARGREP", "a", "-", "+", "RE", pattern),
      expected,
      pattern,
    );
  }
});
