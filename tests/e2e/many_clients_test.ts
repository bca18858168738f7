/** Ten thousand connections, and a message to all of them. */

import assert from "node:assert/strict";
import { startServer } from "../_support/mod.ts";

const CLIENTS = 10_000;
const AT_ONCE = 200;
const { stdout } = new Deno.Command("sh", { args: ["-c", "ulimit -H -n"] })
  .outputSync();
const isRefused = Number(new TextDecoder().decode(stdout)) < CLIENTS + 1000;

async function read(conn, expected) {
  const bytes = new Uint8Array(expected.length);
  for (let done = 0; done < bytes.length;) {
    const count = await conn.read(bytes.subarray(done));
    assert.notEqual(count, null, "the server has closed a connection");
    done += count;
  }
  assert.equal(new TextDecoder().decode(bytes), expected);
}

for (const reactor of ["yes", "no"]) {
  Deno.test({
    name:
      `10,000 idle subscribers get the last messages before a shutdown (reactor ${reactor})` +
      (isRefused ? " (ignored: the limit on open files is too low)" : ""),
    ignore: isRefused,
    async fn() {
      await using server = await startServer({
        options: ["--maxclients", `${CLIENTS + 10}`, "--reactor", reactor],
      });
      using admin = await server.connect();
      using stack = new DisposableStack();
      const subscribe = async () => {
        const conn = stack.use(await Deno.connect({ port: server.port }));
        await conn.write(new TextEncoder().encode("SUBSCRIBE c\r\n"));
        await read(conn, "*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n");
        return conn;
      };
      const conns = [];
      while (conns.length < CLIENTS) {
        conns.push(
          ...await Promise.all(Array.from({ length: AT_ONCE }, subscribe)),
        );
      }
      assert.match(
        await admin.call("INFO", "clients"),
        /connected_clients:10001\r/,
      );
      const texts = ["1", "2", "3"];
      for (const text of texts) {
        assert.equal(await admin.call("PUBLISH", "c", text), CLIENTS);
      }
      await assert.rejects(admin.call("SHUTDOWN", "NOSAVE"));
      const messages = texts
        .map((text) => `*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\n${text}\r\n`);
      for (const conn of conns) await read(conn, messages.join(""));
    },
  });
}
