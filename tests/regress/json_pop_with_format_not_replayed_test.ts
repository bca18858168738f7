import assert from "node:assert/strict";
import { LocalNode } from "../unit/types/suite/_node.ts";

Deno.test("JSON.ARRPOP with FORMAT is replayed, although the log is in RESP2", async () => {
  const [node, copy] = [await LocalNode.start(), await LocalNode.start()];
  const script = "redis.setresp(3) redis.call('JSON.ARRPOP', unpack(ARGV))";
  node.recordEffects();
  node.run("JSON.SET", "j", "$", "[1,2,3]");
  node.run("EVAL", script, "0", "j", "FORMAT", "EXPAND", "$", "1");
  copy.replay(node.takeEffects());
  assert.equal(copy.run("JSON.GET", "j"), "[1,3]");
});
