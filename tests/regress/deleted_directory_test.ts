/** A server whose directory was deleted went on acknowledging writes. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

for (
  const [engine, policy] of [
    ["memory", "always"],
    ["memory", "no"],
    ["lsm", "always"],
  ]
) {
  Deno.test(`writes end and reads go on without the directory: ${engine}, ${policy}`, async () => {
    const next = await temporaryDirectory();
    const dir = `${next}/deleted`;
    await Deno.mkdir(dir);
    const options =
      `--appendonly yes --appendfsync ${policy} --storage-engine ${engine} --enable-protected-configs yes`
        .split(" ");
    await using server = await startServer({
      options: [...options, "--save", "", "--dir", dir],
    });
    using writer = await server.connect();
    await writer.call("SET", "old", "v");
    await Deno.remove(dir, { recursive: true });
    const reply = await writer.call("SET", "new", "v").catch(String);
    if (policy === "always") assert.notEqual(reply, "OK");
    await until(
      "the loss is logged",
      () => /AOF was deleted/.test(server.logs),
    );
    using client = await server.connect();
    await assert.rejects(client.call("SET", "k", "v"), /MISCONF.* deleted/);
    assert.equal(await client.call("GET", "old"), "v");
    if (engine === "lsm") return;

    await client.call("CONFIG", "SET", "appendonly", "no");
    await client.call("CONFIG", "SET", "dir", next);
    await client.call(
      "CONFIG",
      "SET",
      "appendonly",
      "yes",
      "appendfsync",
      "always",
    );
    await client.call("SET", "k", "v");
    await server.stop();
    await using again = await startServer({
      options: [...options, "--dir", next],
    });
    using reader = await again.connect();
    assert.deepEqual(await reader.call("MGET", "old", "k"), ["v", "v"]);
  });
}

for (const engine of ["memory", "lsm"]) {
  Deno.test(`a rewrite does not create the directory again: ${engine}`, async () => {
    const dir = `${await temporaryDirectory()}/deleted`;
    await Deno.mkdir(dir);
    const options =
      `--appendonly yes --appendfsync always --storage-engine ${engine}`;
    await using server = await startServer({
      options: [...options.split(" "), "--save", "", "--dir", dir],
    });
    using client = await server.connect();
    await client.call("SET", "old", "v");
    await Deno.remove(dir, { recursive: true });
    await client.call("BGREWRITEAOF").catch(String);
    await assert.rejects(client.call("SET", "k", "v"), /MISCONF.* deleted/);
    await assert.rejects(Deno.stat(dir), Deno.errors.NotFound);
    assert.equal(await client.call("GET", "old"), "v");
  });
}

Deno.test("the only copy survives SHUTDOWN, and is written to a directory that is created again", async () => {
  const dir = `${await temporaryDirectory()}/deleted`;
  await Deno.mkdir(dir);
  const options = ["--appendonly", "yes", "--save", "", "--dir", dir];
  await using server = await startServer({
    options: [...options, "--enable-protected-configs", "no"],
  });
  using client = await server.connect();
  await client.call("SET", "old", "v");
  await Deno.remove(dir, { recursive: true });
  await client.call("SET", "new", "v").catch(String);
  await until("the loss is logged", () => /AOF was deleted/.test(server.logs));
  using operator = await server.connect();
  await assert.rejects(operator.call("SHUTDOWN"), /AOF was deleted/);
  await Deno.mkdir(dir);
  await operator.call("CONFIG", "SET", "appendonly", "no");
  await operator.call("CONFIG", "SET", "appendonly", "yes");
  await server.stop();
  await using again = await startServer({ options });
  using reader = await again.connect();
  assert.equal(await reader.call("GET", "old"), "v");
});
