import assert from "node:assert/strict";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import { RespError } from "../../../../src/base/resp/client.ts";
import { Server } from "../../../../src/tools/common/server.ts";
import {
  askMachines,
  problemOf,
} from "../../../../src/tools/machine/joining.ts";
import { isAlive } from "../../../../src/tools/machine/take_over.ts";

/** The answer of a machine that is reached through `connect`, if it counts as alive. */
async function rivalAt(connect) {
  const login = { isTls: false, user: "node", password: "secret" };
  const at = (address) => new Server({ ...login, ...address }, connect, "");
  const answers = await askMachines({ connections: { at } }, ["10.0.0.2:6379"]);
  return answers.find(isAlive);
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
  const closing = await rivalAt(() =>
    Promise.reject(
      new ConnectError("the client certificate may have been rejected"),
    )
  );
  assert.match(problemOf(closing), /has another secret, or is stopping$/);
  const absent = () => Promise.reject(new ConnectError("Connection refused"));
  assert.equal(await rivalAt(absent), undefined);
});
