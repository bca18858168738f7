import assert from "node:assert/strict";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import { RespError } from "../../../../src/base/resp/client.ts";
import { Server } from "../../../../src/tools/common/server.ts";
import {
  findRival,
  problemOf,
} from "../../../../src/tools/machine/shard_member.ts";

const [OWN, OTHER] = ["10.0.0.1", "10.0.0.2"]
  .map((host) => ({ host, port: 6379 }));

/** The rival of a machine whose only other node is reached through `connect`. */
function rivalAt(connect) {
  const login = { isTls: false, user: "node", password: "secret" };
  const at = (address) => new Server({ ...login, ...address }, connect, "");
  const facts = { own: OWN, machines: [OWN, OTHER], leaving: [] };
  return findRival({ connections: { at } }, facts);
}

function refusing(command, text) {
  const call = (name) =>
    Promise.resolve(name === command ? new RespError(text) : "OK");
  return () => Promise.resolve({ isClosed: false, close() {}, call });
}

Deno.test("a node that answers with an error is not taken for lost", async () => {
  const stranger = await rivalAt(refusing("AUTH", "WRONGPASS invalid"));
  assert.equal(problemOf(stranger), "10.0.0.2:6379 has another secret");
  for (const text of ["LOADING the dataset", "BUSY with a script"]) {
    assert.ok((await rivalAt(refusing("INFO", text))).problem.includes(text));
  }
  const absent = () => Promise.reject(new ConnectError("Connection refused"));
  assert.equal(await rivalAt(absent), undefined);
});
