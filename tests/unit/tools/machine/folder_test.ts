import assert from "node:assert/strict";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { ClusterFolder } from "../../../../src/tools/machine/folder.ts";
import { FolderError } from "../../../../src/tools/machine/errors.ts";
import type { StartOptions } from "../../../../src/tools/machine/options.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";

const CORES = 2;

function configure(
  files: MemoryFiles,
  options: Partial<StartOptions> = {},
  path = "/c",
): ClusterFolder {
  const folder = new ClusterFolder(files, path);
  const none = { nodes: undefined, replicas: undefined, directives: [] };
  folder.configure({ ...none, isInBackground: false, ...options }, CORES);
  return new ClusterFolder(files, path);
}

function settingsOf(folder: ClusterFolder) {
  return folder.nodes.map(({ settings }) => settings);
}

Deno.test("a new folder has a node for each core, at ports that count up, with their data on disk", () => {
  const folder = configure(new MemoryFiles());
  assert.deepEqual(folder.facts, { nodes: 2, replicas: 0, joined: 0 });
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
  configure(files, {
    nodes: 3,
    directives: [["port", "7000"], ["tls-port", "7100"], ["maxmemory", "1gb"]],
  }).noteJoined(3);
  const folder = configure(files, { directives: [["maxmemory", "2gb"]] });
  assert.equal(folder.facts.joined, 3);
  const told = settingsOf(folder).map((one) => [
    ...[one.port, one.tlsPort, one.maxmemory / 2 ** 30],
  ]);
  assert.deepEqual(told, [[7000, 7100, 2], [7001, 7101, 2], [7002, 7102, 2]]);
});

Deno.test("nodes that are added have the settings of the first", () => {
  const files = new MemoryFiles();
  const directives = [["port", "7000"], ["maxmemory", "1gb"]] as const;
  configure(files, { nodes: 2, directives }).noteJoined(2);
  const folder = configure(files, { nodes: 3 });
  assert.deepEqual(folder.facts, { nodes: 3, replicas: 0, joined: 2 });
  const { port, maxmemory, dir } = settingsOf(folder)[2];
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
    const told = settingsOf(configure(files, options));
    const names = told.map(({ unixsocket, pidfile }) => [unixsocket, pidfile]);
    assert.deepEqual(names, expected);
  }
});

Deno.test("an edit for one node stays", () => {
  const files = new MemoryFiles();
  configure(files);
  const path = "/c/node2/redis.conf";
  const old = files.readFile(path);
  const file = files.open(path, { mode: "truncate" });
  file.write(old as Uint8Array<ArrayBuffer>);
  file.write(new TextEncoder().encode("maxclients 7\n"));
  file.close();
  const [first, second] = settingsOf(configure(files));
  assert.deepEqual([first.maxclients, second.maxclients], [10_000, 7]);
});

Deno.test("nodes log in to each other with the password that clients need", () => {
  const files = new MemoryFiles();
  const passwordsOf = (directives: StartOptions["directives"]) =>
    settingsOf(configure(files, { directives })).map((one) => one.masterauth);
  assert.deepEqual(passwordsOf([["requirepass", "old"]]), ["old", "old"]);
  assert.deepEqual(passwordsOf([["requirepass", "new"]]), ["new", "new"]);
  const own = [["masteruser", "node"], ["masterauth", "secret"]] as const;
  assert.deepEqual(passwordsOf(own), ["secret", "secret"]);
});

Deno.test("a copy of the folder has a store of its own, but for an etcd", () => {
  const files = new MemoryFiles();
  configure(files);
  for (const name of ["cluster.json", "node1/redis.conf", "node2/redis.conf"]) {
    const file = files.open(`/copy/${name}`, { mode: "truncate" });
    file.write(files.readFile(`/c/${name}`) as Uint8Array<ArrayBuffer>);
    file.close();
  }
  const storeOf = (options: Partial<StartOptions>) =>
    settingsOf(configure(files, options, "/copy"))[0].clusterStore;
  assert.equal(storeOf({}), "file:/copy/store");
  const etcd = "etcd://10.0.0.1/aikv";
  assert.equal(storeOf({ directives: [["cluster-store", etcd]] }), etcd);
  assert.equal(storeOf({}), etcd);
});

Deno.test("options that a cluster cannot have change nothing", () => {
  const files = new MemoryFiles();
  const refuse = (options: Partial<StartOptions>, reason: RegExp) =>
    assert.throws(() => configure(files, options), reason);
  refuse({ directives: [["nodse", "8"]] }, /Bad directive/);
  refuse({ directives: [["port", "0"]] }, /--port cannot be 0/);
  refuse({ directives: [["bind", "10.0.0.1", "::1"]] }, /--bind must include/);
  refuse({ nodes: 2, replicas: 2 }, /requires --nodes 3 or more/);
  assert.equal(new ClusterFolder(files, "/c").isUsed, false);
  assert.throws(() => new ClusterFolder(files, "/c").nodes, FolderError);
  configure(files, { nodes: 4, replicas: 1 });
  const before = fromBytes(files.readFile("/c/node1/redis.conf"));
  refuse({ nodes: 5 }, /2 nodes at a time/);
  refuse({ nodes: 3 }, /use aikv-cluster remove-shard/);
  refuse({ replicas: 0 }, /created with --replicas 1,/);
  refuse({ directives: [["maxmemory", "lots"]] }, /memory value/);
  assert.equal(fromBytes(files.readFile("/c/node1/redis.conf")), before);
});

Deno.test("others read what the process that has the folder logs", () => {
  const files = new MemoryFiles();
  const folder = configure(files);
  folder.lock();
  folder.log("09:00", "before");
  const newLines = new ClusterFolder(files, "/c").followLog();
  folder.log("09:01", "one node");
  folder.log("09:02", "naïve");
  assert.deepEqual(newLines(), ["one node", "naïve"]);
  assert.deepEqual(newLines(), []);
});

Deno.test("one process at a time has the folder", () => {
  const files = new MemoryFiles();
  const folder = configure(files);
  const other = new ClusterFolder(files, "/c");
  assert.equal(folder.lock(), true);
  assert.equal(other.isLocked(), true);
  folder.unlock();
  assert.equal(other.isLocked(), false);
  assert.equal(other.lock(), true);
});

Deno.test("--requirepass is refused if an ACL file contradicts it", () => {
  const files = new MemoryFiles();
  files.put(
    "/users.acl",
    new TextEncoder().encode("user default on >old +@all\n"),
  );
  const folder = configure(files, {
    directives: [["aclfile", "/users.acl"], ["requirepass", "old"]],
  });
  assert.throws(
    () => configure(files, { directives: [["requirepass", "new"]] }),
    /contradicts the default user in .users.acl/,
  );
  assert.deepEqual(settingsOf(folder).map((one) => one.masterauth), [
    "old",
    "old",
  ]);
});
