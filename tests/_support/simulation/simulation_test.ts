import { strict as assert } from "node:assert";
import { ConnectionClosedError } from "../resp_client.ts";
import { simulate, type SimulatedServer, type World } from "./mod.ts";
import { Actor } from "./time.ts";

Deno.test("a PING and long values go over a slow link that splits everything", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    world.network.setQuality(world.operator, server.machine, {
      latencyMs: 100,
      jitterMs: 50,
      pieceBytesMax: 700,
      windowBytes: 5_000,
      bytesPerMs: 100,
    });
    const startMs = world.time.nowMs;
    assert.equal(await server.call("PING"), "PONG");
    assert.ok(world.time.nowMs - startMs >= 400, "a connection and a PING");
    const value = "0123456789".repeat(10_000);
    assert.equal(await server.call("SET", "key", value), "OK");
    assert.equal(await server.call("GET", "key"), value);
    assert.ok(world.time.nowMs - startMs >= 2_000, "100 kB each way");
  });
});

/** Clients that the server knows, besides the one that asks. */
async function clientCount(server: SimulatedServer): Promise<number> {
  return Number(await server.info("connected_clients")) - 1;
}

Deno.test("each side of a broken connection notices when it does", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    const client = await server.connect();
    await client.call("SET", "key", "before");
    const [connection] = world.network.connections(server.machine);
    client.post("SET", "key", "lost on the way");
    connection.break(0, 3_000);
    await assert.rejects(client.reply(), ConnectionClosedError);
    assert.equal(await clientCount(server), 1);
    await world.run(3_000);
    assert.equal(await clientCount(server), 0);
    assert.equal(await server.call("GET", "key"), "before");
  });
});

Deno.test("a partition delays what is sent until it ends, and connecting fails meanwhile", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    const client = await server.connect();
    const startMs = world.time.nowMs;
    world.network.separate(world.operator, server.machine);
    client.post("SET", "key", "value");
    await assert.rejects(server.connect(), /Connection timed out/);
    await world.run(20_000);
    world.network.heal();
    assert.equal(await client.reply(), "OK");
    assert.ok(world.time.nowMs - startMs >= 30_000);
  });
});

Deno.test("one way of a link can be blocked alone", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    const client = await server.connect();
    world.network.block(server.machine, world.operator);
    client.post("SET", "key", "value");
    await world.run(1_000);
    assert.equal(server.server!.keyspace.size(0), 1);
    world.network.heal();
    assert.equal(await client.reply(), "OK");
  });
});

Deno.test("a server reaches another through its own network, as long as that lasts", async () => {
  await simulate(async (world) => {
    const [one, other] = [await world.start("one"), await world.start("other")];
    const { network } = one.server!;
    const target = { kind: "tcp", host: other.host, port: other.port } as const;
    const connecting = network.connect(target, 1_000);
    await world.settle();
    const stream = await connecting;
    const sent = stream.write(new TextEncoder().encode("PING\r\n"));
    const reply = new Uint8Array(1);
    const received = stream.read(reply);
    await world.settle();
    assert.deepEqual([await sent, await received], [6, 1]);
    assert.equal(String.fromCharCode(reply[0]), "+");
    assert.match(
      String(await other.call("CLIENT", "LIST")),
      new RegExp(`addr=${one.host}:`),
    );
    const ended = assert.rejects(async () => {
      while (await stream.read(reply) > 0);
    }, /reset by peer/);
    world.network.breakConnections(one.machine, other.machine);
    await world.run(1_000_000);
    await ended;
    assert.equal(await clientCount(other), 0);
    const refused = assert.rejects(
      network.connect({ ...target, port: 1 }, 1_000),
      /Connection refused/,
    );
    await world.settle();
    await refused;
  });
});

Deno.test("bytes that change while they are written end the world", async () => {
  const writing = simulate(async (world) => {
    const [one, other] = [await world.start("one"), await world.start("other")];
    const target = { kind: "tcp", host: other.host, port: other.port } as const;
    const connecting = one.server!.network.connect(target, 1_000);
    await world.settle();
    const bytes = new TextEncoder().encode("PING\r\n");
    (await connecting).write(bytes);
    bytes.fill(0);
    await world.run(1_000);
  });
  await assert.rejects(writing, /changed while they were written/);
});

Deno.test("a bug of a server ends the world, whoever waits for whatever", async () => {
  await assert.rejects(
    simulate(async (world) => {
      const server = await world.start("a");
      const client = await server.connect();
      client.post("DEBUG", "PANIC");
      await world.run(1_000);
    }),
    /a has crashed/,
  );
});

/** Servers, clients and troubles; what came of it. */
async function someHistory(seed: number): Promise<[number, string, string]> {
  return await simulate(async (world) => {
    const server = await world.start("a", "appendonly yes");
    const clients = [await server.connect(), await server.connect()];
    for (let count = 0; count < 200; count++) {
      const key = `key${world.random.integer(0, 20)}`;
      world.random.pick(clients).post("APPEND", key, count);
    }
    await server.call("JSON.SET", "json", "$", "{}");
    await server.call("JSON.GET", "json", "$.compiledOnce");
    await clients[0].call("PEXPIRE", "key1", 50);
    await world.run(100);
    await clients[1].call("BGSAVE");
    await world.settle();
    await server.call(
      "RPUSH",
      "random",
      String(await server.call("RANDOMKEY")),
    );
    return [world.history, await server.digest(), server.log.join("\n")];
  }, seed);
}

Deno.test("the same seed gives the same history, to the byte and the moment", async () => {
  const first = await someHistory(1);
  assert.deepEqual(await someHistory(1), first);
  assert.notEqual((await someHistory(2))[0], first[0]);
});

async function writeAndSync(server: SimulatedServer): Promise<void> {
  await server.call("SET", "synced", "value");
  await server.call("CONFIG", "SET", "appendfsync", "no");
  await server.call("SET", "written", "value");
}

Deno.test("a killed server has its files, one without power what was synced, a new one nothing", async () => {
  await simulate(async (world) => {
    const settings = "appendonly yes\nappendfsync always";
    const server = await world.start("a", settings);
    await writeAndSync(server);
    const client = await server.connect();
    server.kill();
    await assert.rejects(client.call("PING"), ConnectionClosedError);
    await assert.rejects(server.connect(), /Connection refused/);
    await server.start();
    assert.equal(await server.call("DBSIZE"), 2);
    const other = await server.connect();
    server.cutPower();
    await world.run(60_000);
    assert.equal(other.isClosed, false);
    await assert.rejects(server.connect(), /Connection timed out/);
    await server.start();
    assert.ok(Number(await server.call("EXISTS", "synced")) === 1);
    await assert.rejects(other.call("PING"), ConnectionClosedError);
    server.kill();
    server.forget();
    await server.start();
    assert.equal(await server.call("DBSIZE"), 0);
  });
});

Deno.test("a server that is killed and started while a client waits is there for the next one", async () => {
  await simulate(async (world) => {
    const server = await world.start("a", "appendonly yes");
    const client = await server.connect();
    await client.call("SET", "key", "value");
    world.after(500, () => server.kill());
    world.after(700, () => server.start());
    await assert.rejects(
      client.call("BLPOP", "list", 0),
      ConnectionClosedError,
    );
    await world.until("it is there again", () => server.isAlive);
    assert.equal(await server.call("GET", "key"), "value");
  });
});

Deno.test("SHUTDOWN ends a server in an orderly way, its data saved", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    await server.call("SET", "key", "value");
    await assert.rejects(server.call("SHUTDOWN"), ConnectionClosedError);
    assert.equal(server.isAlive, false);
    await server.start();
    assert.equal(await server.call("GET", "key"), "value");
  });
});

Deno.test("a stopped process takes connections and bytes, and answers when it goes on", async () => {
  await simulate(async (world) => {
    const server = await world.start("a");
    server.stop();
    const client = await server.connect();
    client.post("INCR", "counter");
    await world.run(10_000);
    server.goOn();
    assert.equal(await client.reply(), 1);
  });
});

Deno.test("clocks jump and run apart", async () => {
  await simulate(async (world) => {
    const fast = await world.start("fast");
    const slow = await world.start("slow");
    fast.setClockRate(1.5);
    slow.setClockRate(0.5);
    const seconds = async (server: SimulatedServer) =>
      Number((await server.call("TIME") as string[])[0]);
    const before = [await seconds(fast), await seconds(slow)];
    await world.run(100_000);
    const passed = [
      await seconds(fast) - before[0],
      await seconds(slow) - before[1],
    ];
    assert.ok(Math.abs(passed[0] - 150) <= 1, `${passed}`);
    assert.ok(Math.abs(passed[1] - 50) <= 1, `${passed}`);
    await slow.call("SET", "key", "value", "EX", 1000);
    slow.aheadMs += 2_000_000;
    assert.equal(await slow.call("GET", "key"), null);
  });
});

/** Commands that a server runs while a snapshot is being written. */
async function commandsDuringSave(world: World): Promise<number> {
  const server = await world.start("a");
  await server.call("DEBUG", "POPULATE", 60_000);
  await server.call("BGSAVE");
  let count = 0;
  while (await server.info("rdb_bgsave_in_progress") === "1") count++;
  return count;
}

Deno.test("work in slices leaves room for clients, as in real time", async () => {
  assert.ok(await simulate(commandsDuringSave) > 3);
});

Deno.test("a server over the LSM engine lives here, too", async () => {
  await simulate(async (world) => {
    const server = await world.start("a", "storage-engine lsm");
    for (let key = 0; key < 100; key++) await server.call("SET", key, key);
    const digest = await server.digest();
    server.kill();
    await server.start();
    assert.equal(await server.digest(), digest);
  });
});

Deno.test("a process that resumes can clear a timer that became due while it was stopped", async () => {
  await simulate(async (world) => {
    const actor = new Actor();
    const fired = [];
    world.time.schedule(0, actor, () => {
      const late = setTimeout(() => fired.push("cleared"), 20);
      setTimeout(() => clearTimeout(late), 10);
      setTimeout(() => fired.push("kept"), 30);
      actor.stop();
    });
    await world.run(50);
    world.time.resume(actor);
    await world.run(50);
    assert.deepEqual(fired, ["kept"]);
  });
});
