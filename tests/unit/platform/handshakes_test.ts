import { strict as assert } from "node:assert";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { Handshakes } from "../../../src/platform/_handshakes.ts";

Deno.test("a handshake has a deadline that bytes now and then do not extend", async () => {
  const handshakes = new Handshakes(100);
  const reasons: string[] = [];
  const server = createServer((socket) => {
    handshakes.begin(socket.resume(), (reason) => reasons.push(reason));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const peer = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const dripping = setInterval(() => peer.write("x"), 10);
  await new Promise((end) =>
    peer.on("error", () => {}).resume().on("close", end)
  );
  clearInterval(dripping);
  server.close();
  assert.deepEqual(reasons, ["TLS handshake timeout"]);
});
