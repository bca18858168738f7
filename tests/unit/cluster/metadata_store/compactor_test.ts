import { strict as assert } from "node:assert";
import {
  type CompactionPolicy,
  StoreCompactor,
} from "../../../../src/cluster/metadata_store/compactor.ts";
import { encode } from "../../../../src/cluster/metadata_store/etcd/keys.ts";
import { etcdTest } from "./_etcd.ts";
import { put } from "./store_suite.ts";

etcdTest(
  "etcd is compacted if it is the cluster's own, or the option says so",
  async (etcd) => {
    const store = etcd.open();
    const lines: string[] = [];
    const note = (line: string) => void lines.push(line);
    let policy: CompactionPolicy = "no";
    const compactor = new StoreCompactor({
      store,
      log: { notice: note, warning: note },
      policy: () => policy,
      isResponsible: () => true,
    });
    /** Returns the first of many new revisions. */
    const write = async () => {
      const puts = Array.from({ length: 110 }, () => put(store, { a: "1" }));
      return Math.min(...await Promise.all(puts));
    };
    const isKeptAfter = async (rounds: number, revision: number) => {
      for (let count = 0; count < rounds; count++) await compactor.runRound();
      return await etcd.ask("kv/range", { key: encode("test/a"), revision })
        .then(
          () => true,
          ({ message }) => !/has been compacted/.test(message),
        );
    };

    const first = await write();
    assert.equal(await isKeptAfter(3, first), true);
    policy = "auto";
    assert.equal(await isKeptAfter(1, first), true, "one round stays");
    assert.equal(await isKeptAfter(1, first), false);
    assert.deepEqual(lines, []);

    const second = await write();
    // Just before the prefix, and just behind it.
    for (const key of ["test", "test0"].map(encode)) {
      await etcd.ask("kv/put", { key });
      assert.equal(await isKeptAfter(3, second), true);
      await etcd.ask("kv/deleterange", { key });
      await etcd.ask("kv/put", { key: encode("test/b") });
    }
    assert.equal(lines.length, 1);
    assert.match(lines[0], /does not compact.*--auto-compaction-retention/);

    await etcd.ask("kv/put", { key: encode("other") });
    policy = "yes";
    assert.equal(await isKeptAfter(20, second), true, "five minutes stay");
    assert.equal(await isKeptAfter(10, second), false);
  },
);

etcdTest(
  "an etcd whose other keys a user may not see counts as shared",
  async (etcd) => {
    for (const name of ["root", "aikv"]) {
      await etcd.ask("auth/user/add", { name, password: "secret" });
      await etcd.ask("auth/role/add", { name });
      await etcd.ask("auth/user/grant", { user: name, role: name });
    }
    const range = { key: encode("test/"), range_end: encode("test0") };
    const perm = { permType: "READWRITE", ...range };
    await etcd.ask("auth/role/grant", { name: "aikv", perm });
    await etcd.ask("auth/enable", {});
    const open = (name: string, prefix?: string) =>
      etcd.open({ user: { name, password: "secret" } }, prefix);
    assert.equal(await open("root").history.isShared(), false);
    const confined = open("aikv");
    assert.equal(await confined.history.isShared(), true);
    assert.equal(await confined.probeWrite(), undefined);
    assert.equal(
      (await confined.read("")).revision,
      1,
      "a probe changes nothing",
    );
    assert.match(
      String(await open("aikv", "other").probeWrite()),
      /permission/,
    );
  },
);
