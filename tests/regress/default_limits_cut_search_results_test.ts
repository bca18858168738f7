/** With the default options, patterns left out documents, and RESP2 has no warnings. */

import { strict as assert } from "node:assert";
import {
  keysOf,
  refuses,
  run,
  serverTest,
} from "../unit/search/catalog/_server.ts";

serverTest("a pattern finds all its documents, or fails", async (server) => {
  await run(server, "FT.CREATE i SCHEMA t TEXT NOSTEM g TAG");
  for (let n = 0; n < 300; n++) {
    await run(server, `HSET k${n} t word${n} g tag${n}`);
  }
  for (const query of ["wo*", "w*", "*r*", "%%%word%%%", "@g:{t*}"]) {
    assert.equal((await keysOf(server, "i", query)).length, 300, query);
  }
  const words = Array.from({ length: 65_537 }, (_, n) => `x${n}`);
  await run(server, "HSET many t", words.join(" "));
  await refuses(server, "FT.SEARCH i x*", /expands to more than 65536 terms/);
});

serverTest("VSIM finds the few elements that pass a filter", async (server) => {
  await server.call(
    "EVAL",
    `for n = 1, 1000 do
    redis.call('VADD', 'v', 'VALUES', 2, math.cos(n / 400), math.sin(n / 400), n,
      'NOQUANT', 'EF', 10, 'SETATTR', '{"n":' .. n .. '}')
  end`,
    0,
  );
  const query = "VSIM v ELE 1 COUNT 1 FILTER .n>=999";
  assert.deepEqual(await run(server, query), ["999"]);
  assert.deepEqual(await run(server, `${query} FILTER-EF 10`), []);
});

serverTest("split returns all parts, or fails", async (server) => {
  await run(server, "FT.CREATE i SCHEMA n NUMERIC");
  const query = "FT.AGGREGATE i * LOAD 1 @s APPLY split(@s) AS s";
  await run(server, "HSET k s", "a,".repeat(2000));
  assert.equal((await run(server, query))[1][1].length, 2000);
  await run(server, "HSET k s", "a,".repeat(65_537));
  await refuses(server, query, /split returns at most 65536 parts/);
});
