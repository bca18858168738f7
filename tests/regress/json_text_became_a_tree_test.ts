/** An invalid text, a repeated name or a value at a path became a tree of many times its size. */

import assert from "node:assert/strict";
import {
  JSON_ARRAY_LENGTH_MAX,
  JSON_OBJECT_SIZE_MAX,
} from "../../src/core/mod.ts";
import {
  canonicalOf,
  JsonSpace,
  utf8,
} from "../unit/types/json/documents/_space.ts";
import { times } from "../unit/types/suite/_fixture.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";

const ask = (node, ...words) => String(node.send(words));

Deno.test("no value needs the JavaScript heap, or more than three times its size in the core", async () => {
  const records = `[${times(20_000, (i) => `{"id":${i},"tags":["a","b"]}`)}]`;
  const members = times(100_000, (i) => `"k${i}":${i}`);
  for (
    const text of [
      records,
      `{"a":${records},"b":1,"b":2}`,
      `{${members},"k7":0}`,
      `{${'"":0,'.repeat(600_000)}"":1}`,
      `"${"x".repeat(1_000_000)}"`,
    ]
  ) {
    const space = await JsonSpace.create(100_000);
    const { x } = space.core;
    space.store("k", '{"v":[]}');
    space.core.scratch(text.length);
    const usedBytes = x.memoryUsed();
    assert.throws(() => space.value(text.slice(0, -1)), /EOF while parsing/);
    space.edit("k", (edit) => edit.merge(["v"], space.value(text)));
    const storedBytes = space.text("k").length;
    const takenBytes = x.memoryPeak() - usedBytes - storedBytes;
    assert(takenBytes < 3 * text.length, `${takenBytes} for ${text.length}`);
    assert(space.text("k") === JSON.stringify({ v: JSON.parse(text) }));
  }
});

Deno.test("a text beyond a limit gets the name of the limit", async () => {
  const { core } = await JsonSpace.create();
  for (
    const [text, message] of [
      [
        `[${"0,".repeat(JSON_ARRAY_LENGTH_MAX)}0]`,
        /array exceeds the limit of 33554432 elements/,
      ],
      [
        `{${'"":0,'.repeat(JSON_OBJECT_SIZE_MAX)}"":0}`,
        /object exceeds the limit of 8388608 keys/,
      ],
    ]
  ) assert.throws(() => canonicalOf(utf8(text), 127, core), message);
});

Deno.test("names that are made to collide are merged too", async () => {
  const node = await LocalNode.start();
  // The quick hash of asm/types/json/names.ts, for a name of up to seven bytes with its closing quote.
  const hashOf = (name) => {
    const word = [...`${name}"`].reduceRight(
      (sum, each) => sum << 8n | BigInt(each.charCodeAt(0)),
      0n,
    );
    const mix = (value) => BigInt.asUintN(64, value * 0x9e3779b97f4a7c15n);
    return mix(mix(word) ^ mix(word) >> 32n) >> 32n;
  };
  const names = times(30_000, (i) => `k${i}`).filter((name) =>
    hashOf(name) < 1n << 25n
  );
  assert(names.length > 100);
  const text = `{${[...names, names[9]].map((name, i) => `"${name}":${i}`)}}`;
  node.run("JSON.SET", "j", "$", text);
  assert.equal(node.run("JSON.GET", "j"), JSON.stringify(JSON.parse(text)));
});

Deno.test("a wide patch changes, removes and adds the members of a wide object", async () => {
  const node = await LocalNode.start();
  const model = Object.fromEntries(times(6000, (i) => [`k${i}`, i]));
  node.run("JSON.SET", "j", "$", JSON.stringify(model));
  const patch = {};
  for (let i = 0; i < 9000; i++) {
    const name = `k${i * 7 % 9001}`;
    patch[name] = [null, "new", { a: null, b: i }][i % 3];
    if (i % 3 === 0) delete model[name];
    else model[name] = i % 3 === 1 ? "new" : { b: i };
  }
  node.run("JSON.MERGE", "j", "$", JSON.stringify(patch));
  assert(node.run("JSON.GET", "j") === JSON.stringify(model));
});

Deno.test("matches and formatting take no more than maxmemory leaves", async () => {
  const node = await LocalNode.start({ maxmemory: "20mb" });
  node.run("JSON.SET", "j", "$", `[${times(4000, () => "[1]")}]`);
  const many = `$[${times(100, () => "*")}]`;
  assert.match(ask(node, "JSON.GET", "j", many), /matches too many values/);
  assert.match(ask(node, "JSON.CLEAR", "j", many), /matches too many values/);
  assert.match(ask(node, "JSON.GET", "j", "INDENT", " ".repeat(5000)), /OOM/);
  node.run("CONFIG", "SET", "maxmemory", "1gb");
  assert.equal(node.run("JSON.GET", "j", many).length, 1_600_001);
});
