/** The server on Deno for ARM64, under QEMU's emulation of a process. */

import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { repositoryRoot, startServer } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { npmInstall } from "../_installed.ts";

const PACKAGE = "@deno/linux-arm64-glibc";
/** Debian's libc6-arm64-cross and libgcc-s1-arm64-cross. */
const LIBRARIES = "/usr/aarch64-linux-gnu";

programTest(
  ["qemu-aarch64", "npm"],
  "on ARM64, both engines run scripts, JSON and search, and reload their logs",
  async () => {
    const folder = await temporaryDirectory();
    await writeFile(`${folder}/package.json`, "{}");
    await npmInstall(folder, "--force", `${PACKAGE}@${Deno.version.deno}`);
    await writeFile(
      `${folder}/deno`,
      `#!/bin/sh\nexec qemu-aarch64 -L ${LIBRARIES} '${folder}/node_modules/${PACKAGE}/deno' "$@"\n`,
      { mode: 0o755 },
    );
    for (const engine of ["memory", "lsm"]) {
      await using server = await startServer({
        binary: `${repositoryRoot}bin/aikv-server`,
        readyTimeoutMs: 300_000,
        options: ["--storage-engine", engine, "--appendonly", "yes"],
        environment: {
          AIKV_DENO: `${folder}/deno`,
          DENO_DIR: `${folder}/cache`,
        },
      });
      using client = await server.connect({ timeoutMs: 120_000 });
      assert.match(await client.call("INFO", "server"), /aarch64/);
      await client.call(
        "FT.CREATE",
        "i",
        "ON",
        "JSON",
        "SCHEMA",
        "$.t",
        "AS",
        "t",
        "TEXT",
      );
      await client.call(
        "EVAL",
        "redis.call('JSON.SET', 'j', '$', cjson.encode({t = 'dogs'}))",
        0,
      );
      assert.deepEqual(
        await client.call("FT.SEARCH", "i", "dog", "NOCONTENT"),
        [1, "j"],
      );
      await client.call("DEBUG", "LOADAOF");
      assert.equal(await client.call("JSON.GET", "j", "$.t"), '["dogs"]');
    }
  },
);
