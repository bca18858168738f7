/** Test data for vector sets. */

import {
  type Command,
  type Draw,
  type Fixture,
  type Maker,
  type Reply,
  type Run,
  type Sample,
  times,
} from "../suite/_fixture.ts";

/** A vector of three components, rarely of two. */
function vector(r: Draw): string[] {
  const length = r.below(20) === 0 ? 2 : 3;
  const values = Array.from({ length }, () => r.score());
  return ["VALUES", String(length), ...values];
}

const text = (r: Draw): string =>
  JSON.stringify({ n: r.below(9), s: r.value() });

const WRITES: readonly Maker[] = [
  (r) => ["VADD", r.key(), ...vector(r), r.member()],
  (r) => ["VADD", r.key(), ...vector(r), r.member()],
  (r) => ["VADD", r.key(), ...vector(r), r.member(), "SETATTR", text(r)],
  (r) => ["VADD", r.key(), ...vector(r), r.member(), "NOQUANT", "EF", "3"],
  (r) => ["VADD", r.key(), "REDUCE", "2", ...vector(r), r.member(), "BIN"],
  (r) => ["VREM", r.key(), r.member()],
  (r) => ["VSETATTR", r.key(), r.member(), r.pick(["", text(r)])],
];

function fill(
  key: string,
  count: number,
  options: readonly string[],
  before: readonly string[] = [],
): Command[] {
  return times(count, (i) => [
    ...["VADD", key, ...before, "VALUES", "3"],
    ...[`${i * 7 % 31 - 15}`, `${i * 13 % 17 - 8}`, `${i + 1}`, `m${i}`],
    ...options,
    ...i % 3 === 1 ? ["SETATTR", `{"n":${i}}`] : [],
  ]);
}

/** Vectors and attributes; the links between elements follow from them. */
function show(run: Run, key: string): Reply {
  const shown = [run("VDIM", key)];
  for (const name of run("VRANGE", key, "-", "+") as string[]) {
    shown.push([
      name,
      run("VEMB", key, name, "RAW"),
      run("VGETATTR", key, name),
    ]);
  }
  return shown;
}

const SAMPLES: readonly Sample[] = [
  {
    name: "one element",
    encoding: "raw",
    commands: (key) => fill(key, 1, []),
  },
  {
    name: "quantized",
    encoding: "raw",
    commands: (key) => fill(key, 20, []),
  },
  {
    name: "not quantized",
    encoding: "raw",
    commands: (key) => fill(key, 20, ["NOQUANT"]),
  },
  {
    name: "binary, reduced",
    encoding: "raw",
    commands: (key) => fill(key, 20, ["BIN"], ["REDUCE", "2"]),
  },
  {
    name: "large",
    encoding: "raw",
    commands: (key) => fill(key, 80, ["M", "5"]),
  },
];

export const fixture: Fixture = {
  type: "vectorset",
  samples: SAMPLES,
  writes: WRITES,
  extraWrites: [(r) => ["VADD", r.key(), ...vector(r), r.member(), "M", "5"]],
  large: (key, { fill }) =>
    fill((
      text,
      i,
    ) => [
      "VADD",
      key,
      "VALUES",
      "2",
      `${i % 97}`,
      `${i}`,
      `e${i}`,
      "SETATTR",
      `{"a":"${text}"}`,
    ]),
  touches: (key) => ({
    write: `VADD ${key} VALUES 2 1 1 new EF 4`,
    read: `VEMB ${key} e7`,
  }),
  reads: (key) => [
    `VCARD ${key}`,
    `VDIM ${key}`,
    `VINFO ${key}`,
    `VRANGE ${key} - +`,
    `VEMB ${key} m0`,
    `VGETATTR ${key} m1`,
    `VISMEMBER ${key} m1`,
    `VLINKS ${key} m0 WITHSCORES`,
    `VRANDMEMBER ${key} 5`,
    `VSIM ${key} ELE m0 WITHSCORES`,
    `VSIM ${key} VALUES 3 1 0 0 TRUTH`,
  ],

  show,
};
