/** The small query buffer of a login cut the next pipeline short, and a publisher came between its subscriptions. */

import { strict as assert } from "node:assert";
import { Core } from "../../src/core/mod.ts";
import { QueryBuffer } from "../../src/server/clients/query_buffer.ts";
import { coreBytes } from "../_support/rdb_codec.ts";

Deno.test("after a login, one read takes a pipeline of several kilobytes", async () => {
  const module = new WebAssembly.Module(coreBytes());
  const core = await Core.start(module, 1, new Uint8Array(24));
  for (let id = 0; id < 64; id++) {
    const query = new QueryBuffer(core, id);
    query.isSparing = true;
    query.append(new Uint8Array(24), 0, 24);
    query.isSparing = false;
    query.clear();
    const readBytes = query.freeSpace()?.length ?? Infinity;
    assert.ok(readBytes >= 8192, `client ${id} reads ${readBytes} bytes`);
  }
});
