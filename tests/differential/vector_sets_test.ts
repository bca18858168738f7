/**
 * Vector sets beside Redis 8.8: random commands, whose replies must be the same but for
 * the last digits of scores, which depend on the order in which products are added.
 */

import assert from "node:assert/strict";
import { latestTest, startLatest } from "../_support/latest.ts";
import {
  type Argument,
  type PlainValue,
  RespClient,
  scaled,
  SeededRandom,
  startServer,
  testSeed,
} from "../_support/mod.ts";

const ROUNDS = scaled(30);
const COMMANDS = 150;
const TOLERANCE = 1e-5;
const NAMES = Array.from({ length: 40 }, (_, i) => `e${i}`);
const GENRES = ["drama", "comedy", "crime"];

/** How the vectors of one set are kept: the same for all of them. */
interface Shape {
  readonly dimension: number;
  readonly reduced: readonly Argument[];
  readonly options: readonly Argument[];
}

function shapeOf(random: SeededRandom): Shape {
  const dimension = random.integer(2, 40);
  return {
    dimension,
    reduced: random.chance(0.2) ? ["REDUCE", random.integer(2, dimension)] : [],
    options: random.pick([["NOQUANT"], ["Q8"], [], ["BIN"], ["M", 5]]),
  };
}

function vector(random: SeededRandom, { dimension }: Shape): Argument[] {
  const values = Float32Array.from(
    { length: dimension },
    () => random.integer(-1000, 1000) / 100,
  );
  return random.chance(0.5)
    ? ["VALUES", dimension, ...values]
    : ["FP32", new Uint8Array(values.buffer)];
}

function attributes(random: SeededRandom): string {
  const genre = random.pick(GENRES);
  return `{"year": ${random.integer(1990, 2000)}, "genre": "${genre}"}`;
}

function search(random: SeededRandom, shape: Shape): Argument[] {
  const query = random.chance(0.5)
    ? ["ELE", random.pick(NAMES)]
    : vector(random, shape);
  const maybe = (...words: Argument[]) => random.chance(0.3) ? words : [];
  return [
    ...["VSIM", "k", ...query, "WITHSCORES"],
    ...maybe("COUNT", random.integer(1, 50)),
    ...maybe("FILTER", `.year > ${random.integer(1990, 2000)}`),
    ...maybe("FILTER", `.genre in ["drama", "crime"]`),
    ...maybe("EPSILON", random.integer(1, 100) / 100),
    ...maybe("TRUTH"),
    ...maybe("EF", random.integer(50, 100)),
    ...maybe("WITHATTRIBS"),
  ];
}

function command(random: SeededRandom, shape: Shape): Argument[] {
  const name = random.pick(NAMES);
  return random.pickWeighted<() => Argument[]>([
    [6, () => [
      ...["VADD", "k", ...shape.reduced, ...vector(random, shape), name],
      ...shape.options,
      ...random.chance(0.6) ? ["SETATTR", attributes(random)] : [],
    ]],
    [4, () => search(random, shape)],
    [2, () => ["VREM", "k", name]],
    // VADD with empty attributes is left out: until it is loaded again, Redis tells an
    // element that has such from one that has none.
    [1, () => [
      ...["VSETATTR", "k", name],
      random.chance(0.3) ? "" : attributes(random),
    ]],
    [1, () => ["VGETATTR", "k", name]],
    [1, () => ["VEMB", "k", name, ...random.chance(0.5) ? ["RAW"] : []]],
    [1, () => ["VRANGE", "k", `[${name}`, "+", random.integer(-1, 10)]],
    [1, () => ["VISMEMBER", "k", name]],
    [1, () => ["VCARD", "k"]],
    [1, () => ["VDIM", "k"]],
  ])();
}

latestTest("redis", "vector sets reply as those of Redis 8.8", async () => {
  const random = new SeededRandom(testSeed());
  await using redis = await startLatest("redis");
  await using aikv = await startServer();
  using first = await redis.connect();
  using second = await RespClient.connect({ port: aikv.port });
  const clients = [first, second];
  for (const client of clients) await client.call("HELLO", 3);
  for (let round = 0; round < ROUNDS; round++) {
    const shape = shapeOf(random);
    for (const client of clients) await client.call("FLUSHALL");
    for (let i = 0; i < COMMANDS; i++) {
      const line = command(random, shape);
      const [expected, actual] = await Promise.all(
        clients.map((client) => client.call(...line).catch(String)),
      );
      const text = line.map((word) =>
        word instanceof Uint8Array ? new Float32Array(word.buffer) : word
      ).join(" ");
      if (expected instanceof Map && actual instanceof Map) {
        compareFound([...actual], [...expected], text);
      } else if (!isSame(actual, expected)) {
        assert.deepEqual(actual, expected, text);
      }
    }
  }
});

/** Whether two replies are the same but for the last digits of numbers. */
function isSame(a: PlainValue, b: PlainValue): boolean {
  if (typeof a === "number" && typeof b === "number") {
    return Math.abs(a - b) <= TOLERANCE * Math.max(1, Math.abs(b));
  }
  return Array.isArray(a) && Array.isArray(b)
    ? a.length === b.length && a.every((item, i) => isSame(item, b[i]))
    : a === b;
}

type Found = readonly (readonly [name: string, value: PlainValue])[];

function scoreOf(value: PlainValue): number {
  return Number(Array.isArray(value) ? value[0] : value);
}

/** Elements that are equally far away come in any order, and any of them may be the last. */
function compareFound(actual: Found, expected: Found, text: string): void {
  const scores = (found: Found) => found.map(([, value]) => scoreOf(value));
  if (!isSame(scores(actual), scores(expected))) {
    assert.deepEqual(actual, expected, text);
  }
  const last = scores(expected).at(-1);
  const known = new Map(actual);
  for (const [name, value] of expected) {
    const found = known.get(name);
    const isThere = found !== undefined && isSame(found, value);
    if (!isThere && !isSame(scoreOf(value), last!)) {
      assert.deepEqual(actual, expected, text);
    }
  }
}
