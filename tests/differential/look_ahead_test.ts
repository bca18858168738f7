/**
 * Pipelines over many keys, and over large collections: there the fast lane
 * looks ahead (asm/commands/lane_ahead.ts), which smaller key spaces never see.
 */

import assert from "node:assert/strict";
import {
  type Argument,
  redisTest,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import { startPair } from "./_pair.ts";

/** More than the least that is worth looking ahead for. */
const KEYS = 12_000;
const FILLING_PIPELINE = 1_000;
const PIPELINES = scaled(300);

type Command = readonly Argument[];

function filling(index: number): Command[] {
  return [
    ["SET", `key:${index}`, index],
    ["SADD", "set", `m${index}`],
    ["HSET", "hash", `f${index}`, index],
    ["ZADD", "zset", index % 100, `z${index}`],
  ];
}

/** A few commands that often stand together. */
function commandsOf(random: SeededRandom): Command[] {
  const number = () => random.integer(0, KEYS * 1.1);
  const key = () => `key:${number()}`;
  const many = (make: () => Command) =>
    Array.from({ length: random.integer(1, 40) }, make);
  const value = () => "v".repeat(random.pick([1, 98, 99, 100, 500]));
  return random.pick([
    () => many(() => ["GET", key()]),
    () => many(() => ["SET", key(), value()]),
    () => [["INCR", key()], ["DEL", key(), key()], ["EXISTS", key(), key()]],
    () => [["MGET", ...Array.from({ length: random.integer(1, 40) }, key)]],
    () => [["MSET", key(), value(), key(), value()], ["STRLEN", key()]],
    () => many(() => ["SADD", "set", `m${number()}`]),
    () => many(() => ["HSET", "hash", `f${number()}`, value()]),
    () => many(() => ["ZADD", "zset", number(), `z${number()}`]),
    () => many(() => ["ZSCORE", "zset", `z${number()}`]),
    () => [["MULTI"], ["APPEND", key(), "x"], ["GET", key()], ["EXEC"]],
    () => [["SELECT", 1], ["GET", key()], ["PING"], ["SELECT", 0]],
    () => [["RENAME", key(), key()], ["NOSUCH", key()], ["TTL", key()]],
  ])() as Command[];
}

redisTest(
  "long pipelines over many keys are answered as in Redis",
  async () => {
    const random = new SeededRandom(testSeed());
    await using pair = await startPair();
    using reference = await pair.reference.connect();
    using subject = await pair.subject.connect();
    const run = async (commands: readonly Command[]) =>
      await Promise.all([
        reference.pipeline(commands),
        subject.pipeline(commands),
      ]);
    for (let first = 0; first < KEYS; first += FILLING_PIPELINE) {
      const indexes = Array.from(
        { length: FILLING_PIPELINE },
        (_, i) => first + i,
      );
      await run(indexes.flatMap(filling));
    }
    for (let round = 0; round < PIPELINES; round++) {
      const groups = random.pick([1, 5, 30]);
      const commands = Array.from({ length: groups }, () => commandsOf(random));
      const [expected, got] = await run(commands.flat());
      assert.deepEqual(got, expected, `seed ${random.seed}, pipeline ${round}`);
    }
  },
);
