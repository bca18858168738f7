/** Compiled scripts beside the interpreter, which gives what Redis does (tests/differential/lua_test.ts). */

import { strict as assert } from "node:assert";
import { Table } from "../../src/scripting/lua/mod.ts";
import { CompiledPrograms } from "../differential/_compiled_programs.ts";
import { LuaGenerator } from "../differential/_lua_generator.ts";
import { LuaMetatables } from "../differential/_lua_metatables.ts";
import { LuaStatements } from "../differential/_lua_statements.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";

const GENERATED = scaled(1500, "AIKV_DIFF_LUA_PROGRAMS");

/** Runs programs both ways; how many of them have come to their end compiled. */
function compare(programs: Iterable<string>): number {
  const both = new CompiledPrograms();
  let ended = 0;
  for (const program of programs) {
    // The interpreter's driver leaves the program's text in ARGV.
    const compiled = both.run(program, new Table(), Table.fromItems([program]));
    if (compiled === undefined) continue;
    ended++;
    assert.equal(compiled, both.interpreter.run(program), program);
  }
  return ended;
}

Deno.test("programs of the collection give the same compiled", async () => {
  const text = await Deno.readTextFile(
    new URL("../differential/lua_programs.lua", import.meta.url),
  );
  const ended = compare(text.split("\n---\n").slice(1));
  assert.ok(ended > 150, `${ended} have ended`);
});

for (const seed of [1, testSeed()]) {
  Deno.test(`generated expressions give the same compiled (AIKV_TEST_SEED=${seed})`, () => {
    const generator = new LuaGenerator(new SeededRandom(seed));
    const programs = Array.from(
      { length: GENERATED / 2 },
      () => generator.program(),
    );
    const ended = compare(programs);
    assert.ok(ended > programs.length / 4, `${ended} have ended`);
  });

  Deno.test(`generated statements give the same compiled (AIKV_TEST_SEED=${seed})`, () => {
    const generator = new LuaStatements(new SeededRandom(seed));
    const programs = Array.from(
      { length: GENERATED / 2 },
      () => generator.program(),
    );
    const ended = compare(programs);
    assert.ok(ended > programs.length / 20, `${ended} have ended`);
  });

  Deno.test(`generated programs with metatables give the same compiled (AIKV_TEST_SEED=${seed})`, () => {
    const generator = new LuaMetatables(new SeededRandom(seed));
    const programs = Array.from(
      { length: GENERATED / 10 },
      () => generator.program(),
    );
    const ended = compare(programs);
    assert.ok(ended > programs.length / 2, `${ended} have ended`);
  });
}
