import { strict as assert } from "node:assert";
import type { Store } from "../../../../src/cluster/metadata_store/store.ts";
import { EtcdClient } from "../../../../src/cluster/metadata_store/etcd/client.ts";
import { EtcdStore } from "../../../../src/cluster/metadata_store/etcd/etcd_store.ts";
import { encode } from "../../../../src/cluster/metadata_store/etcd/keys.ts";
import { denoPlatform } from "../../../../src/platform/deno/mod.ts";
import { CertificateAuthority } from "../../../_support/certificates.ts";
import { redisTest } from "../../../_support/mod.ts";
import { etcdTest, Proxy, TestEtcd } from "./_etcd.ts";
import {
  put,
  recorder,
  testStoreInSteps,
  until,
  valuesOf,
} from "./store_suite.ts";

etcdTest("a store in etcd is one as all others", async (etcd, context) => {
  let count = 0;
  await testStoreInSteps(context, () => {
    const prefix = `/suite/${++count}`;
    const stores: Store[] = [];
    const open = () => {
      const store = etcd.open({}, prefix);
      stores.push(store);
      return store;
    };
    return Promise.resolve({
      open,
      async forget() {
        const { revision } = await open().read("");
        await etcd.ask("kv/compaction", { revision: String(revision) });
      },
      async close() {
        await Promise.all(stores.map((store) => store.close()));
      },
    });
  });
});

etcdTest("an etcd may hold more than fits in one message", async (etcd) => {
  const store = etcd.open();
  const value = "ä".repeat(500_000);
  for (let count = 0; count < 8; count++) {
    await put(store, { [`key/${count}`]: value });
  }
  const { entries } = await store.read("key/");
  assert.equal(entries.size, 8);
  for (const entry of entries.values()) assert.ok(entry.value === value);
});

etcdTest(
  "an etcd that restarts is used again, with nothing missed",
  async (etcd) => {
    const store = etcd.open();
    const before = await put(store, { a: "1" });
    const watcher = recorder();
    store.watch("", before, watcher);
    await store.openLease(60_000, () => assert.fail("the lease ended"));
    const second = await put(store, { a: "2" });
    await until(() => watcher.commits.length === 1, "the first change");
    await etcd.killMember(0);
    // The end of the process may be heard before that of an idle connection.
    await assert.rejects(store.read(""), { name: "StoreError" });
    await assert.rejects(store.read(""), {
      name: "StoreError",
      message: /^cannot use etcd: .*refused/i,
    });
    // Nobody has got it: that is certain.
    const change = { conditions: [], changes: [{ key: "a", value: "3" }] };
    assert.equal((await store.commit(change)).kind, "refused");
    etcd.startMember(0);
    await etcd.whenReady();
    const third = await put(etcd.open(), { a: "4" });
    await until(() => watcher.commits.length === 2, "the change after that");
    assert.deepEqual(watcher.commits.map(({ revision }) => revision), [
      second,
      third,
    ]);
    assert.deepEqual(valuesOf(await store.read("")), { a: "4" });
  },
);

etcdTest(
  "an answer that is lost leaves the outcome unknown, not refused",
  async (etcd) => {
    const proxy = new Proxy(etcd.endpoints[0]);
    try {
      // The second endpoint must not be sent what the first may have done.
      const endpoints = [proxy.endpoint, etcd.endpoints[0]];
      const store = etcd.open({ endpoints, answerMsMax: 300 });
      const revision = await put(store, { epoch: "1" });
      proxy.lostAnswer = "/v3/kv/txn";
      const transaction = {
        conditions: [{ key: "epoch", revision }],
        changes: [{ key: "epoch", value: "2" }],
      };
      const outcome = await store.commit(transaction);
      assert.equal(outcome.kind, "unknown", JSON.stringify(outcome));
      assert.match(JSON.stringify(outcome), /no response from/);
      const reading = await store.read("");
      assert.deepEqual(valuesOf(reading), { epoch: "2" });
      assert.equal((await store.commit(transaction)).kind, "refused");
    } finally {
      proxy.close();
    }
  },
);

etcdTest(
  "what would not be answered is not sent, and so not done later",
  async (etcd) => {
    const store = etcd.open({ answerMsMax: 500 });
    const revision = await put(store, { a: "1" });
    etcd.signal(0, "SIGSTOP");
    // Its threads do not all stop at once.
    await until(
      () => store.read("").then(() => false, () => true),
      "its silence",
    );
    const outcome = await store.commit({
      conditions: [],
      changes: [{ key: "a", value: "2" }],
    });
    assert.equal(outcome.kind, "refused", JSON.stringify(outcome));
    await assert.rejects(store.read(""), /cannot use etcd: no response from /);
    etcd.signal(0, "SIGCONT");
    await until(
      () => store.read("").then(() => true, () => false),
      "its return",
    );
    assert.equal((await store.read("")).revision, revision);
  },
);

etcdTest(
  "an etcd that is full says of no transaction that it was refused if it was not",
  async (etcd) => {
    const stores = Array.from({ length: 8 }, () => etcd.open());
    const value = "x".repeat(300_000);
    const kinds = new Map<string, string>();
    const fill = async (store: Store, index: number) => {
      for (let count = 0; count < 6; count++) {
        const key = `${index}/${count}`;
        const { kind } = await store.commit({
          conditions: [{ key, revision: 0 }],
          changes: [{ key, value }],
        });
        kinds.set(key, kind);
      }
    };
    await Promise.all(stores.map(fill));
    const { entries } = await stores[0].read("");
    for (const [key, kind] of kinds) {
      if (kind !== "unknown") {
        assert.equal(entries.has(key), kind === "done", `${key}: ${kind}`);
      }
    }
    assert.ok([...kinds.values()].includes("unknown"), "it was never full");
    const last = await stores[0].commit({
      conditions: [],
      changes: [{ key: "a", value }],
    });
    assert.match(JSON.stringify(last), /space exceeded/);
  },
  { more: { "quota-backend-bytes": 6_000_000 } },
);

etcdTest(
  "a watch ends when etcd has gone back behind its revision",
  async (etcd) => {
    const store = etcd.open();
    await put(store, { a: "1" });
    const after = await put(store, { a: "2" });
    const heard: string[] = [];
    store.watch("", after, {
      onCommit: () => {},
      onInterrupted: () => void heard.push("interrupted"),
      onForgotten: () => void heard.push("forgotten"),
    });
    await etcd.restart("wiped");
    await until(
      () => heard.includes("forgotten"),
      "the end of the watch",
      30_000,
    );
    assert.deepEqual(heard, ["interrupted", "forgotten"]);
  },
);

etcdTest(
  "a store goes on when the leader of three members is killed",
  async (etcd) => {
    const observer = etcd.open();
    const start = await put(observer, { count: "0" });
    const watcher = recorder();
    observer.watch("", start, watcher);
    let doneCount = 0;
    let unknownCount = 0;
    let isOver = false;
    const increase = async (store: Store) => {
      while (!isOver) {
        const entry = await store.read("").then(
          ({ entries }) => entries.get("count")!,
          () => undefined,
        );
        if (entry === undefined) continue;
        const { kind } = await store.commit({
          conditions: [{ key: "count", revision: entry.revision }],
          changes: [{ key: "count", value: String(Number(entry.value) + 1) }],
        });
        if (kind === "done") doneCount++;
        if (kind === "unknown") unknownCount++;
      }
    };
    const settings = { answerMsMax: 1000 };
    const work = [1, 2, 3].map(() => increase(etcd.open(settings)));
    await until(() => doneCount > 20, "transactions before");
    const leader = await etcd.findLeader();
    await etcd.killMember(leader);
    const countThen = doneCount;
    await until(
      () => doneCount > countThen + 50,
      "transactions after it",
      30_000,
    );
    isOver = true;
    await Promise.all(work);
    const last = await observer.read("");
    const count = Number(valuesOf(last).count);
    assert.ok(
      count >= doneCount && count <= doneCount + unknownCount,
      `${count}: ${doneCount} done, ${unknownCount} unknown`,
    );
    await until(
      () => watcher.commits.at(-1)?.revision === last.revision,
      "the last change",
    );
    assert.deepEqual(
      watcher.commits.map(({ changes }) => changes[0].value),
      Array.from({ length: count }, (_, index) => String(index + 1)),
    );
  },
  { memberCount: 3 },
);

etcdTest(
  "a member that hangs, or has lost the others, is left",
  async (etcd) => {
    const [first, ...others] = etcd.endpoints;
    const store = etcd.open({ answerMsMax: 1000 });
    const start = await put(store, { a: "1" });
    const watcher = recorder();
    store.watch("", start, watcher);
    await put(store, { a: "2" });
    await until(() => watcher.commits.length === 1, "the first change");
    etcd.signal(0, "SIGSTOP");
    await until(async () => {
      const other = etcd.open({ endpoints: others });
      return (await other.commit({
        conditions: [],
        changes: [{ key: "a", value: "3" }],
      })).kind === "done";
    }, "a change by the other members");
    assert.deepEqual(valuesOf(await store.read("")), { a: "3" });
    await until(() => watcher.commits.length > 1, "news of the change");
    etcd.signal(0, "SIGCONT");

    const alone = etcd.open({ endpoints: [first], answerMsMax: 2000 });
    await until(
      () => alone.read("").then(() => true, () => false),
      "its return",
    );
    await Promise.all([etcd.killMember(1), etcd.killMember(2)]);
    await until(
      () =>
        alone.read("").then(
          () => false,
          ({ message }) => /no leader/.test(message),
        ),
      "word that it is alone",
    );
    const outcome = await alone.commit({
      conditions: [],
      changes: [{ key: "a", value: "4" }],
    });
    assert.equal(outcome.kind, "refused", JSON.stringify(outcome));
  },
  { memberCount: 3 },
);

etcdTest(
  "a user of etcd's logs in, and again when that is forgotten",
  async (etcd) => {
    const user = { name: "aikv", password: "secret" };
    const root = { name: "root", password: "other" };
    const range = { key: encode("test/"), range_end: encode("test0") };
    const early = etcd.open({ user });
    await put(early, { a: "0" });
    for (const { name, password } of [root, user]) {
      await etcd.ask("auth/user/add", { name, password });
      await etcd.ask("auth/role/add", { name });
      await etcd.ask("auth/user/grant", { user: name, role: name });
    }
    await etcd.ask("auth/role/grant", {
      name: "aikv",
      perm: { permType: "READWRITE", ...range },
    });
    await etcd.ask("auth/enable", {});
    const store = etcd.open({ user });
    const watchers = [recorder(), recorder()];
    for (const [index, each] of [early, store].entries()) {
      const revision = await put(each, { a: "1" });
      each.watch("", revision, watchers[index]);
      await put(each, { a: "2" });
      await until(() => watchers[index].commits.length > 0, "the change");
    }
    await etcd.killMember(0);
    etcd.startMember(0);
    await until(
      () => store.read("").then(() => true, () => false),
      "a restart",
    );
    const last = await put(store, { a: "3" });
    // Also those who ask for nothing else.
    for (const { commits } of watchers) {
      await until(() => commits.at(-1)?.revision === last, "the last change");
    }

    const wrong = etcd.open({ user: { ...user, password: "wrong" } });
    await assert.rejects(wrong.read(""), /invalid user ID or password/);
    await assert.rejects(etcd.open().read(""), /user name is empty/);
    const elsewhere = etcd.open({ user }, "other");
    await assert.rejects(elsewhere.read(""), /permission denied/);
    const change = { conditions: [], changes: [{ key: "a", value: "3" }] };
    assert.equal((await elsewhere.commit(change)).kind, "refused");
  },
);

redisTest(
  "etcd is spoken to by TLS, and a certificate with a CN is named as the reason why a user is refused",
  async () => {
    const authority = await CertificateAuthority.create("AiKv test authority");
    const [server, client] = await Promise.all([
      authority.issue("localhost"),
      authority.issue("client"),
    ]);
    const directory = await Deno.makeTempDir();
    const files = {
      certificate: `${directory}/certificate`,
      key: `${directory}/key`,
      authority: `${directory}/authority`,
    };
    await Deno.writeTextFile(files.certificate, server.certificate);
    await Deno.writeTextFile(files.key, server.key);
    await Deno.writeTextFile(files.authority, authority.certificate);
    const trust = { authorities: [authority.certificate], own: client };
    const etcd = await TestEtcd.start({ tls: files, trust });
    try {
      const store = etcd.open();
      const revision = await put(store, { a: "1" });
      const watcher = recorder();
      store.watch("", revision, watcher);
      await put(store, { a: "2" });
      await until(() => watcher.commits.length === 1, "the change");

      const user = { name: "root", password: "secret" };
      const operator = new EtcdClient(denoPlatform.openHttpClient(trust), etcd);
      await operator.ask("/v3/auth/user/add", user);
      await operator.ask("/v3/auth/user/grant", { user: "root", role: "root" });
      await operator.ask("/v3/auth/enable", {});
      operator.close();
      await assert.rejects(
        etcd.open({ user }).read(""),
        /rejects client certificates that have a Common Name/,
      );
      const nameless = { ...trust, own: await authority.issue("") };
      const settings = { endpoints: etcd.endpoints, user };
      const other = new EtcdStore(
        denoPlatform.openHttpClient(nameless),
        settings,
        "test",
      );
      assert.deepEqual(valuesOf(await other.read("")), { a: "2" });
      await other.close();
    } finally {
      await etcd.stop();
      await Deno.remove(directory, { recursive: true });
    }
  },
  ["etcd"],
);
