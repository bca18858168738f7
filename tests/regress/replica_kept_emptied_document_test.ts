/** Redis 8 deletes a document with its last member, but propagates the path. RedisJSON 2 keeps it. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import type { Stream } from "../../src/base/interfaces.ts";
import { writeAll } from "../../src/base/write_all.ts";
import { concatBytes, encodeCommand } from "../_support/mod.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";
import { Actor } from "../_support/simulation/time.ts";
import { ENGINES, inSync } from "../unit/replication/_pair.ts";
import { run } from "../unit/search/catalog/_server.ts";

const FORMATS = { "8.0.0": "0012", "7.4.0": "0012", "7.2.0": "0011" };
type Version = keyof typeof FORMATS;

/** An empty RDB file; a checksum of 0 is none. */
const rdbOf = (version: Version) =>
  `REDIS${FORMATS[version]}\xfa\x09redis-ver\x05${version}\xff${
    "\0".repeat(8)
  }`;

const emptying = (key: string) =>
  concatBytes([
    encodeCommand(["JSON.SET", key, "$", '{"a":1}']),
    encodeCommand(["PEXPIREAT", key, 9999999999999]),
    encodeCommand(["JSON.DEL", key, "$.a"]),
  ]);

/** Plays a Redis without keys, which continues any history after its first snapshot. */
class Master {
  fullSyncs = 0;
  id = "a".repeat(40);
  stream: Stream | undefined = undefined;

  constructor(world: World, public version: Version) {
    world.network.of(world.network.add("redis"), new Actor()).listen(
      { kind: "tcp", host: "0.0.0.0", port: 6379, backlog: 0 },
      {
        onStream: (stream) => void this.#serve(stream).catch(() => {}),
        keepAlive: () => false,
        onFailure: () => {},
        onRefused: () => {},
      },
    );
  }

  async #serve(stream: Stream): Promise<void> {
    const buffer = new Uint8Array(4096);
    let asked = "";
    for (let answered = 0, count; (count = await stream.read(buffer)) > 0;) {
      asked += fromBytes(buffer.subarray(0, count));
      const commands = asked.split(/\*\d+\r\n/).slice(1);
      for (; answered < commands.length && asked.endsWith("\n"); answered++) {
        const command = commands[answered];
        if (command.includes("ACK")) continue;
        await writeAll(stream, toBytes(this.#answer(command)));
        if (command.includes("PSYNC")) this.stream = stream;
      }
    }
  }

  #answer(command: string): string {
    if (!command.includes("PSYNC")) return "+OK\r\n";
    if (this.fullSyncs > 0 && !command.includes("?")) {
      return `+CONTINUE ${this.id}\r\n`;
    }
    const rdb = rdbOf(this.version);
    this.fullSyncs++;
    return `+FULLRESYNC ${this.id} 0\r\n$${rdb.length}\r\n${rdb}`;
  }

  async empty(world: World, key: string): Promise<void> {
    await world.run(5000);
    const written = writeAll(this.stream!, emptying(key));
    await world.run(5000);
    await written;
  }
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  for (const version of ["8.0.0", "7.4.0"] as const) {
    Deno.test(`a chain of replicas and their logs do as Redis ${version}: ${engine}`, () =>
      simulate(async (world) => {
        const master = new Master(world, version);
        const replicaOf = (name: string, host: string) =>
          world.start(name, `${settings}replicaof ${host} 6379`);
        const first = await replicaOf("first", "redis");
        const second = await replicaOf("second", first.host);
        await inSync(world, first, second);
        await master.empty(world, "k");
        assert.equal(master.fullSyncs, 1);
        assert.equal(await first.info("sync_full", "stats"), "1");
        for (const server of [second, first]) {
          const isKept = version === "7.4.0";
          for (let start = 0; start < 2; start++) {
            assert.deepEqual(
              [
                await run(server, "JSON.GET k"),
                await run(server, "PEXPIRETIME k"),
              ],
              isKept ? ["{}", 9999999999999] : [null, -2],
            );
            server.kill();
            await server.start();
          }
        }
      }));
  }
}

Deno.test("a replica resynchronizes if it does not know a new master's kind", () =>
  simulate(async (world) => {
    const master = new Master(world, "7.2.0");
    const replica = await world.start("replica", "replicaof redis 6379");
    await master.empty(world, "old");
    assert.equal(await run(replica, "JSON.GET old"), "{}");
    Object.assign(master, { id: "b".repeat(40), version: "8.0.0" });
    master.stream!.close();
    for (const key of ["first", "second"]) {
      await master.empty(world, key);
      assert.equal(master.fullSyncs, 2);
      assert.equal(await run(replica, "DBSIZE"), 0);
    }
  }));

Deno.test("the server that replays an archive keeps the document if it cannot know", () =>
  simulate(async (world) => {
    const master = new Master(world, "8.0.0");
    const settings = "replicaof redis 6379\njson-keep-emptied yes";
    const replica = await world.start("replica", settings);
    await master.empty(world, "known");
    master.id = "b".repeat(40);
    master.stream!.close();
    await master.empty(world, "unknown");
    assert.deepEqual(await run(replica, "KEYS *"), ["unknown"]);
  }));
