/**
 * A built server has all that it loads: packages, workers, WebAssembly and the console.
 * The release workflow runs this against what it publishes (`AIKV_TEST_SERVER`).
 */

import { strict as assert } from "node:assert";
import { findFreePort, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

Deno.test("a built server works with an empty cache and asks no registry", async () => {
  const requests: string[] = [];
  await using registry = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => {
      requests.push(url);
      return new Response(null, { status: 404 });
    },
  );
  const consolePort = findFreePort();
  await using server = await startServer({
    options: [
      ...["--storage-engine", "lsm", "--io-threads", "2"],
      ...["--console-port", `${consolePort}`],
    ],
    environment: {
      DENO_DIR: await temporaryDirectory(),
      NPM_CONFIG_REGISTRY: `http://127.0.0.1:${registry.addr.port}/`,
    },
  });
  // The server answers before it has loaded its data and opened the console.
  while (!server.logs.includes("Ready to accept")) await server.settle();
  using client = await server.connect();
  assert.equal(await client.call("EVAL", "return #('abc'):rep(2)", 0), 6);
  await client.call("JSON.SET", "doc", "$", '["ab","cd"]');
  assert.equal(
    await client.call("JSON.GET", "doc", '$[?(@ =~ "^c")]'),
    '["cd"]',
  );
  for (const path of ["", "main.js", "style.css", "icon.svg"]) {
    const response = await fetch(`http://127.0.0.1:${consolePort}/${path}`);
    assert.equal(response.status, 200, path);
    assert.notEqual(await response.text(), "", path);
  }
  assert.deepEqual(requests, []);
});
