/** The index of a listpack, through the commands that use it. */

import assert from "node:assert/strict";
import { TypeServer } from "../../types/_type_server.ts";

const SETTINGS = {
  "set-max-listpack-entries": "600",
  "zset-max-listpack-entries": "600",
};

/** Makers of members. Those of the third all have one tag. */
const SHAPES: readonly ((number: number) => string)[] = [
  (number) => `m:${number}`,
  (number) => number % 3 === 0 ? `${number}` : `0${number}`,
  (number) => `a${String(number).padStart(4, "0")}-same-middle-and-end`,
  (number) =>
    number === 0
      ? ""
      : number < 20
      ? "abcdefghijklmnopqrst"[number]
      : `${number}x`,
];

/** Around a vector of tags, and around the longest listpack that is indexed. */
const SIZES = [2, 3, 15, 16, 17, 33, 511, 512, 513];

Deno.test("set algebra finds the members of listpacks of every size and shape", async () => {
  const server = await TypeServer.start(SETTINGS);
  for (const shape of SHAPES) {
    for (const size of SIZES) {
      const numbers = Array.from({ length: size }, (_, index) => index);
      const evens = numbers.map((number) => 2 * number);
      const common = evens.filter((number) => number < size);
      server.run("FLUSHALL");
      for (const [key, members] of [["a", numbers], ["b", evens]] as const) {
        server.run("SADD", `s${key}`, ...members.map(shape));
        server.run(
          "ZADD",
          `z${key}`,
          ...members.flatMap((number) => [`${number}`, shape(number)]),
        );
      }
      const told = `${size} members like ${shape(1)}`;
      const counts = [
        "SINTERCARD 2 sa sb",
        "SDIFFCARD 2 sb sa",
        "SUNIONCARD 2 sa sb",
      ];
      assert.deepEqual(
        counts.map((command) => server.reply(command)),
        [common.length, size - common.length, 2 * size - common.length].map((
          count,
        ) => `:${count}`),
        told,
      );
      server.run(
        "ZADD",
        "expected",
        ...common.flatMap((number) => [`${2 * number}`, shape(number)]),
      );
      assert.equal(
        server.reply("ZINTER 2 za zb WITHSCORES"),
        server.reply("ZRANGE expected 0 -1 WITHSCORES"),
        told,
      );
    }
  }
});

Deno.test("set algebra sees a listpack that has changed in place since the last command", async () => {
  const server = await TypeServer.start();
  server.run("SADD a m1 m2 m3 m4 m5");
  server.run("SADD b m1 m2 m3 m4 m6");
  server.run("ZADD y 1 m1 2 m2 3 m3 4 m4 5 m5");
  server.run("ZADD z 1 m1 2 m2 3 m3 4 m4 5 m6");
  for (
    const [count, add, remove] of [
      ["SINTERCARD 2 a b", "SADD b m5", "SREM b m6"],
      ["ZINTERCARD 2 y z", "ZADD z 5 m5", "ZREM z m6"],
    ]
  ) {
    assert.equal(server.reply(count), ":4");
    server.run(remove);
    server.run(add);
    assert.equal(server.reply(count), ":5");
  }
});
