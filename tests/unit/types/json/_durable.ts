/** Tests that documents are the same on a master, on its replica and after a crash. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import type { SimulatedServer } from "../../../_support/simulation/mod.ts";
import { run, serverTest } from "../../search/catalog/_server.ts";

/** Settings by name. With the last, every document is paged. */
export const STORAGES: readonly (readonly [string, string])[] = [
  ["an AOF", "appendonly yes"],
  ["the LSM engine", "storage-engine lsm"],
  ["paged documents", "storage-engine lsm\nlsm-paging-threshold 0"],
];

/** Declares a test; `write` returns the text that each key must have afterwards. */
export function checkDurable(
  name: string,
  [storage, settings]: readonly [string, string],
  write: (server: SimulatedServer) => Promise<Record<string, string>>,
): void {
  serverTest(`${name}, with ${storage}`, async (master, world) => {
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} ${master.port}`,
    );
    await world.until(
      "the replica has synchronized",
      async () => await replica.info("master_link_status") === "up",
    );
    const expected = await write(master);
    const check = async (server: SimulatedServer) => {
      for (const [key, text] of Object.entries(expected)) {
        const bytes = Buffer.from(
          await run(server, `JSON.GET ${key}`),
          "latin1",
        );
        assert.equal(bytes.toString(), text, key);
      }
    };
    await check(master);
    await run(master, "WAIT 1 0");
    await check(replica);
    master.kill();
    await master.start();
    await check(master);
  }, `${settings}\nappendfsync always`);
}
