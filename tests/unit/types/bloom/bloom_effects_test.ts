/** Writes to Bloom filters: their effects, permissions and memory limits. */

import assert from "node:assert/strict";
import { DirectClient } from "../../../property/_direct_client.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { attach, startMaster } from "../../replication/_replicas.ts";
import { assertEffects, send } from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";
import { ModelFilter } from "./_model.ts";

const TOO_LARGE = /^Error: ERR Insufficient memory to create filter$/;
const MIB = 2 ** 20;

Deno.test("a new filter is propagated as its header, and refused items are left out", async () => {
  assertEffects(await LocalNode.start(), [
    ["BF.RESERVE r 0.1 5", "BF.LOADCHUNK r 1"],
    ["BF.RESERVE r 0.1 5"],
    ["BF.ADD a x", "BF.LOADCHUNK a 1", "BF.MADD a x"],
    ["BF.ADD a x", "BF.ADD a x"],
    ["BF.INSERT a CAPACITY 5 ITEMS y", "BF.INSERT a CAPACITY 5 ITEMS y"],
    [
      "BF.INSERT n CAPACITY 1 NONSCALING ITEMS a b",
      "BF.LOADCHUNK n 1",
      "BF.MADD n a",
    ],
    ["BF.ADD n b"],
    ["BF.INSERT none NOCREATE ITEMS a"],
    ["BF.LOADCHUNK a 999 x"],
  ]);
});

Deno.test("the effects build the same filters whatever the options of the other server", async () => {
  const master = await LocalNode.start({ "bf-initial-size": "3" });
  const other = await LocalNode.start({
    "bf-error-rate": "0.2",
    "bf-initial-size": "1000",
    "bf-expansion-factor": "0",
  });
  master.recordEffects();
  send(master, "BF.ADD a x");
  send(master, "BF.RESERVE b 0.01 2 EXPANSION 3");
  send(master, "BF.INSERT c ERROR 0.001 ITEMS x");
  for (const key of "abcd") master.run("BF.MADD", key, ...times(30, String));
  other.replay(master.takeEffects());
  assert.deepEqual(other.state(), master.state());
});

Deno.test("items that a Redis master has refused and propagated do not stop a replay", async () => {
  const node = await LocalNode.start();
  send(node, "BF.INSERT k CAPACITY 1 NONSCALING ITEMS a");
  node.replay("*3\r\n$6\r\nBF.ADD\r\n$1\r\nk\r\n$1\r\nb\r\n");
  assert.deepEqual(node.run("BF.MEXISTS", "k", "a", "b"), ["1", "0"]);
});

Deno.test("a Redis that may be too old cannot resume over a filter that has been deleted again", async () => {
  const server = await startMaster();
  const { replica, id } = await attach(server, "listening-port 7000");
  await replica.hangUp();
  await server.connect().send("BF.RESERVE k 0.01 10", "DEL k");
  const again = server.connect();
  await again.send("REPLCONF listening-port 7000 capa eof capa psync2");
  assert.doesNotMatch(await again.send(`PSYNC ${id} 1`), /^\+CONTINUE/);
  assert.match(server.log.join("\n"), /does not support all commands/);
});

Deno.test("a write that finds a filter breaks WATCH, as in Redis, and only a new key is an event", async () => {
  const test = await TestServer.start();
  const events: string[] = [];
  test.server.keyspace.addListener({ event: (_, name) => events.push(name) });
  test.server.updateAdmission();
  const [writer, watcher] = [test.connect(), test.connect()];
  for (
    const command of [
      ...["BF.RESERVE k 0.01 1 NONSCALING", "BF.RESERVE k 0.01 1"],
      ...["BF.ADD k a", "BF.ADD k a", "BF.ADD k full", "BF.LOADCHUNK k 99 x"],
    ]
  ) {
    await watcher.send("WATCH k");
    await writer.send(command);
    assert.equal(
      await watcher.send("MULTI", "EXEC"),
      "+OK\r\n*-1\r\n",
      command,
    );
  }
  await writer.send("BF.ADD other a");
  assert.deepEqual(events, ["new", "new"]);
});

Deno.test("writing needs write permission for the key, and reading needs read permission", async () => {
  const test = await TestServer.start();
  const client = new DirectClient(test);
  client.run(..."ACL SETUSER u on nopass +@bloom %R~r %W~w".split(" "));
  client.run("AUTH", "u", "any");
  const isDenied = (line: string, key: string): boolean =>
    client.run(...line.replace("?", key).split(" ")).startsWith("-NOPERM");
  for (
    const line of [
      ...["BF.ADD ? a", "BF.MADD ? a", "BF.INSERT ? ITEMS a"],
      ...["BF.RESERVE ? 0.1 1", "BF.LOADCHUNK ? 2 a"],
    ]
  ) assert.deepEqual([isDenied(line, "r"), isDenied(line, "w")], [true, false]);
  for (const line of ["BF.EXISTS ? a", "BF.SCANDUMP ? 1", "BF.INFO ?"]) {
    assert.deepEqual([isDenied(line, "r"), isDenied(line, "w")], [false, true]);
  }
});

Deno.test("a filter that can never fit is refused before anything is allocated or evicted", async () => {
  const node = await LocalNode.start({ "maxmemory-policy": "allkeys-lru" });
  node.run("SET", "kept", "x");
  const { memoryBytes } = node.server.core;
  assert.match(send(node, "BF.RESERVE k 1e-9 1073741824"), TOO_LARGE);
  assert.match(
    send(node, "BF.INSERT k CAPACITY 1073741824 ERROR 1e-300 ITEMS a"),
    TOO_LARGE,
  );
  const model = new ModelFilter(0.01, 1);
  model.subFilters[0].bitCount = 2 ** 33;
  model.subFilters.push(...times(1000, () => model.subFilters[0]));
  assert.match(
    String(node.send(["BF.LOADCHUNK", "k", "1", model.header()])),
    TOO_LARGE,
  );
  node.run("CONFIG", "SET", "maxmemory", "10mb");
  assert.match(send(node, "BF.RESERVE k 0.01 10000000"), TOO_LARGE);
  assert.equal(node.server.core.memoryBytes, memoryBytes);
  assert.deepEqual(node.run("KEYS", "*"), ["kept"]);
});

Deno.test("without eviction, a filter must fit in what maxmemory leaves", async () => {
  const node = await LocalNode.start();
  send(node, "BF.RESERVE a 0.01 1000000");
  node.run("CONFIG", "SET", "maxmemory", `${node.usedBytes() + 2 * MIB}`);
  assert.equal(send(node, "BF.RESERVE b 0.01 1000000"), "OK");
  assert.match(send(node, "BF.RESERVE c 0.01 1000000"), TOO_LARGE);
});

Deno.test("items are added together or not at all when the filter cannot grow", async () => {
  const limits: readonly ((node: LocalNode) => void)[] = [
    (node) =>
      node.run("CONFIG", "SET", "maxmemory", `${node.usedBytes() + MIB}`),
    ({ server: { core: { x } } }) =>
      x.memoryLimitPages(x.memoryReserved() / 65536 + 40),
  ];
  for (const limit of limits) {
    const node = await LocalNode.start();
    send(node, "BF.INSERT k CAPACITY 100 EXPANSION 32768 ITEMS a");
    const before = node.state();
    limit(node);
    node.recordEffects();
    const items = times(200, String).join(" ");
    assert.match(send(node, `BF.MADD k ${items}`), /^Error: OOM/);
    assert.match(
      send(node, `BF.INSERT new EXPANSION 32768 ITEMS ${items}`),
      /^Error: OOM/,
    );
    assert.equal(node.takeEffects(), "");
    assert.deepEqual(node.state(), before);
  }
});

Deno.test("the undo log of a script holds the bits that changed, not the filter", async () => {
  const node = await LocalNode.start();
  send(node, "BF.RESERVE k 0.01 10000000");
  const script =
    "for i = 1, 100 do redis.call('BF.ADD', 'k', i) end error('x')";
  const { x } = node.server.core;
  const peakBytes = x.memoryPeak();
  assert(node.send(["EVAL", script, "0"]) instanceof Error);
  assert(x.memoryPeak() - peakBytes < MIB);
  assert.equal(send(node, "BF.CARD k"), "0");
  assert.match(node.run("BF.SCANDUMP", "k", "1")!.toString(), /^\d+,\0+$/);
});
