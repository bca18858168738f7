/** Test data for JSON documents. */

import {
  type Draw,
  type Fixture,
  type Maker,
  type Sample,
  times,
} from "../suite/_fixture.ts";

/** A value with numbers, texts, arrays and objects in it. */
function document(r: Draw, depth = 2): unknown {
  const kind = r.below(depth === 0 ? 4 : 7);
  if (kind === 0) return r.below(2000) - 1000;
  if (kind === 1) return r.below(4000) / 4;
  if (kind === 2) return r.value();
  if (kind === 3) return r.pick([true, false, null]);
  const items = Array.from(
    { length: r.below(5) },
    () => document(r, depth - 1),
  );
  return kind === 4
    ? items
    : Object.fromEntries(items.map((item) => [r.pick(NAMES), item]));
}

const NAMES = ["a", "b", "c", "long name"];
const PATHS = [
  ...["$", "$.a", "$.b", "$.*", "$..a", "$[0]", "$.a[-1]", "$.c.b", ".a"],
  ...['$["long name"]', "$..[?@>0]", "$[*].b"],
];
const path = (r: Draw): string => r.pick(PATHS);
const text = (r: Draw): string => JSON.stringify(document(r));

const WRITES: readonly Maker[] = [
  (r) => ["JSON.SET", r.key(), "$", text(r)],
  (r) => ["JSON.SET", r.key(), "$", text(r)],
  (r) => ["JSON.SET", r.key(), path(r), text(r)],
  (r) => ["JSON.SET", r.key(), path(r), text(r), r.pick(["NX", "XX"])],
  (r) => ["JSON.MSET", ...r.many(r.key).flatMap((k) => [k, path(r), text(r)])],
  (r) => ["JSON.MERGE", r.key(), path(r), text(r)],
  (r) => [r.pick(["JSON.DEL", "JSON.FORGET"]), r.key(), path(r)],
  (r) => ["JSON.CLEAR", r.key(), path(r)],
  (r) => ["JSON.TOGGLE", r.key(), path(r)],
  (r) => ["JSON.NUMINCRBY", r.key(), path(r), r.score()],
  (r) => ["JSON.NUMMULTBY", r.key(), path(r), r.small()],
  (r) => ["JSON.NUMPOWBY", r.key(), path(r), r.small()],
  (r) => ["JSON.STRAPPEND", r.key(), path(r), JSON.stringify(r.value())],
  (r) => ["JSON.ARRAPPEND", r.key(), path(r), ...r.many(() => text(r))],
  (
    r,
  ) => [
    "JSON.ARRINSERT",
    r.key(),
    path(r),
    r.small(),
    ...r.many(() => text(r)),
  ],
  (r) => ["JSON.ARRPOP", r.key(), path(r), r.small()],
  (r) => ["JSON.ARRTRIM", r.key(), path(r), r.small(), r.small()],
];

const SMALL =
  '{"z":1.0,"a":[true,null,-0.5,1e300,18446744073709551615,{"a":2}],' +
  '"b":"\\u00e9\\u0000\\n","c":{"b":false},"long name":7}';

const LARGE = JSON.stringify({
  a: times(300, (i) => ({ b: i, c: `v${i}` })),
  b: "long".repeat(2000),
  c: Object.fromEntries(times(100, (i) => [`m${i}`, [i]])),
});

const SAMPLES: readonly Sample[] = [
  {
    name: "number",
    encoding: "raw",
    commands: (key) => [["JSON.SET", key, "$", "12"]],
  },
  {
    name: "small",
    encoding: "raw",
    commands: (key) => [["JSON.SET", key, "$", SMALL]],
  },
  {
    name: "nested",
    encoding: "raw",
    commands: (
      key,
    ) => [["JSON.SET", key, "$", "[".repeat(100) + "]".repeat(100)]],
  },
  {
    name: "large",
    encoding: "raw",
    commands: (key) => [["JSON.SET", key, "$", LARGE]],
  },
];

export const fixture: Fixture = {
  type: "ReJSON-RL",
  samples: SAMPLES,
  writes: WRITES,
  *large(key, { fill }) {
    yield ["JSON.SET", key, "$", "[]"];
    yield* fill((text) => ["JSON.ARRAPPEND", key, "$", `"${text}"`]);
  },
  touches: (key) => ({
    write: `JSON.ARRINSERT ${key} $ 7 1`,
    read: `JSON.STRLEN ${key} $[100]`,
  }),
  reads: (key) => [
    `JSON.GET ${key}`,
    `JSON.MGET ${key} ${key} $.a`,
    `JSON.TYPE ${key} $..a`,
    `JSON.RESP ${key}`,
    `JSON.ARRLEN ${key} $.a`,
    `JSON.ARRINDEX ${key} $.a 1`,
    `JSON.OBJKEYS ${key} $`,
    `JSON.OBJLEN ${key} $`,
    `JSON.STRLEN ${key} $.b`,
    `JSON.DEBUG MEMORY ${key}`,
  ],
  acceptsOtherTypes: ["json.mget"],
  wrongTypeError: /^Existing key has wrong Redis type$/,
  show: (run, key) => run("JSON.GET", key),
};
