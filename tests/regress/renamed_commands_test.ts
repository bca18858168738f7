/** `rename-command` concerns clients only, and no client can undo it. */

import assert from "node:assert/strict";
import { toBytes } from "../../src/base/byte_string.ts";
import { NODE_USER } from "../../src/cluster/bus/node_login.ts";
import { COMMAND_TABLE, commandTable } from "../../src/composition/mod.ts";
import { connectOwner } from "../../src/sharing/node/access.ts";
import { readConfiguration } from "../../src/tools/machine/configuration.ts";
import { loginOf } from "../../src/tools/machine/login.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate, SimulatedServer } from "../_support/simulation/mod.ts";
import { ask, putText } from "../unit/cluster/catalog/_catalog.ts";
import {
  addReplicas,
  startCluster,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";
import { loadText, newConfig } from "../unit/config/_support.ts";
import {
  creation,
  otherTypes,
  randomWrites,
  withoutBlocking,
} from "../unit/types/suite/_commands.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";

const NAMES = [...COMMAND_TABLE.names.keys()];
const UNKNOWN = /^-ERR unknown command/;

const renaming = (names) =>
  commandTable(names.map((from) => ({ from, to: `my-${from}` })));
const disabling = (...names) =>
  commandTable(names.map((from) => ({ from, to: "" })));
const allBut = (...kept) => NAMES.filter((name) => !kept.includes(name));

/** Runs commands under their new names, and returns the last reply. */
const askRenamed = (node, ...lines) =>
  ask(node, lines.map((line) => `my-${line}`));

for (const engine of ["appendonly yes", "storage-engine lsm"]) {
  Deno.test(`the log and the replicas get the own names of all writes: ${engine}`, () =>
    simulate(async (world) => {
      world.table = renaming(allBut("psync", "replconf"));
      const master = await world.start(
        "master",
        `${engine}\nappendfsync always\nrepl-diskless-sync-delay 0\n`,
      );
      world.table = disabling(...allBut("debug", "info"));
      const replica = await world.start(
        "replica",
        `replicaof ${master.host} 6379\n`,
      );
      await untilLogged(world, replica, /Finished with success/);
      const client = await master.connect();
      const commands = FIXTURES.flatMap((fixture) => [
        ["FLUSHALL"],
        ...fixture.setUp ?? [],
        ...otherTypes(),
        ...creation(fixture),
        ...randomWrites(world.random, fixture),
      ]).flatMap(withoutBlocking);
      commands.push(
        ["SET", "brief", "v", "PX", "1"],
        ["EVAL", "redis.call('my-set', 'scripted', 'v')", "0"],
      );
      for (const [name, ...args] of commands) {
        client.post(`my-${name}`, ...args.map(toBytes));
      }
      const replies = await client.takeReplies(commands.length);
      assert.doesNotMatch(replies.join(), /unknown (redis )?command/i);
      await world.run(1000);
      const digest = await askRenamed(master, "debug digest");
      assert.equal(await replica.digest(), digest);
      assert.equal(await replica.info("master_link_status"), "up");
      assert.match(await askRenamed(master, "info stats"), /sync_full:1\r/);
      master.kill();
      await master.start();
      assert.equal(await master.digest(), digest);
    }));
}

Deno.test("a log with the clients' names and a disabled DEL loads", () =>
  simulate(async (world) => {
    world.table = commandTable([
      { from: "set", to: "put" },
      { from: "del", to: "" },
    ]);
    const server = new SimulatedServer(world, "server", "appendonly yes\n");
    const put = (key) => `*3\r\n$3\r\nput\r\n$1\r\n${key}\r\n$1\r\nv\r\n`;
    const log = `${put("a")}${put("b")}*2\r\n$3\r\nDEL\r\n$1\r\na\r\n`;
    putText(server, "appendonly.aof", log);
    await server.start();
    assert.deepEqual(await server.call("KEYS", "*"), ["b"]);
  }));

Deno.test("a cluster works with every command renamed", () =>
  simulate(async (world) => {
    const settings = "cluster-forward yes\nappendonly yes\n";
    const masters = await startCluster(world, 2, settings);
    const [replica] = await addReplicas(world, masters[1], 1, settings);
    const nodes = [...masters, replica];
    world.table = renaming(NAMES);
    for (const node of nodes) node.kill();
    for (const node of nodes) await node.start();
    await world.run(20_000);
    const run = (...lines) => askRenamed(masters[0], ...lines);

    assert.equal(await run("mset a 1 b 2"), "OK");
    assert.deepEqual(await run("get a", "get b", "mget a b"), ["1", "2"]);
    assert.deepEqual(await run("multi", "incr a", "incr b", "exec"), [2, 3]);
    assert.deepEqual(await run("multi", "incr a", "exec"), [3]);
    assert.equal(await run("rename a c"), "OK");
    const script =
      "return(redis.call('my-incr','a')+redis.call('my-incr','b'))";
    assert.equal(await run(`eval ${script} 0`), 5);
    assert.match(await run("eval redis.call('incr','a') 0"), /Unknown Redis/);
    assert.deepEqual((await run("keys *")).sort(), ["a", "b", "c"]);
    assert.equal(await run("dbsize"), 3);
    assert.equal(await run("unlinkmatch c*"), 1);
    assert.equal(await run("acl setuser app on >app ~* +@all"), "OK");
    assert.equal(await askRenamed(replica, "auth app app"), "OK");
    assert.equal(await run("ft.create i schema t text", "hset d t x"), 1);
    assert.deepEqual(await run("ft.search i x nocontent"), [1, "d"]);
    for (const line of ["GET a", "GET b", "FLUSHALL"]) {
      assert.match(await ask(masters[0], [line]), UNKNOWN);
    }

    const slot = await run("cluster keyslot a");
    await run(`cluster migration import ${slot} ${slot}`);
    await world.until("the slot has moved", () => {
      const { view } = masters[0].server.cluster;
      return view.ownerOf(slot) === view.myShard;
    });
    assert.equal(await run("get a"), "1");
    await world.run(2000);
    assert.equal(
      await askRenamed(replica, "debug digest"),
      await askRenamed(masters[1], "debug digest"),
    );
    assert.match(await askRenamed(replica, "info replication"), /status:up/);
  }));

Deno.test("no claim of a client gives it a disabled command", () =>
  simulate(async (world) => {
    world.table = disabling("flushall", "config");
    const [node] = await startCluster(world, 1);
    const client = await node.connect();
    for (
      const claim of [
        ["AUTH", NODE_USER, "guess"],
        ["CLIENT", "SETINFO", "LIB-NAME", "unlinkmatch"],
        ["REPLCONF", "capa", "aikv:run", "capa", "FLUSHALL"],
        ["ACL", "SETUSER", "owner", "on", "nopass", "~*", "+@all"],
        ["AUTH", "owner", "x"],
      ]
    ) {
      await client.call(...claim).catch(() => {});
      await assert.rejects(client.call("FLUSHALL"), /unknown command/);
    }
    await assert.rejects(
      client.call("EVAL", "redis.call('FLUSHALL')", 0),
      /Unknown Redis command/,
    );
  }));

Deno.test("a master cannot send a disabled command that is never an effect", () =>
  simulate(async (world) => {
    const master = await world.start("master", "repl-diskless-sync-delay 0\n");
    world.table = disabling("config");
    const replica = await world.start(
      "replica",
      `replicaof ${master.host} 6379\n`,
    );
    await untilLogged(world, replica, /Finished with success/);
    master.server.effects.emit(0, ["CONFIG", "SET", "hz", "77"]);
    await master.call("SET", "k", "v");
    await untilLogged(world, replica, /unknown command 'CONFIG'/);
    assert.notEqual(replica.server.config.values.hz, 77);
  }));

Deno.test("a replica does not go on without REPLCONF", () =>
  simulate(async (world) => {
    world.table = disabling("replconf");
    const master = await world.start("master");
    const replica = await world.start("replica");
    await replica.call("SET", "k", "v");
    await replica.call("REPLICAOF", master.host, 6379);
    await untilLogged(world, replica, /does not know REPLCONF/);
    assert.equal(await replica.call("GET", "k"), "v");
  }));

Deno.test("the library's own connection has both names", () =>
  simulate(async (world) => {
    world.table = renaming(NAMES);
    const replies = [];
    await world.start("server", "", (server) => {
      connectOwner(server).post([["INCR", "n"], ["my-incr", "n"]], {
        repliesLeft: 2,
        onReply: (reply) => void replies.push(String.fromCharCode(...reply)),
        onLost: () => {},
      });
    });
    await world.run(100);
    assert.deepEqual(replies, [":1\r\n", ":2\r\n"]);
  }));

Deno.test("a restore works with disabled commands, or refuses before it changes anything", async () => {
  using _ = synchronousWasm();
  await simulate(async (world) => {
    const source = await world.start("source", "repl-diskless-sync-delay 0\n");
    await ask(source, ["SET a 1", "SELECT 1", "SET b 2"]);
    const machine = new BackupMachine(world);
    const tool = async (...args) => {
      const run = machine.start(...args, "--archive", "/archive");
      await world.until("the tool has ended", () => run.exitCode !== undefined);
      return run;
    };
    const backup = await tool("snapshot", "--from", source.host);
    assert.equal(backup.exitCode, 0, backup.output);
    const used = "config flushall restore function select multi discard";
    for (const name of used.split(" ")) {
      world.table = disabling(name);
      const target = await world.start(`without-${name}`);
      world.table = undefined;
      await target.call("SET", "old", "v");
      const { exitCode, output } = await tool(
        ...["restore", "--to", target.host, "--replace"],
      );
      assert.equal(exitCode, 0, `${name}: ${output}`);
      assert.equal(await target.digest(), await source.digest(), name);
      target.kill();
    }
    // Without REPLICAOF, a client could not have emptied the server.
    world.table = disabling("flushall", "replicaof");
    const locked = await world.start("locked");
    world.table = undefined;
    await locked.call("SET", "old", "v");
    const before = await locked.digest();
    const refused = await tool("restore", "--to", locked.host, "--replace");
    assert.match(refused.output, /unknown command/);
    assert.equal(await locked.digest(), before);
  });
});

Deno.test("a client that says it is a tool gets no power that it lacked", () =>
  simulate(async (world) => {
    let count = 0;
    const knows = async (disabled, rules, line) => {
      world.table = disabling(...disabled);
      const node = await world.start(
        `node-${++count}`,
        `user u on nopass ~* ${rules}\n`,
      );
      const reply = await ask(node, [
        "AUTH u x",
        "REPLCONF capa own-names",
        line,
      ]);
      node.kill();
      return !UNKNOWN.test(reply);
    };
    for (
      const [disabled, rules, line, isKnown] of [
        [["keys"], "+@all", "KEYS *", true],
        [["keys", "psync"], "+@all", "KEYS *", false],
        [["keys"], "+@all -psync", "KEYS *", false],
        [["flushall"], "+@all", "FLUSHALL", true],
        [["flushall"], "+@all -replicaof", "FLUSHALL", false],
        [["config"], "+@all", "CONFIG GET requirepass", false],
        [["debug"], "+@all", "DEBUG DIGEST", false],
      ]
    ) {
      assert.equal(
        await knows(disabled, rules, line),
        isKnown,
        `${disabled} ${rules}`,
      );
    }
  }));

Deno.test("aikv-cluster proves the secret to nodes that have renamed commands", () => {
  const files = new MemoryFiles();
  const text = 'cluster-secret known-to-all-nodes\nrename-command INFO ""';
  const settings = readConfiguration(files, text);
  assert.equal(loginOf(files, { directory: "/", settings }).user, NODE_USER);
});

Deno.test("a command cannot take the own name of another", () => {
  const load = (text) => loadText(newConfig().config, text);
  assert.throws(
    () => load('rename-command GET ""\nrename-command SET GET'),
    /that of another command/,
  );
  load("rename-command GET fetch\nrename-command fetch GET");
});
