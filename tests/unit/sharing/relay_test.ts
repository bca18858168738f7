/** How the bytes of an ordinary client become calls. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import { memoryStreams } from "../../../src/base/memory_stream.ts";
import { frameOf } from "../../../src/base/resp/encoder.ts";
import { writeAll } from "../../../src/base/write_all.ts";
import { Relay } from "../../../src/sharing/relay.ts";
import { scaled, SeededRandom, testSeed } from "../../_support/mod.ts";

/** The commands that a member gets for a query that arrives in random pieces. */
async function commandsOf(query, random) {
  const [client, stream] = memoryStreams();
  const { promise, resolve } = Promise.withResolvers();
  const commands = [];
  new Relay({
    newConnection: () => 1,
    request(call) {
      if (call.verb === "disconnect") return resolve(commands.slice(1));
      commands.push(...call.commands.map(([bytes]) => fromBytes(bytes)));
      queueMicrotask(() =>
        call.onReply(new Uint8Array(), call.commands.length)
      );
    },
  }, stream);
  for (let at = 0; at < query.length;) {
    await writeAll(
      client,
      toBytes(query.slice(at, at += random.integer(1, 40))),
    );
    await new Promise((resolve) => setImmediate(resolve));
  }
  client.close();
  return await promise;
}

Deno.test("commands keep their bytes and their bounds, and damaged ones their order", async () => {
  const random = new SeededRandom(testSeed());
  const command = () =>
    random.chance(0.2)
      ? random.pick(["PING\r\n", "\r\n", 'SET "a b" c\n'])
      : fromBytes(
        frameOf(
          Array.from(
            { length: random.integer(1, 4) },
            () => random.bytes(random.integer(0, 30)),
          ),
        ),
      );
  for (let round = 0; round < scaled(200); round++) {
    const sent = Array.from({ length: random.integer(1, 8) }, command);
    assert.deepEqual(await commandsOf(sent.join(""), random), sent);
    const bytes = toBytes(sent.join(""));
    bytes[random.integer(0, bytes.length - 1)] = random.integer(0, 255);
    const query = fromBytes(bytes);
    assert.ok(query.startsWith((await commandsOf(query, random)).join("")));
  }
});
