/** A stream that XSETID has set back below a deleted entry was refused by its own loader. */

import { strict as assert } from "node:assert";
import { startServer } from "../_support/mod.ts";

for (const engine of ["memory", "lsm"]) {
  Deno.test(`a stream that was set back behind a deleted entry loads (${engine})`, async () => {
    await using server = await startServer({
      options: ["--storage-engine", engine, "--stream-node-max-entries", "3"],
    });
    using client = await server.connect();
    for (
      const line of [
        ...["XADD x 5-1 a b", "XADD x 9-1 a b", "XDEL x 9-1"],
        ...["XSETID x 9-1 MAXDELETEDID 1-0", "XSETID x 6-0"],
        // The first is behind the deleted entry in its node, the second in the next.
        ...["XADD x 7-0 c d", "XADD x 8-0 e f"],
      ]
    ) await client.call(...line.split(" "));
    const { value } = await client.send("DUMP", "x");
    await client.call("RESTORE", "copy", 0, value.bytes);
    await client.call("DEBUG", "RELOAD");
    for (const key of ["x", "copy"]) {
      assert.deepEqual(await client.call("XRANGE", key, "-", "+"), [
        ["5-1", ["a", "b"]],
        ["7-0", ["c", "d"]],
        ["8-0", ["e", "f"]],
      ]);
    }
  });
}
