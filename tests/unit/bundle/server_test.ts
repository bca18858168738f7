/** The bundle that the build has made. */

import assert from "node:assert/strict";
import { BUNDLE } from "../../../bundle/output.ts";
import { Archive } from "../../../bundle/runtime/archive.ts";
import { repositoryRoot, startServer } from "../../_support/mod.ts";

Deno.test("a server loads only the chunks that it uses", async () => {
  await using server = await startServer({
    binary: `${repositoryRoot}bin/aikv-server`,
    options: ["--storage-engine", "memory", "--io-threads", "1"],
    environment: {
      AIKV_MAIN: `${repositoryRoot}tests/unit/bundle/_report_chunks.ts`,
    },
  });
  using client = await server.connect();
  for (
    const line of [
      ...["SET a 1", "INFO everything", "COMMAND DOCS", "CONFIG GET *"],
      ...["ACL CAT search", "DEBUG RELOAD", "FLUSHALL", "MULTI"],
    ]
  ) await client.call(...line.split(" "));
  await client.call("EVAL", "return 1", 0);
  await client.call("JSON.SET", "a", "$", "[]");
  await client.call("JSON.GET", "a", "$[*]");
  assert.deepEqual(await client.call("EXEC"), [1, "OK", "[]"]);
  await server.waitForLog(/<json_path/);
  assert.deepEqual(server.logs.match(/^<.*>$/gm), [
    "<server>",
    "<lua>",
    "<json_path>",
  ]);
});

Deno.test("V8 can keep the text of each chunk at one byte per character", () => {
  using archive = new Archive(BUNDLE);
  for (const name of archive.names.filter((name) => name.endsWith(".js"))) {
    const text = archive.text(name);
    const at = text.search(/[\u0100-\uffff]/);
    assert.equal(at, -1, `Use \\u escapes in ${text.slice(at - 40, at + 40)}`);
  }
});
