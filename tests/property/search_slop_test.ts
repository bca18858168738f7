/** `SLOP` and `INORDER` against a model that tries every choice of one word for each operand. */

import { strict as assert } from "node:assert";
import { scaled } from "../_support/scale.ts";
import { keysOf, run, serverTest } from "../unit/search/catalog/_server.ts";
import { Random } from "../unit/search/engine/_documents.ts";

const WORDS = ["aax", "aay", "bbx", "bby", "ccx"];

interface Operand {
  readonly text: string;
  readonly words: readonly string[];
}

function operandOf(random: Random): Operand {
  const [word, other] = [random.pick(WORDS), random.pick(WORDS)];
  const prefix = word.slice(0, 2);
  return random.pick([
    { text: word, words: [word] },
    { text: word, words: [word] },
    { text: `(${word}|${other})`, words: [word, other] },
    { text: `${prefix}*`, words: WORDS.filter((w) => w.startsWith(prefix)) },
  ]);
}

function matches(
  text: readonly string[],
  operands: readonly Operand[],
  slop: number,
  isInOrder: boolean,
  chosen: readonly number[] = [],
): boolean {
  if (chosen.length === operands.length) {
    return Math.max(...chosen) - Math.min(...chosen) < slop + chosen.length;
  }
  return text.some((word, at) =>
    operands[chosen.length].words.includes(word) &&
    chosen.every((earlier) => isInOrder ? earlier < at : earlier !== at) &&
    matches(text, operands, slop, isInOrder, [...chosen, at])
  );
}

serverTest("each operand matches a word of its own", async (server) => {
  await run(server, "FT.CREATE i SCHEMA t TEXT NOSTEM");
  const random = new Random(1);
  const texts = new Map<string, string[]>();
  for (let i = 0; i < 80; i++) {
    const text = random.some(10, () => random.pick([...WORDS, "other"]));
    texts.set(`k${i}`, text);
    await server.call("HSET", `k${i}`, "t", text.join(" "));
  }
  for (let i = 0; i < scaled(600); i++) {
    const length = 2 + random.below(4);
    const operands = Array.from({ length }, () => operandOf(random));
    const [slop, isInOrder] = [random.below(4), random.below(4) === 0];
    const words = operands.map(({ text }) => text).join(" ");
    const [query, ...options]: (string | number)[] = random.below(2) === 0
      ? [`(${words})=>{$slop: ${slop}; $inorder: ${isInOrder}}`]
      : [words, "SLOP", slop, ...isInOrder ? ["INORDER"] : []];
    options.push("DIALECT", 1 + random.below(2), "NOCONTENT", "LIMIT", 0, 100);
    const [, ...keys] = await run(server, "FT.SEARCH i", query, ...options);
    const expected = [...texts.keys()].filter((key) =>
      matches(texts.get(key)!, operands, slop, isInOrder)
    );
    assert.deepEqual(keys.sort(), expected.sort(), `${query} ${options}`);
  }
});

for (const padding of [0, 30]) {
  serverTest(
    `only words in an operand's fields are near, behind ${padding} other fields`,
    async (server) => {
      const names = ["t", "u", "v", "w"];
      const unused = Array.from({ length: padding }, (_, at) => `f${at}`);
      const schema = [...unused, ...names].map((name) => `${name} TEXT NOSTEM`);
      await run(server, `FT.CREATE i SCHEMA ${schema.join(" ")}`);
      const random = new Random(2);
      const documents = new Map<string, string[][]>();
      // Enough for the words to have both a block of postings and a tail.
      for (let i = 0; i < 220; i++) {
        const texts = names.map(() => random.some(5, () => random.pick(WORDS)));
        documents.set(`k${i}`, texts);
        const pairs = names.flatMap((name, at) => [name, texts[at].join(" ")]);
        await server.call("HSET", `k${i}`, ...pairs);
      }
      for (let i = 0; i < scaled(120); i++) {
        const fields = [random.pick(names), ...random.some(1, () => "v")];
        const isPhrase = random.below(2) === 0;
        const operands = Array.from({ length: 2 + random.below(2) }, () => {
          const word = random.pick(WORDS);
          return isPhrase ? { text: word, words: [word] } : operandOf(random);
        });
        const slop = isPhrase ? 0 : random.below(3);
        const isInOrder = isPhrase || random.below(2) === 0;
        const words = operands.map(({ text }) => text).join(" ");
        const near = isPhrase
          ? `"${words}"`
          : `((${words})=>{$slop: ${slop}; $inorder: ${isInOrder}})`;
        const [query, ...options]: (string | number)[] = random.below(2) === 0
          ? [`@${fields.join("|")}:${near}`]
          : [near, "INFIELDS", fields.length, ...fields];
        options.push("DIALECT", 2, "NOCONTENT", "LIMIT", 0, 1000);
        const [, ...keys] = await run(server, "FT.SEARCH i", query, ...options);
        const expected = [...documents.keys()].filter((key) => {
          const text = documents.get(key)!.flatMap((words, at) =>
            fields.includes(names[at]) ? words : words.map(() => "other")
          );
          return matches(text, operands, slop, isInOrder);
        });
        assert.deepEqual(keys.sort(), expected.sort(), `${query} ${options}`);
      }
    },
  );
}

serverTest("a search for too many equal words is refused", async (server) => {
  await run(server, "FT.CREATE i SCHEMA t TEXT NOSTEM");
  await server.call("HSET", "k", "t", "aax ".repeat(1000));
  const query = (count: number) => `(${"aax ".repeat(count)})=>{$slop:0}`;
  assert.deepEqual(await keysOf(server, "i", query(200)), ["k"]);
  await assert.rejects(
    keysOf(server, "i", query(1000)),
    /too many word positions/,
  );
});
