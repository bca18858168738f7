/** `aikv-cluster start --requirepass` lost to the user that CONFIG REWRITE had saved, and to the catalog. */

import assert from "node:assert/strict";
import { RespClient } from "../_support/mod.ts";
import { PASSWORD, run, withCluster } from "../e2e/_local_cluster.ts";

Deno.test("the options of a restart are applied, or named as ignored", async () => {
  await withCluster(["--nodes", "2"], async ({ port }, folder) => {
    const restart = async (...options) => {
      await run("stop", ...folder);
      const { code, text } = await run(
        "start",
        ...folder,
        "--daemonize",
        "yes",
        ...options,
      );
      assert.equal(code, 0, text);
      return text.match(/(?<=Ignoring --)[\w-]+/g) ?? [];
    };
    /** Checks that each node has just this password, and returns their replies to a line. */
    const ask = async (password, line, ports = [port, port + 1]) => {
      const replies = [];
      for (const port of ports) {
        using client = await RespClient.connect({ port });
        if (password) await client.call("AUTH", password);
        const [, , , hashes] = await client.call("ACL", "GETUSER", "default");
        assert.equal(hashes.length, password ? 1 : 0);
        replies.push(await client.call(...line.split(" ")));
      }
      return replies.join();
    };
    const options = (
      password,
      seconds,
    ) => ["--requirepass", password, "--timeout", seconds];

    await ask(PASSWORD, "ACL SETUSER app on >app", [port]);
    await ask(PASSWORD, "CONFIG REWRITE");
    assert.deepEqual(await restart(...options("new", "100")), []);
    assert.equal(await ask("new", "AUTH app app"), "OK,OK");

    await ask("new", "CONFIG SET requirepass set timeout 200", [port]);
    assert.deepEqual(await restart(...options("new", "100")), [
      "requirepass",
      "timeout",
    ]);
    await ask("set", "CONFIG REWRITE");
    assert.deepEqual(await restart(...options("new", "100")), []);
    assert.equal(
      await ask("new", "CONFIG GET timeout"),
      "timeout,100,timeout,100",
    );

    assert.deepEqual(await restart("--requirepass", ""), []);
    assert.equal(await ask("", "PING"), "PONG,PONG");
  });
});
