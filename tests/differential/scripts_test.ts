import type { Argument, SeededRandom } from "../_support/mod.ts";
import { sha1 } from "../../src/base/sha1.ts";
import { LUA_TIERS } from "../unit/commands/lua_tiers.ts";
import { differentialGroup } from "./_group.ts";
import { SCRIPTS } from "./_scripts.ts";
import type { Step } from "./_step.ts";

const NAMES = Object.keys(SCRIPTS);

function digestOf(source: string): string {
  const digest = sha1(new TextEncoder().encode(source));
  return [...digest].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

const DIGESTS = new Map(
  NAMES.map((name) => [name, digestOf(SCRIPTS[name].source)]),
);

/** A library of them all, under their names. */
const LIBRARY = `#!lua name=corpus\n${
  NAMES.map((name) =>
    `redis.register_function('${name}', function(KEYS, ARGV)\n${
      SCRIPTS[name].source
    }\nend)`
  ).join("\n")
}`;

function callOf(random: SeededRandom): Argument[] {
  const name = random.pick(NAMES);
  const { source, call } = SCRIPTS[name];
  const { keys, args } = call(random);
  const rest = [keys.length, ...keys, ...args].map(String);
  return random.pickWeighted<() => Argument[]>([
    [3, () => ["EVAL", source, ...rest]],
    [5, () => ["EVALSHA", DIGESTS.get(name)!, ...rest]],
    [3, () => ["FCALL", name, ...rest]],
    [1, () => ["EVALSHA_RO", DIGESTS.get(name)!, ...rest]],
  ])();
}

function generate(random: SeededRandom, length: number): Step[] {
  let connection = 0;
  return Array.from({ length }, () => {
    if (random.chance(0.2)) connection = random.integer(0, 2);
    const command = random.chance(0.02)
      ? ["SCRIPT", "LOAD", SCRIPTS[random.pick(NAMES)].source]
      : callOf(random);
    return { command, connection };
  });
}

for (const mode of LUA_TIERS) {
  differentialGroup({
    name: `Scripts of applications (lua-compile ${mode})`,
    generate,
    prelude: [
      // What a failed script has done stays in Redis.
      ["CONFIG", "SET", "lua-transactional", "no"],
      ["CONFIG", "SET", "lua-compile", mode],
      ["FUNCTION", "LOAD", "REPLACE", LIBRARY],
    ],
    commandCount: 600,
    alsoWithLaneClosed: true,
  });
}
