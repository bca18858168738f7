/** Each change rewrote every node's whole copy of the catalog, and some read the whole store. */

import { strict as assert } from "node:assert";
import { readCopy } from "../../src/cluster/catalog/node/copy_file.ts";
import { ask, inCluster, restart } from "../unit/cluster/catalog/_catalog.ts";

const COPY = "nodes.conf.catalog";

inCluster(
  "changes append to a bounded copy, and read only their own keys",
  async ({ world, servers }) => {
    const [{ files }, { table }] = [servers[2], world.store.database];
    const [rename, read] = [files.rename.bind(files), table.read.bind(table)];
    let [rewrites, fullReads] = [0, 0];
    await world.run(2000);
    files.rename = (from, to) => {
      rewrites += Number(to.endsWith(COPY));
      rename(from, to);
    };
    table.read = (prefix) => {
      fullReads += Number(prefix === "");
      return read(prefix);
    };
    for (let round = 0; round < 100; round++) {
      const rules = ["reset", `~${round}${"x".repeat(1000)}`];
      await Promise.all(
        servers.slice(0, 2).map((node) =>
          node.call("ACL", "SETUSER", "app", ...rules)
        ),
      );
    }
    await servers[0].call("FT.DICTADD", "d", "word");
    assert(rewrites > 0 && rewrites < 10, `${rewrites} rewrites`);
    assert(files.readFile(COPY).length < 100_000);
    assert.equal(fullReads, 0);
  },
);

inCluster(
  "a copy keeps confirmed changes through a power cut and a torn append",
  async ({ world, servers }) => {
    const expected = [];
    for (const name of ["a", "b"]) {
      expected.push(name);
      await ask(servers[0], [`ACL SETUSER ${name}`, "ACL SETUSER torn"]);
      for (const node of servers) node.cutPower();
      for (const { files } of servers) {
        files.put(COPY, files.readFile(COPY).slice(0, -9));
      }
      await restart(world, servers, () => world.store.lose());
      assert.deepEqual(await servers[1].call("ACL", "USERS"), [
        ...expected,
        "default",
      ]);
    }
    await ask(servers[0], ["ACL DELUSER a", "ACL DELUSER b"]);
    const { files } = servers[0];
    const bytes = files.readFile(COPY).slice();
    bytes[bytes.indexOf(10) + 22] ^= 1;
    files.put(COPY, bytes);
    assert.equal(readCopy(files, COPY), undefined);
  },
);
