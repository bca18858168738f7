/** Nodes answer Sentinel's client protocol. */

import { strict as assert } from "node:assert";
import { scaled, toPlain } from "../../../_support/mod.ts";
import { untilInSync } from "./_nodes.ts";
import {
  ADDRESS,
  ask,
  fieldsOf,
  PORT,
  withShard,
  withShards,
} from "./_sentinels.ts";

const FAILOVER = ["SENTINEL", "FAILOVER", "mymaster"];

const leads = (node) => node.server.cluster.view.isMaster;

Deno.test("every node names the master, its replicas and the other sentinels", () =>
  withShard(2, async (world, master, ...replicas) => {
    const list = async (node, kind) =>
      (await ask(node, "SENTINEL", kind, "mymaster")).map(fieldsOf)
        .map(({ ip, port, flags }) => `${ip} ${port} ${flags}`).sort();
    for (const node of world.servers) {
      assert.deepEqual(await ask(node, ...ADDRESS), [master.host, "6379"]);
      const one = await ask(node, "SENTINEL", "MASTER", "mymaster");
      // The fields behind the flags have times.
      assert.deepEqual(
        (await ask(node, "SENTINEL", "MASTERS")).map((all) => all.slice(0, 10)),
        [one.slice(0, 10)],
      );
      assert.equal(fieldsOf(one).flags, "master");
      assert.equal(fieldsOf(one)["num-other-sentinels"], "2");
      assert.deepEqual(
        await list(node, "REPLICAS"),
        replicas.map(({ host }) => `${host} 6379 slave`).sort(),
      );
      assert.deepEqual(
        await list(node, "SENTINELS"),
        world.servers.filter((other) => other !== node)
          .map(({ host }) => `${host} ${PORT} sentinel`).sort(),
      );
      assert.deepEqual(await ask(node, "ROLE"), ["sentinel", ["mymaster"]]);
      assert.match(await ask(node, "INFO"), /status=ok,.*slaves=2,sentinels=3/);
      assert.match(await ask(node, "SENTINEL", "CKQUORUM", "mymaster"), /^OK/);
    }
    assert.equal(await ask(master, ...ADDRESS.with(2, "other")), null);
    await assert.rejects(
      ask(master, ...FAILOVER.with(2, "x")),
      /No such master/,
    );
  }));

Deno.test("all nodes of several shards name one master", () =>
  withShards(async (world, [master]) => {
    for (const node of world.servers) {
      assert.deepEqual(await ask(node, ...ADDRESS), [master.host, "6379"]);
    }
  }));

Deno.test("subscribers hear of a failover, and of no message of the data port", () =>
  withShard(1, async (_, master, replica) => {
    const [exact, all] = [
      await replica.connect(PORT),
      await replica.connect(PORT),
    ];
    await exact.call("SUBSCRIBE", "+switch-master");
    await all.call("HELLO", 3);
    await all.call("PSUBSCRIBE", "*-master");
    await master.call("PUBLISH", "+switch-master", "forged");
    master.kill();
    const event = [
      "+switch-master",
      `mymaster ${master.host} 6379 ${replica.host} 6379`,
    ];
    assert.deepEqual(await exact.reply(), ["message", ...event]);
    const pushed = await all.typedReply();
    assert.equal(pushed.kind, "push");
    assert.deepEqual(pushed.items.map(toPlain), [
      "pmessage",
      "*-master",
      ...event,
    ]);
    assert.deepEqual(await exact.call("PING"), ["pong", ""]);
    assert.deepEqual(await exact.call("UNSUBSCRIBE"), [
      "unsubscribe",
      event[0],
      0,
    ]);
  }));

Deno.test("SENTINEL FAILOVER on any node hands over, and the old master disconnects its idle clients", () =>
  withShard(1, async (world, ...nodes) => {
    for (const asked of [0, 0, 1, 1]) {
      const [master, replica] = leads(nodes[0]) ? nodes : nodes.toReversed();
      const [idle, inTransaction] = [
        await master.connect(),
        await master.connect(),
      ];
      const tool = await master.connect();
      await tool.call("INFO");
      await idle.call("GET", "a");
      await inTransaction.call("MULTI");
      await inTransaction.call("INCR", "a");
      assert.equal(await ask(nodes[asked], ...FAILOVER), "OK");
      await world.run(1000);
      assert.deepEqual([leads(replica), idle.isClosed], [true, true]);
      assert.equal((await inTransaction.call("EXEC")).length, 1);
      await world.run(200);
      assert.deepEqual([inTransaction.isClosed, tool.isClosed], [true, false]);
      await untilInSync(world, replica, 2);
    }
    assert.equal(await nodes[0].call("GET", "a"), "4");
  }));

Deno.test("a failover without an eligible replica is refused", () =>
  withShard(1, async (world, master, replica) => {
    await replica.call("CONFIG", "SET", "replica-priority", 0);
    await world.run(500);
    await assert.rejects(ask(master, ...FAILOVER), /NOGOODSLAVE/);
    await assert.rejects(
      ask(master, ...FAILOVER.with(1, "CKQUORUM")),
      /NOQUORUM/,
    );
  }));

Deno.test("replica-announced no hides a replica, which can still take over", () =>
  withShard(1, async (world, master, replica) => {
    const replicas = async () =>
      (await ask(master, "SENTINEL", "REPLICAS", "mymaster")).map(fieldsOf);
    await replica.call("CONFIG", "SET", "replica-priority", 7);
    await master.call("SET", "a", 1);
    await world.run(2000);
    const [listed] = await replicas();
    assert.equal(listed["slave-priority"], "7");
    assert(Number(listed["slave-repl-offset"]) > 0);
    await replica.call("CONFIG", "SET", "replica-announced", "no");
    await world.run(500);
    assert.deepEqual(await replicas(), []);
    assert.equal(await ask(master, ...FAILOVER), "OK");
  }));

Deno.test("the server's users authenticate, and get no more than on its own port", () =>
  withShard(1, async (world, master) => {
    const admin = await master.connect();
    const users = {
      reader: [">secret", "+role"],
      operator: [">secret", "+@all"],
      worker: [">secret", "+get"],
      guest: ["nopass", "+@all"],
      former: [">secret", "+@all", "off"],
    };
    for (const [name, rules] of Object.entries(users)) {
      await admin.call("ACL", "SETUSER", name, "on", ...rules);
    }
    const logIn = async (name, password = "secret") => {
      const client = await master.connect(PORT);
      await client.call("AUTH", name, password);
      return client;
    };
    const worker = await logIn("worker");
    assert.equal((await worker.call(...ADDRESS)).length, 2);
    await admin.call("CONFIG", "SET", "cluster-sentinel-password", "own");
    for (const client of [worker, await logIn("guest")]) {
      await assert.rejects(client.call(...ADDRESS), /NOPERM/);
    }
    await assert.rejects(logIn("former"), /WRONGPASS/);
    await assert.rejects(logIn("reader", "own"), /WRONGPASS/);
    const [entry] = await admin.call("ACL", "LOG");
    assert.equal(fieldsOf(entry).username, "reader");

    const reader = await master.connect(PORT);
    await reader.call("HELLO", 2, "AUTH", "reader", "secret");
    assert.equal((await reader.call(...ADDRESS)).length, 2);
    await assert.rejects(reader.call(...FAILOVER), /NOPERM/);
    await admin.call("ACL", "SETUSER", "reader", "-role");
    await assert.rejects(reader.call(...ADDRESS), /NOPERM/);
    await admin.call("ACL", "DELUSER", "reader");
    await world.run(10);
    assert(reader.isClosed);
    assert.equal(await (await logIn("operator")).call(...FAILOVER), "OK");
  }));

Deno.test("the port has a password of its own, and allows strangers no more than the server does", () =>
  withShard(1, async (_, master) => {
    await master.call("CONFIG", "SET", "requirepass", "data");
    assert.equal((await ask(master, ...ADDRESS)).length, 2);
    await assert.rejects(ask(master, ...FAILOVER), /NOPERM/);
    await assert.rejects(ask(master, "GET", "a"), /unknown command/);
    await assert.rejects(ask(master, "AUTH", "data"), /without any password/);
    await master.call("CONFIG", "SET", "cluster-sentinel-password", "own");
    const client = await master.connect(PORT);
    for (
      const command of [ADDRESS, ["INFO"], ["SUBSCRIBE", "a"], ["HELLO", 3]]
    ) {
      await assert.rejects(client.call(...command), /NOAUTH/);
    }
    await assert.rejects(client.call("AUTH", "data"), /WRONGPASS/);
    await assert.rejects(client.call("AUTH", "other", "own"), /WRONGPASS/);
    await client.call("HELLO", 2, "AUTH", "default", "own", "SETNAME", "me");
    assert.equal(await client.call("CLIENT", "GETNAME"), "me");
    assert.equal(await client.call(...FAILOVER), "OK");
  }));

Deno.test("protected mode and maxclients hold on the port", () =>
  withShard(0, async (world, master) => {
    await master.call("CONFIG", "SET", "protected-mode", "yes");
    const refusal = async () =>
      String(await (await master.connect(PORT)).reply());
    assert.match(await refusal(), /DENIED/);
    await master.call("CONFIG", "SET", "protected-mode", "no", "maxclients", 2);
    const first = await master.connect(PORT);
    await first.call("PING");
    assert.match(await refusal(), /max number of clients/);
    first.close();
    await world.run(10);
    assert.equal(await ask(master, "PING"), "PONG");
  }));

Deno.test("bad input ends only its own connection", () =>
  withShard(0, async (world, master) => {
    const answer = async (bytes) => {
      const client = await master.connect(PORT);
      client.postBytes(bytes);
      return await client.reply();
    };
    assert.equal(await answer("\r\nPING\r\n"), "PONG");
    for (const bytes of ["*x\r\n", "*1\r\n:1\r\n", '"\n', "a".repeat(5000)]) {
      assert.match(String(await answer(bytes)), /Protocol error/);
    }
    assert.match(String(await answer("*1\r\n$4\r\na\r\nb\r\n")), /'a {2}b'/);
    const names = Array.from({ length: 65 }, (_, index) => index);
    const subscriber = await master.connect(PORT);
    subscriber.post("SUBSCRIBE", ...names);
    assert.match(String((await subscriber.takeReplies(65))[64]), /allows 64/);
    const pieces = [
      ...["*", "$", "1", "2", "-", "\r\n", "\r\n", " ", "'", "\0", "\xff"],
      ...["hello ", "auth ", "client ", "sentinel ", "master ", "psubscribe "],
    ];
    for (let count = scaled(200); count > 0; count--) {
      const client = await master.connect(PORT);
      const text = Array.from({ length: 30 }, () => world.random.pick(pieces));
      client.postBytes(text.join(""));
      await world.run(1);
      client.close();
    }
    assert.equal(await ask(master, "PING"), "PONG");
  }));
