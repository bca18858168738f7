import assert from "node:assert/strict";
import { OK } from "../../../../src/cluster/topology/resp.ts";
import { Session } from "../../../../src/cluster/sentinel/session.ts";

function newSession() {
  return new Session({
    clientId: 1,
    hasPassword: () => true,
    accepts: (user, password) => user === "default" && password === "right",
    mayQuery: (user) => user !== undefined,
    node: () => assert.fail("it has looked at the cluster"),
  });
}

Deno.test("a client of the Sentinel port learns nothing before it has given the password", () => {
  const session = newSession();
  const refusal = session.execute(["PING"]);
  assert.notEqual(session.execute(["AUTH", "wrong"]), OK);
  assert.notEqual(session.execute(["AUTH", "other", "right"]), OK);
  for (const line of ["SENTINEL MASTERS", "INFO", "ROLE", "PSUBSCRIBE *"]) {
    assert.equal(session.execute(line.split(" ")), refusal, line);
  }
  assert.equal(session.execute(["AUTH", "right"]), OK);
  assert.notEqual(session.execute(["PING"]), refusal);
});

Deno.test("an HTTP request ends the session", () => {
  const session = newSession();
  session.execute(["GET", "key"]);
  assert.equal(session.isOver, false);
  session.execute(["Host:", "example"]);
  assert.equal(session.isOver, true);
});
