/** A capped pattern dropped its nearest terms, and Chinese synonyms of several words never matched. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

/** A text as the simulation's client decodes it. */
const replied = (text) =>
  new TextDecoder("latin1").decode(new TextEncoder().encode(text));

/** Runs a test on an index whose documents are named for their texts. */
function withTexts(name: string, language: string, texts: string[], run) {
  Deno.test(name, async () => {
    await simulate(async (world) => {
      const server = await world.start(
        "server",
        "search-max-prefix-expansions 200\n",
      );
      await server.call(
        "FT.CREATE",
        "i",
        "LANGUAGE",
        language,
        "SCHEMA",
        "t",
        "TEXT",
        "u",
        "TEXT",
      );
      for (const text of texts) await server.call("HSET", text, "t", text);
      const found = async (...words) =>
        (await server.call(
          "FT.SEARCH",
          "i",
          ...words,
          "NOCONTENT",
          "LIMIT",
          0,
          999,
        )).slice(1).map((key) =>
          texts.find((text) => replied(text) === key) ?? key
        ).sort();
      await run({ world, server, found });
    });
  });
}

const LETTERS = [..."abcdefghjklmnopq"];
const PAIRS = LETTERS.flatMap((one) => LETTERS.map((other) => one + other));

withTexts("a capped pattern keeps the nearest terms", "english", [
  ...PAIRS.map((pair) => `${pair}wing`),
  "wing",
  "wings",
  "zing",
], async ({ server, found }) => {
  for (const query of ["%%wing%%", "%%%wing%%%"]) {
    const keys = await found(query);
    assert.equal(keys.length, 200);
    assert.deepEqual(keys.slice(-3), ["wing", "wings", "zing"]);
  }
  await server.call("CONFIG", "SET", "search-max-prefix-expansions", 2);
  assert.deepEqual(await found("%%wing%%"), ["wing", "wings"]);
  assert.deepEqual(await found("*wing"), ["aawing", "wing"]);
  assert.deepEqual(await found("*wing*"), ["aawing", "wing"]);
  for (const query of ["w'*wing'", "w'*w*ing*'", "w'*\\wing'"]) {
    assert.deepEqual(await found(query, "DIALECT", 2), ["aawing", "wing"]);
  }
  assert.deepEqual(await found("w'?*wing'", "DIALECT", 2), [
    "aawing",
    "abwing",
  ]);
  const explained = await server.call(
    "FT.SEARCH",
    "i",
    "%%wing%%",
    "NOCONTENT",
    "WITHSCORES",
    "EXPLAINSCORE",
  );
  assert.match(JSON.stringify(explained), /wings: /);
});

const COMPUTERS = ["我的计算机", "我的电脑", "我的 pc", "我的微型计算器"]
  .sort();

withTexts("Chinese synonyms match however they are split", "chinese", [
  ...COMPUTERS,
  "我的计算",
], async ({ world, server, found }) => {
  await server.call("FT.SYNUPDATE", "i", "g", "计算机", "电脑", "PC");
  await world.run(1000);
  assert.equal((await found("电脑")).length, 3);
  await server.call("FT.SYNUPDATE", "i", "g", "微型计算器");
  await world.run(1000);
  for (const word of ["电脑", "计算机", "pc", "微型计算器"]) {
    for (
      const query of [
        [word],
        [`@t:${word}`],
        [`我的${word}`],
        [`我的 ${word}`, "SLOP", 0, "INORDER"],
      ]
    ) {
      assert.deepEqual(await found(...query), COMPUTERS, query[0]);
    }
    assert.deepEqual(await found(`-${word}`), ["我的计算"]);
    assert.deepEqual(await found(`@u:${word}`), []);
  }
  assert.deepEqual(await found("电脑", "VERBATIM"), ["我的电脑"]);
  const marked = await server.call(
    "FT.SEARCH",
    "i",
    "电脑",
    "INKEYS",
    1,
    "我的计算机",
    "HIGHLIGHT",
  );
  assert.equal(
    marked[2][1].replaceAll("</b><b>", ""),
    replied("我的<b>计算机</b>"),
  );
  await server.call("HSET", "apart", "t", "机 和 计算");
  assert.deepEqual(await found("电脑"), COMPUTERS);
});
