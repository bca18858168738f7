/** Both tiers beside Redis's interpreter, on programs written for the purpose and on generated ones. */

import { strict as assert } from "node:assert";
import {
  redisBinary,
  redisTest,
  RespClient,
  scaled,
  SeededRandom,
  startServer,
  testSeed,
} from "../_support/mod.ts";
import { CompiledPrograms } from "./_compiled_programs.ts";
import { CALLBACK_PROGRAMS } from "./_lua_callbacks.ts";
import { runInRedis } from "./_lua_driver.ts";
import { LuaGenerator } from "./_lua_generator.ts";
import { LuaMetatables } from "./_lua_metatables.ts";

const BATCH = 500;
const GENERATED = scaled(4000, "AIKV_DIFF_LUA_PROGRAMS");
/** Always run, besides those of a fresh seed. */
const FIXED_SEEDS = [1, 2];

async function compare(programs: readonly string[]): Promise<void> {
  const server = await startServer({ binary: redisBinary() });
  try {
    const client = await RespClient.connect(server.address);
    const tiers = new CompiledPrograms();
    for (let start = 0; start < programs.length; start += BATCH) {
      const batch = programs.slice(start, start + BATCH);
      const expected = await runInRedis(client, batch);
      batch.forEach((program, index) =>
        assert.equal(tiers.runBoth(program), expected[index], program)
      );
    }
    client.close();
  } finally {
    await server.stop();
  }
}

redisTest(
  "every program of the collection gives what it gives in Redis",
  async () => {
    const text = await Deno.readTextFile(
      new URL("lua_programs.lua", import.meta.url),
    );
    const programs = text.split("\n---\n").slice(1).map((each) =>
      each.trimEnd()
    );
    assert.ok(programs.length > 600);
    await compare(programs);
  },
);

redisTest(
  "callbacks that overwrite or keep their arguments give what they give in Redis",
  () => compare(CALLBACK_PROGRAMS),
);

for (const seed of [...FIXED_SEEDS, testSeed()]) {
  redisTest(
    `generated programs give what they give in Redis (AIKV_TEST_SEED=${seed})`,
    async () => {
      const generator = new LuaGenerator(new SeededRandom(seed));
      await compare(
        Array.from({ length: GENERATED / 2 }, () => generator.program()),
      );
    },
  );
}

const metatablesSeed = testSeed();
redisTest(
  `generated programs with metatables give what they give in Redis (AIKV_TEST_SEED=${metatablesSeed})`,
  async () => {
    const generator = new LuaMetatables(new SeededRandom(metatablesSeed));
    await compare(
      Array.from({ length: GENERATED / 20 }, () => generator.program()),
    );
  },
);

redisTest("the globals and their members are Redis's", async () => {
  await compare([`
    local names = {}
    local seen = {[_G] = true}
    local function walk(prefix, t)
      for k, v in pairs(t) do
        local plain = type(v) == "number" or type(v) == "string"
        local shown = type(v) .. (plain and " " .. tostring(v) or "")
        -- The server's own, which are not the interpreter's.
        local isOurs = t == _G and (k == "redis" or k == "os" or k == "__redis__err__handler")
        if not isOurs then
          names[#names + 1] = prefix .. k .. ": " .. shown
        end
        if type(v) == "table" and not isOurs and not seen[v] then
          seen[v] = true
          walk(prefix .. k .. ".", v)
        end
      end
    end
    walk("", _G)
    table.sort(names)
    return table.concat(names, "\\n")`]);
});
