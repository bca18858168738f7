/** Documents come from a Redis with RedisJSON, and can go back to one. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { until } from "../_support/contents.ts";
import { type RespClient, sleep, startServer } from "../_support/mod.ts";
import {
  file,
  little,
  moduleData,
  string,
  stringPart,
} from "../unit/persistence/rdb/_format.ts";
import { ENGINES, goCold, infoField } from "./_engines.ts";

const T = 9_999_999_999_999;
const textValue = (text: string) =>
  moduleData("ReJSON-RL", 3, stringPart(text));
const RDB = file(
  "REDIS0014",
  [247, ...moduleData("scdtype00", 2, [2, 2])],
  [252, ...little(T, 8), 7, ...string("a"), ...textValue('{"n":1}')],
  [7, ...string("b"), ...moduleData("ReJSON-RL", 4, stringPart([0x81, 0xf5]))],
);

async function assertDocuments(client: RespClient): Promise<void> {
  assert.equal(await client.call("JSON.GET", "a"), '{"n":1}');
  assert.equal(Number(await client.call("PEXPIRETIME", "a")), T);
  assert.equal(await client.call("JSON.GET", "b"), "[true]");
}

function resp(...words: string[]): string {
  const bulks = words.map((word) => `$${word.length}\r\n${word}\r\n`);
  return `*${words.length}\r\n${bulks.join("")}`;
}

/** A master on loopback that sends its one replica a snapshot, and then a stream. */
function startMaster(stream: string) {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const serve = async () => {
    const connection = await listener.accept();
    const writer = connection.writable.getWriter();
    for await (const bytes of connection.readable) {
      const text = Buffer.from(bytes).toString();
      if (text.includes("PSYNC")) {
        const head = `+FULLRESYNC ${"a".repeat(40)} 0\r\n$${RDB.length}\r\n`;
        await writer.write(
          Buffer.concat([Buffer.from(head), RDB, Buffer.from(stream)]),
        );
      } else if (!text.includes("ACK")) {
        // A replica that is loading sends bare newlines.
        const count = text.match(/^\*/gm)?.length ?? 0;
        await writer.write(Buffer.from("+OK\r\n".repeat(count)));
      }
    }
  };
  const served = serve().catch((error) => {
    if (!(error instanceof Deno.errors.ConnectionReset)) throw error;
  });
  return {
    port: listener.addr.port,
    async [Symbol.asyncDispose]() {
      await served;
      listener.close();
    },
  };
}

for (const engine of ["memory", "lsm"]) {
  const isLsm = engine === "lsm";

  Deno.test(`a replica takes RedisJSON's values and commands (${engine})`, async () => {
    await using master = startMaster([
      resp("JSON.SET", "c", "$", '{"v":[0.1,2,"x",0.1]}', "FPHA", "FP16"),
      resp("JSON.ARRAPPEND", "c", "$.v", "[7]] trailing"),
      resp("SET", "end", "1"),
    ].join(""));
    await using server = await startServer({ options: ENGINES[engine] });
    using client = await server.connect();
    await client.call("REPLICAOF", "127.0.0.1", master.port);
    for (let tries = 0; tries < 1500; tries++) {
      const isUp = await infoField(client, "master_link_status") === "up";
      if (isUp && await client.call("GET", "end") === "1") break;
      await sleep(20);
    }
    await assertDocuments(client);
    assert.equal(
      await client.call("JSON.GET", "c"),
      '{"v":[0.0999755859375,2.0,"x",0.1,[7]]}',
    );
  });

  Deno.test(`RedisJSON's values are loaded from a file, and saved as such on request (${engine})`, async () => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-redisjson-" });
    const path = `${directory}/dump.rdb`;
    try {
      await Deno.writeFile(path, RDB);
      await using server = await startServer({
        options: [...ENGINES[engine], "--dir", directory, "--save", ""],
      });
      using client = await server.connect();
      // An import ends with a checkpoint, during which the server answers LOADING.
      await until(
        "the file is loaded",
        () => client.call("PING").then(() => true, () => false),
      );
      const holdsModuleValue = (bytes: Uint8Array) =>
        Buffer.from(bytes).includes(Buffer.from(textValue("[true]")));
      for (const format of ["aikv", "redisjson"]) {
        await client.call("CONFIG", "SET", "json-export-format", format);
        await goCold({ client, isLsm });
        await client.call("SAVE");
        const isModule = format === "redisjson";
        assert.equal(holdsModuleValue(await Deno.readFile(path)), isModule);
        const { value } = await client.send("DUMP", "b");
        assert(value.kind === "bulk" && value.bytes !== null);
        assert.equal(holdsModuleValue(value.bytes), isModule);
        await client.call("RESTORE", "b", 0, value.bytes, "REPLACE");
        await assertDocuments(client);
      }
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}
