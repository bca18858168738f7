/** Functions of libraries, compiled beside the interpreter: they share variables, and some change them. */

import { strict as assert } from "node:assert";
import { bytesFromLatin1, Table } from "../../src/scripting/lua/mod.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { CompiledPrograms } from "../differential/_compiled_programs.ts";
import { LuaStatements } from "../differential/_lua_statements.ts";

const GENERATED = scaled(1000, "AIKV_DIFF_LUA_PROGRAMS") / 10;
const CALLS = 12;

function tableOf(...items: readonly string[]): Table {
  const table = new Table();
  items.forEach((item, index) => table.setNumber(index + 1, item));
  return table;
}

for (const seed of [1, testSeed()]) {
  Deno.test(`functions of generated libraries give the same compiled (AIKV_TEST_SEED=${seed})`, () => {
    const random = new SeededRandom(seed);
    const generator = new LuaStatements(random);
    const both = new CompiledPrograms();
    const { interpreter } = both;
    let ended = 0;
    for (let count = 0; count < GENERATED; count++) {
      const text = generator.library();
      const code = bytesFromLatin1(text);
      // Each has its own variables. The second is compiled wherever that may be.
      const [plain, compiled] = [
        interpreter.load(code),
        interpreter.load(code),
      ];
      for (let call = 0; call < CALLS; call++) {
        const index = random.integer(0, plain.length - 1);
        const given = () => [tableOf("key"), tableOf("5", "text")] as const;
        const source = { closure: compiled[index], code };
        let result = both.run(source, ...given());
        if (result === undefined) {
          result = interpreter.call(compiled[index], ...given());
        } else ended++;
        const expected = interpreter.call(plain[index], ...given());
        assert.equal(result, expected, `call ${call}, of ${index}: ${text}`);
      }
    }
    const calls = GENERATED * CALLS;
    assert.ok(ended > calls / 20, `${ended} of ${calls} have ended`);
  });
}
