/**
 * Loading leaves a long value behind the buffer that it was read into. A second one fitted
 * into that gap below the cap, and the server then saved a file that it could not load.
 */

import assert from "node:assert/strict";
import { LocalNode } from "../unit/types/suite/_node.ts";

const PAGE_BYTES = 65536;

Deno.test("a long value is refused if a loaded one has taken its room above the cap", async () => {
  const node = await LocalNode.start();
  const { core, core: { x } } = node.server;
  x.memoryLimitPages(1000);
  const bytes = 300 * PAGE_BYTES;
  const buffer = x.alloc(bytes);
  assert.notEqual(x.stringSet(0, core.putText("a"), 1, buffer, bytes, 0), 0);
  x.free(buffer);
  const create = ["BF.RESERVE", "b", "0.01", "15000000", "NONSCALING"];
  assert.match(String(node.send(create)), /OOM/);
  node.run("DEL", "a");
  assert.equal(node.run(...create), "OK");
});
