import assert from "node:assert/strict";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { MachineFolder } from "../../../../src/tools/machine/folder.ts";
import { FolderError } from "../../../../src/tools/machine/errors.ts";
import type { StartOptions } from "../../../../src/tools/machine/options.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { startIn } from "./_support.ts";

function settingsOf(folder: MachineFolder) {
  return folder.nodes.map(({ settings }) => settings);
}

Deno.test("a new folder has a node for each core, at ports that count up, with their data on disk", () => {
  const folder = startIn(new MemoryFiles());
  assert.deepEqual(folder.facts.plan.change.shards, 2);
  const told = folder.nodes.map(({ name, settings }) => [
    ...[name, settings.port, settings.dir, settings.clusterStore],
    ...[settings.clusterEnabled, settings.clusterForward, settings.appendonly],
  ]);
  assert.deepEqual(told, [
    ["node1", 6379, "/c/node1", "file:/c/store", true, true, true],
    ["node2", 6380, "/c/node2", "file:/c/store", true, true, true],
  ]);
});

Deno.test("settings stay from start to start, and change for all nodes at once", () => {
  const files = new MemoryFiles();
  startIn(files, {
    nodes: 3,
    directives: [["port", "7000"], ["tls-port", "7100"], ["maxmemory", "1gb"]],
  });
  const folder = startIn(files, { directives: [["maxmemory", "2gb"]] });
  const told = settingsOf(folder).map((one) => [
    ...[one.port, one.tlsPort, one.maxmemory / 2 ** 30],
  ]);
  assert.deepEqual(told, [[7000, 7100, 2], [7001, 7101, 2], [7002, 7102, 2]]);
});

Deno.test("nodes that are added have the settings of the first", () => {
  const files = new MemoryFiles();
  const directives = [["port", "7000"], ["maxmemory", "1gb"]] as const;
  startIn(files, { nodes: 2, directives });
  const folder = startIn(files, { nodes: 3 });
  assert.equal(folder.facts.plan.change.shards, 3);
  folder.nodeFiles.restore([1, 2, 3], 3);
  const { port, maxmemory, dir } = folder.nodeFiles.read([3])[0].settings;
  assert.deepEqual([port, maxmemory, dir], [7002, 2 ** 30, "/c/node3"]);
});

Deno.test("the first node alone has the socket and the file that all are told of", () => {
  const files = new MemoryFiles();
  const file = files.open("/redis.conf", { mode: "truncate" });
  file.write(new TextEncoder().encode("unixsocket /one.sock\n"));
  file.close();
  const directives = [["include", "/redis.conf"], ["pidfile", "/pid"]] as const;
  const expected = [["/one.sock", "/pid"], [null, null]];
  for (const options of [{ directives }, {}, { directives }]) {
    const told = settingsOf(startIn(files, options));
    const names = told.map(({ unixsocket, pidfile }) => [unixsocket, pidfile]);
    assert.deepEqual(names, expected);
  }
});

Deno.test("an edit for one node stays", () => {
  const files = new MemoryFiles();
  startIn(files);
  const path = "/c/node2/redis.conf";
  const old = files.readFile(path);
  const file = files.open(path, { mode: "truncate" });
  file.write(old as Uint8Array<ArrayBuffer>);
  file.write(new TextEncoder().encode("maxclients 7\n"));
  file.close();
  const [first, second] = settingsOf(startIn(files));
  assert.deepEqual([first.maxclients, second.maxclients], [10_000, 7]);
});

Deno.test("nodes log in to each other with the password that clients need", () => {
  const files = new MemoryFiles();
  const passwordsOf = (directives: StartOptions["directives"]) =>
    settingsOf(startIn(files, { directives })).map((one) => one.masterauth);
  assert.deepEqual(passwordsOf([["requirepass", "old"]]), ["old", "old"]);
  assert.deepEqual(passwordsOf([["requirepass", "new"]]), ["new", "new"]);
  const own = [["masteruser", "node"], ["masterauth", "secret"]] as const;
  assert.deepEqual(passwordsOf(own), ["secret", "secret"]);
});

Deno.test("a copy of the folder has a store of its own, but for an etcd", () => {
  const files = new MemoryFiles();
  startIn(files);
  for (const name of ["cluster.json", "node1/redis.conf", "node2/redis.conf"]) {
    const file = files.open(`/copy/${name}`, { mode: "truncate" });
    file.write(files.readFile(`/c/${name}`) as Uint8Array<ArrayBuffer>);
    file.close();
  }
  const storeOf = (options: Partial<StartOptions>) =>
    settingsOf(startIn(files, options, "/copy"))[0].clusterStore;
  assert.equal(storeOf({}), "file:/copy/store");
  const etcd = "etcd://10.0.0.1/aikv";
  assert.equal(storeOf({ directives: [["cluster-store", etcd]] }), etcd);
  assert.equal(storeOf({}), etcd);
});

Deno.test("options that a cluster cannot have change nothing", () => {
  const files = new MemoryFiles();
  const refuse = (options: Partial<StartOptions>, reason: RegExp) =>
    assert.throws(() => startIn(files, options), reason);
  refuse({ directives: [["nodse", "8"]] }, /Bad directive/);
  refuse({ directives: [["port", "0"]] }, /--port cannot be 0/);
  refuse({ directives: [["bind", "10.0.0.1", "::1"]] }, /--bind must include/);
  refuse({ directives: [["tls-port", "6380"]] }, /at least 2 apart/);
  refuse({ nodes: 2, replicas: 2 }, /requires --nodes 3 or more/);
  assert.equal(new MachineFolder(files, "/c").isUsed, false);
  assert.throws(() => new MachineFolder(files, "/c").nodes, FolderError);
  startIn(files, { nodes: 4, replicas: 1 });
  const before = fromBytes(files.readFile("/c/node1/redis.conf"));
  refuse({ nodes: 5 }, /2 nodes at a time/);
  refuse({ nodes: 3 }, /use aikv-cluster resize or remove-shard/);
  refuse({ replicas: 0 }, /has --replicas 1\. .*resize/);
  refuse({ directives: [["maxmemory", "lots"]] }, /memory value/);
  assert.equal(fromBytes(files.readFile("/c/node1/redis.conf")), before);
});

Deno.test("the configuration file overrides the defaults, and its ports count up too", () => {
  const files = new MemoryFiles();
  const text = "port 7000\ntls-port 7100\nappendonly no\n";
  files.put("/own.conf", new TextEncoder().encode(text));
  const folder = startIn(files, { directives: [["include", "/own.conf"]] });
  const told = settingsOf(folder).map((one) => [
    ...[one.port, one.tlsPort, one.clusterSharedPort, one.appendonly],
  ]);
  assert.deepEqual(told, [
    [7000, 7100, 22000, false],
    [7001, 7101, 22000, false],
  ]);
});

Deno.test("the formats of earlier releases are read, and a later one is refused", () => {
  const files = new MemoryFiles();
  const folder = startIn(files, { nodes: 4 });
  const put = (name, value) =>
    files.put(`/c/${name}`, new TextEncoder().encode(JSON.stringify(value)));
  put("cluster.json", { format: 1, nodes: 4, replicas: 1, joined: 2 });
  assert.deepEqual(
    [folder.numbers, folder.facts.plan.change.shards],
    [[
      1,
      2,
      3,
      4,
    ], 2],
  );
  put("cluster.json", {
    format: 2,
    nodes: 3,
    replicas: 0,
    joined: 3,
    removed: [2],
  });
  const { change, retired } = startIn(files).facts.plan;
  assert.deepEqual(
    [folder.numbers, change, retired],
    [[1, 3, 4], undefined, [
      "local/2",
    ]],
  );
  assert.equal(folder.hasOldFormat, false);

  const [own, ...others] = [..."abcd"].map((host) => ({ host, port: 6379 }));
  put("cluster.json", { format: 1, nodes: 1, replicas: 0, joined: 1 });
  const machines = [own, ...others];
  put("machines.json", {
    format: 1,
    hasEtcd: true,
    own,
    machines,
    hasJoined: true,
    leaving: [],
  });
  const { facts } = folder;
  assert.deepEqual(
    [facts.own, facts.plan.nodes.length, facts.plan.voters.length],
    ["a:6379", 4, 3],
  );
  folder.facts = facts;
  assert.equal(files.stat("/c/machines.json"), null);

  for (
    const value of [{ ...facts, format: 4 }, { format: 3 }, { format: 1 }, 7]
  ) {
    put("cluster.json", value);
    assert.throws(() => folder.facts, /corrupt or was written by a newer/);
  }
});

Deno.test("one process at a time has the folder", () => {
  const files = new MemoryFiles();
  const folder = startIn(files);
  const other = new MachineFolder(files, "/c");
  assert.equal(folder.lock(), true);
  assert.equal(other.isLocked(), true);
  folder.unlock();
  assert.equal(other.isLocked(), false);
  assert.equal(other.lock(), true);
});

Deno.test("--requirepass is refused if an ACL file contradicts it", () => {
  const files = new MemoryFiles();
  files.put(
    "/é.acl",
    new TextEncoder().encode("user default on >old +@all\n"),
  );
  const folder = startIn(files, {
    directives: [["aclfile", "/\xc3\xa9.acl"], ["requirepass", "old"]],
  });
  assert.throws(
    () => startIn(files, { directives: [["requirepass", "new"]] }),
    /contradicts the default user in .é.acl/,
  );
  assert.deepEqual(settingsOf(folder).map((one) => one.masterauth), [
    "old",
    "old",
  ]);
});
