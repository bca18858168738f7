/** The power fails at each step of converting the LSM store of an earlier release. */

import { strict as assert } from "node:assert";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { simulate } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";
import { checkpoint } from "../property/_damaged_store.ts";

const GOLDEN = fileURLToPath(new URL("golden", import.meta.url));
/** The threshold is so low that every write pages its value. */
const CONFIG = `storage-engine lsm
appendfsync always
lsm-paging-threshold 1
enable-debug-command yes
`;

function installStore(server, release: string): void {
  const directory = `${GOLDEN}/${release}/lsm`;
  server.cutPower();
  server.forget();
  for (const path of readdirSync(directory, { recursive: true }).sort()) {
    const source = `${directory}/${path}`;
    if (statSync(source).isDirectory()) server.files.makeDirectory(path);
    else server.files.put(path, readFileSync(source));
  }
  for (const path of [".", "lsm"]) server.files.syncDirectory(path);
}

/** Writes every key without changing it, and stores the result. */
async function convert(world, server): Promise<void> {
  // A query waits for the backfill of an index that the log has created.
  await stateOf(server);
  const keys = await server.call("KEYS", "*");
  const renames = keys.flatMap((key) => [
    ["RENAME", key, "moved"],
    ["RENAME", "moved", key],
  ]);
  await pipeline(server, [["MULTI"], ...renames, ["EXEC"]]);
  await checkpoint(world, server);
}

async function stateOf(server) {
  const found = [];
  for (const name of await server.call("FT._LIST")) {
    found.push(await server.call("FT.SEARCH", name, "two @f:[1 1]"));
  }
  return { digest: await server.call("DEBUG", "DIGEST"), found };
}

// The first two releases write the same formats.
for (
  const release of sampled(
    ["c51d6d7", "acacf855", "dc183fd2"],
    ["c51d6d7", "dc183fd2"],
  )
) {
  Deno.test(`power cuts while the store of ${release} is converted lose no key and no document`, () =>
    simulate(async (world) => {
      const server = await world.start("server", CONFIG);
      installStore(server, release);
      await server.start();
      const expected = await stateOf(server);
      assert.equal(expected.found.length, release === "dc183fd2" ? 2 : 0);
      const stride = sampled(1, 3);
      let cutCount = 0;
      for (let operations = 0, isCut = true; isCut; operations += stride) {
        installStore(server, release);
        server.cutPowerAfter(operations);
        try {
          await server.start();
          await convert(world, server);
          isCut = false;
          server.cutPower();
        } catch (error) {
          if (server.isAlive) throw error;
          cutCount++;
        }
        await server.start();
        assert.deepEqual(await stateOf(server), expected, `${operations}`);
      }
      assert(cutCount > 20, `${cutCount} cuts`);
      // Indexes of text are rebuilt by today's rules, but only once.
      server.cutPower();
      server.log.length = 0;
      await server.start();
      assert.deepEqual(await stateOf(server), expected);
      assert.doesNotMatch(server.log.join("\n"), /rebuilding/);
    }));
}
