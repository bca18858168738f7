/** Replicas that speak the protocol by hand, and their master. */

import { strict as assert } from "node:assert";
import { AIKV_CAPABILITIES } from "../../../src/replication/protocol/mod.ts";
import { type TestClient, TestServer } from "../commands/server_harness.ts";

/** The trait of a replica that is an AiKv. */
export const AS_AIKV = AIKV_CAPABILITIES.map((name) => `capa ${name}`).join(
  " ",
);

/** A replica that speaks the protocol by hand, and has been sent a snapshot. */
export async function synchronize(
  server: TestServer,
  ...traits: string[]
): Promise<{ replica: TestClient; id: string; offset: number }> {
  const replica = server.connect();
  for (const trait of ["capa eof", "capa psync2", ...traits]) {
    assert.equal(await replica.send(`REPLCONF ${trait}`), "+OK\r\n");
  }
  let text = await replica.send("PSYNC ? -1");
  const whole = /^\+FULLRESYNC (\w{40}) (\d+)\r\n\$EOF:(\w{40})\r\n[^]*\3$/;
  for (let i = 0; i < 50 && !whole.test(text); i++) {
    text += await replica.receive();
  }
  const [, id, offset] = whole.exec(text) ?? assert.fail(text.slice(0, 200));
  return { replica, id, offset: Number(offset) };
}

/** One that has loaded it. */
export async function attach(
  server: TestServer,
  ...traits: string[]
): ReturnType<typeof synchronize> {
  const attached = await synchronize(server, ...traits);
  const { replica, offset } = attached;
  assert.equal(await replica.send(`REPLCONF ACK ${offset}`), "");
  return attached;
}

/** Commands of a stream, words joined by blanks. */
export function commands(resp: string): string[] {
  const result: string[] = [];
  for (let at = 0; at < resp.length;) {
    const end = resp.indexOf("\r\n", at);
    let rest = Number(resp.slice(at + 1, end));
    at = end + 2;
    const words: string[] = [];
    for (; rest > 0; rest--) {
      const lengthEnd = resp.indexOf("\r\n", at);
      const length = Number(resp.slice(at + 1, lengthEnd));
      words.push(resp.slice(lengthEnd + 2, lengthEnd + 2 + length));
      at = lengthEnd + 2 + length + 2;
    }
    result.push(words.join(" "));
  }
  return result;
}

export async function startMaster(
  settings: Readonly<Record<string, string>> = {},
): Promise<TestServer> {
  const server = await TestServer.start({
    "repl-diskless-sync-delay": "0",
    ...settings,
  });
  server.stopRecording();
  return server;
}
