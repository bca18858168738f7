/** Deno's own commands, as people type them. compile_test.ts has `deno compile`. */

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { redisTest, repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { outputOf } from "./_installed.ts";
import { CLI, cli } from "./_redis_cli.ts";

const deno = (cwd, ...args) =>
  outputOf([Deno.execPath(), ...args], { cwd, env: { NO_COLOR: "1" } });

redisTest("deno run -A src/main.ts serves redis-cli", async () => {
  const binary = `${await temporaryDirectory()}/aikv-server`;
  await Deno.writeTextFile(
    binary,
    `#!/bin/sh\nexec '${Deno.execPath()}' run -A '${repositoryRoot}src/main.ts' "$@"\n`,
    { mode: 0o755 },
  );
  await using server = await startServer({ binary });
  assert.equal(await cli("-p", server.port, "SET", "a", 41), "OK\n");
  const script = "return redis.call('INCR', 'a')";
  assert.equal(await cli("-p", server.port, "EVAL", script, 0), "42\n");
}, [CLI]);

Deno.test("deno run -A src/main.ts and deno bench say how to build an unbuilt checkout", async () => {
  const checkout = await temporaryDirectory();
  await outputOf(
    [
      "cp",
      "-R",
      "src",
      "bench",
      "deno.json",
      "deno.lock",
      "package.json",
      checkout,
    ],
    { cwd: repositoryRoot },
  );
  await assert.rejects(deno(checkout, "run", "-A", "src/main.ts"), {
    actual: 1,
    message: /AiKv is not built\. Run "deno task build"/,
  });
  await assert.rejects(
    deno(checkout, "bench"),
    ({ message }) =>
      /AiKv is not built/.test(message) && !/TS\d+/.test(message),
  );
});

Deno.test("deno bench loads every file of benchmarks, and needs no permission", async () => {
  // One of each file. `deno task check` checks their types.
  const names = ["parse PING", "change a number", "three commands"];
  const filter = `/^(${names.join("|")})/`;
  const text = await deno(
    repositoryRoot,
    "bench",
    "--no-check",
    "--filter",
    filter,
  );
  for (const name of names) assert.match(text, new RegExp(`${name}.* [nµm]s `));
  // So `deno bench bench/` runs the same files.
  assert.deepEqual(
    text.match(/\w+\/\w+\.ts$/gm).sort(),
    readdirSync(`${repositoryRoot}bench`).filter((name) =>
      name.endsWith("_bench.ts")
    )
      .map((name) => `bench/${name}`).sort(),
  );
});
