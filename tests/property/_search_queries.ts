/** Random documents, and random queries with a brute-force test that shares no code with the server. */

import type { SeededRandom } from "../_support/mod.ts";

/** The words of a group have one stem. */
const FAMILIES = [
  ["walk", "walks", "walking"],
  ["cat", "cats"],
  ["car", "cars"],
  ["cart"],
  ["river", "rivers"],
  ["over"],
];
const WORDS = FAMILIES.flat();
const TAGS = ["red", "dark red", "green", "a-b"];
/** Longitudes on the equator, 111 km a degree. */
const LONGITUDES = [0, 1, 2, 5];

/** Fields as a hash has them. */
export type Fields = Record<string, string | undefined>;

export interface Condition {
  readonly text: string;
  holds(fields: Fields): boolean;
}

export function some<T>(random: SeededRandom, max: number, make: () => T): T[] {
  return Array.from({ length: random.integer(1, max) }, make);
}

/** Eight bytes that are valid UTF-8 and, as FLOAT32, two numbers from 2 to 7. */
export function randomVector(random: SeededRandom): string {
  const component = () => `\0\0${random.pick([..."\0 @`"])}@`;
  return component() + component();
}

export function componentsOf(vector: string): number[] {
  return [...new Float32Array(new TextEncoder().encode(vector).buffer)];
}

export function distance(first: string, second: string): number {
  const [a, b] = [first, second].map(componentsOf);
  return (a[0] - b[0]) ** 2 + (a[1] - b[1]) ** 2;
}

/** A field and its value. Some numbers are invalid, which keeps a document out of the index. */
export function randomField(random: SeededRandom): [string, string] {
  const word = () => random.pick([...WORDS, "the", "Cats", "RIVER"]);
  const text = () => some(random, 5, word).join(random.pick([" ", ", "]));
  return random.pick<[string, string]>([
    ["title", text()],
    ["body", text()],
    ["tags", some(random, 3, () => random.pick(TAGS)).join(" , ")],
    ["n", random.chance(0.1) ? "many" : `${random.integer(-4, 8) / 2}`],
    ["place", `${random.pick(LONGITUDES)},0`],
    ["v", randomVector(random)],
  ]);
}

function wordsIn(text = ""): string[] {
  return text.toLowerCase().split(/[, ]+/).filter((word) => word !== "the");
}

function isOneEditApart(a: string, b: string): boolean {
  if (a[0] === b[0]) return a === b || isOneEditApart(a.slice(1), b.slice(1));
  return a.slice(1) === b.slice(1) || a.slice(1) === b || a === b.slice(1);
}

function textCondition(random: SeededRandom): Condition {
  const [word, other] = [random.pick(WORDS), random.pick(WORDS)];
  const family = FAMILIES.find((each) => each.includes(word))!;
  const [head, tail] = [word.slice(0, 2), word.slice(-2)];
  const name = random.pick(["title", "body"]);
  if (random.chance(0.2)) {
    return {
      text: `@${name}:"${word} ${other}"`,
      holds: (fields) =>
        ` ${wordsIn(fields[name]).join(" ")} `.includes(` ${word} ${other} `),
    };
  }
  const [text, test] = random.pick<[string, (each: string) => boolean]>([
    [word, (each) => family.includes(each)],
    [`"${word}"`, (each) => each === word],
    [`${head}*`, (each) => each.startsWith(head)],
    [`*${tail}`, (each) => each.endsWith(tail)],
    [`*${tail}*`, (each) => each.includes(tail)],
    [`w'?${word.slice(1)}*'`, (each) => each.startsWith(word.slice(1), 1)],
    [`%${word}%`, (each) => isOneEditApart(each, word)],
  ]);
  const names = random.pick([[name], ["title", "body"]]);
  return {
    text: names.length === 1 ? `@${name}:${text}` : text,
    holds: (fields) => names.some((each) => wordsIn(fields[each]).some(test)),
  };
}

function valueCondition(random: SeededRandom): Condition {
  const tags = some(random, 2, () => random.pick(TAGS));
  const [min, max] = [random.integer(-2, 2), random.integer(2, 4)];
  const longitude = random.pick(LONGITUDES);
  const missing = random.pick(["title", "tags", "n"]);
  return random.pick<Condition>([{
    text: `@tags:{${tags.map((tag) => `"${tag}"`).join("|")}}`,
    holds: (fields) =>
      tags.some((tag) => fields.tags?.split(" , ").includes(tag)),
  }, {
    text: `@n:[(${min} ${max}]`,
    holds: ({ n }) => Number(n) > min && Number(n) <= max,
  }, {
    text: `@n != ${min}`,
    holds: ({ n }) => Number(n) !== min,
  }, {
    text: `@place:[${longitude} 0 150 km]`,
    holds: ({ place }) => Math.abs(parseInt(place!) - longitude) <= 1,
  }, {
    text: `ismissing(@${missing})`,
    holds: (fields) => fields[missing] === undefined,
  }]);
}

export function randomCondition(random: SeededRandom, depth = 2): Condition {
  if (depth === 0 || random.chance(0.3)) {
    return random.chance(0.5) ? textCondition(random) : valueCondition(random);
  }
  const [a, b] = [0, 1].map(() => randomCondition(random, depth - 1));
  return random.pick<Condition>([
    { text: `(${a.text}) (${b.text})`, holds: (f) => a.holds(f) && b.holds(f) },
    { text: `(${a.text})|(${b.text})`, holds: (f) => a.holds(f) || b.holds(f) },
    { text: `(${a.text}) ~(${b.text})`, holds: a.holds },
    { text: `-(${a.text})`, holds: (f) => !a.holds(f) },
  ]);
}
