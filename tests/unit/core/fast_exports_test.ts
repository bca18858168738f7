import assert from "node:assert/strict";

const SOURCE = new URL("../../../src/core/fast_exports.ts", import.meta.url);

/** Prints, for each object of the chain, whether V8 keeps it with fast properties. */
const PROGRAM = `
  import { fastExports } from "${SOURCE}";
  const isFast = new Function("object", "return %HasFastProperties(object)");
  const entries = Array.from({ length: 2500 }, (_, at) => ["f" + at, () => at]);
  const x = fastExports({ exports: Object.fromEntries(entries) });
  let sum = 0;
  for (let round = 0; round < 100; round++) sum += x.f0() + x.f1500() + x.f2499();
  const chain = [];
  for (let at = x; at !== Object.prototype; at = Object.getPrototypeOf(at)) {
    chain.push(isFast(at));
  }
  console.log(JSON.stringify({ sum, chain }));`;

Deno.test("V8 can call any number of exports without a lookup", async () => {
  const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", "--v8-flags=--allow-natives-syntax", PROGRAM],
  }).output();
  const text = new TextDecoder();
  assert(stdout.length > 0, text.decode(stderr));
  assert.deepEqual(JSON.parse(text.decode(stdout)), {
    sum: 100 * (1500 + 2499),
    chain: [true, true, true, true],
  });
});
