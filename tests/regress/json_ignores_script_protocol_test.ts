import assert from "node:assert/strict";
import { LocalNode } from "../unit/types/suite/_node.ts";

Deno.test("JSON commands reply in the protocol that a script has chosen", async () => {
  const { run } = await LocalNode.start();
  const add = "return redis.call('JSON.NUMINCRBY', 'j', '$', 1)";
  run("JSON.SET", "j", "$", "0");
  assert.deepEqual(run("EVAL", add, "0"), "[1]");
  assert.deepEqual(run("EVAL", `redis.setresp(3) ${add}`, "0"), ["2"]);
});
