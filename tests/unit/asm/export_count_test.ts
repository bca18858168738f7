import assert from "node:assert/strict";

/** V8 keeps an object with more properties as a hash table. */
const FAST_PROPERTIES_MAX = 1020;

Deno.test("the core has few enough exports for V8 to call them without a lookup", async () => {
  const url = new URL("../../../wasm/aikv.wasm", import.meta.url);
  const module = new WebAssembly.Module(await Deno.readFile(url));
  const { length } = WebAssembly.Module.exports(module);
  assert(
    length <= FAST_PROPERTIES_MAX,
    `with ${length} exports, every call of core.x becomes slower`,
  );
});
