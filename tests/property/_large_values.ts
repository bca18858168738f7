/** A large value of each type that can be paged, for the tests of paged values in transfer. */

import assert from "node:assert/strict";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";
import { isPaged } from "./_paged.ts";

const ELEMENTS = 500;
const FAR_MS = 4_000_000_000_000;

/** The commands that add element `i`, with a text, to each key. All keys share a slot. */
const ADD: Readonly<Record<string, (i: number, text: string) => Command[]>> = {
  "{t}list": (_, text) => [["RPUSH", "{t}list", text]],
  "{t}set": (_, text) => [["SADD", "{t}set", text]],
  "{t}zset": (i, text) => [["ZADD", "{t}zset", `${i % 97}`, text]],
  "{t}hash": (i, text) => [["HSET", "{t}hash", `f${i}`, text]],
  "{t}timed": (i, text) => [
    ["HSET", "{t}timed", `f${i}`, text],
    ["HPEXPIREAT", "{t}timed", `${FAR_MS - i}`, "FIELDS", "1", `f${i - i % 3}`],
  ],
  "{t}array": (i, text) => [["ARSET", "{t}array", `${i * 7}`, text]],
  "{t}stream": (i, text) => [["XADD", "{t}stream", `${i + 1}-1`, "f", text]],
  "{t}string": (_, text) => [["APPEND", "{t}string", text.repeat(3)]],
};

export const LARGE_KEYS: readonly string[] = Object.keys(ADD);

/** Commands that add the elements from `from` up to `to` to every key. */
export function additions(
  { random }: World,
  from: number,
  to: number,
): Command[] {
  return Array.from({ length: to - from }, (_, at) => from + at).flatMap(
    (i) => {
      const text = `${i}:${random.nextUint32()}`.padEnd(
        random.integer(1, 90),
        "x",
      );
      return Object.values(ADD).flatMap((add) => add(i, text));
    },
  );
}

/** Commands that change every key of {@linkcode fillLarge}. */
export function changes(world: World, round: number): Command[] {
  return additions(world, ELEMENTS + round * 5, ELEMENTS + round * 5 + 5);
}

/** Writes the large values, an expiry, a consumer group and a small key. */
export async function fillLarge(world: World, server: SimulatedServer) {
  const replies = await pipeline(server, [
    ...additions(world, 0, ELEMENTS),
    ["PEXPIREAT", "{t}list", `${FAR_MS}`],
    ["XGROUP", "CREATE", "{t}stream", "group", "0"],
    [
      "XREADGROUP",
      "GROUP",
      "group",
      "c",
      "COUNT",
      "300",
      "STREAMS",
      "{t}stream",
      ">",
    ],
    ["XDEL", "{t}stream", "5-1"],
    ["SET", "{t}small", "value"],
  ]);
  assert.deepEqual(replies.filter((reply) => reply instanceof Error), []);
}

/** The digest, and what it leaves out. */
export async function stateOf(server: SimulatedServer): Promise<unknown> {
  return [
    await server.digest(),
    ...await pipeline(server, [
      ["PEXPIRETIME", "{t}list"],
      ["HPEXPIRETIME", "{t}timed", "FIELDS", "3", "f0", "f1", "f300"],
      ["XINFO", "GROUPS", "{t}stream"],
      ["XPENDING", "{t}stream", "group"],
      ["XLEN", "{t}stream"],
    ]),
  ];
}

export function assertPaged(server: SimulatedServer): void {
  const whole = LARGE_KEYS.filter((key) => !isPaged(server, key));
  assert.deepEqual(whole, [], `values that ${server.name} has not paged`);
}
