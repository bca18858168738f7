/** `requirepass` holds, or the server refuses to start. */

import assert from "node:assert/strict";
import { hashPassword } from "../../src/acl/mod.ts";
import { simulate, SimulatedServer } from "../_support/simulation/mod.ts";
import {
  addSetting,
  ask,
  putText,
  restart,
} from "../unit/cluster/catalog/_catalog.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const APP = "user app on >app ~* +@all\n";
const WITH_FILE = "aclfile /users.acl\nrequirepass secret\n";
const CONTRADICTION = /requirepass contradicts .*Remove one of the two/;

function serverTest(name, settings, test, users = APP) {
  Deno.test(name, () =>
    simulate(async (world) => {
      const server = new SimulatedServer(world, "server", settings);
      world.servers.push(server);
      putText(server, "/users.acl", users);
      await test(server);
    }));
}

const configurationOf = (server) =>
  new TextDecoder().decode(server.files.readFile("/redis.conf"));

function edit(server, from, to) {
  assert(configurationOf(server).includes(from));
  putText(server, "/redis.conf", configurationOf(server).replace(from, to));
}

async function assertOnly(server, password, ...others) {
  assert.match(await ask(server, ["SET k v"]), /^-NOAUTH/);
  assert.equal(await ask(server, [`AUTH ${password}`]), "OK");
  for (const other of others) {
    assert.match(await ask(server, [`AUTH ${other}`]), /^-WRONGPASS/);
  }
}

async function runAndKill(server, lines) {
  await server.start();
  assert.equal(await ask(server, lines), "OK");
  server.kill();
}

serverTest(
  "an ACL file without the default user leaves its password",
  WITH_FILE,
  async (server) => {
    await server.start();
    await assertOnly(server, "secret");
    const lines = ["AUTH app app", "ACL SETUSER default nopass", "ACL LOAD"];
    assert.equal(await ask(server, lines), "OK");
    await assertOnly(server, "secret");
  },
);

for (const rules of ["nopass", ">other"]) {
  const line = `user default on ${rules} ~* +@all\n`;
  serverTest(
    `a default user with ${rules} in the configuration refuses the start`,
    `requirepass secret\n${line}`,
    (server) => assert.rejects(server.start(), CONTRADICTION),
  );
  serverTest(
    `a default user with ${rules} in the ACL file refuses the start`,
    WITH_FILE,
    (server) => assert.rejects(server.start(), CONTRADICTION),
    line,
  );
  serverTest(
    `ACL LOAD refuses one with ${rules}`,
    WITH_FILE,
    async (server) => {
      await server.start();
      putText(server, "/users.acl", line);
      assert.match(
        await ask(server, ["AUTH secret", "ACL LOAD"]),
        CONTRADICTION,
      );
      await assertOnly(server, "secret", "other");
    },
  );
}

serverTest(
  "an edited password replaces the one of CONFIG REWRITE",
  "requirepass leaked\n",
  async (server) => {
    await runAndKill(server, ["AUTH leaked", "CONFIG REWRITE"]);
    edit(server, "leaked", "fresh");
    await server.start();
    await assertOnly(server, "fresh", "leaked");
  },
);

serverTest(
  "a file that 0.6.0 has rewritten starts, but not with an edited password",
  `requirepass "leaked"\nuser default on sanitize-payload #${
    hashPassword("leaked")
  } ~* &* +@all\n`,
  async (server) => {
    await runAndKill(server, ["AUTH leaked"]);
    edit(server, "leaked", "fresh");
    await assert.rejects(server.start(), CONTRADICTION);
  },
);

const CHANGE = ["AUTH secret", "ACL SETUSER default resetpass >new"];

for (
  const [settings, saving, password, other] of [
    ["requirepass secret\n", ["CONFIG REWRITE"], "new", "secret"],
    [WITH_FILE, ["ACL SAVE", "CONFIG REWRITE"], "new", "secret"],
    [WITH_FILE, ["CONFIG REWRITE"], "secret", "new"],
  ]
) {
  serverTest(
    `a changed default user and ${saving} leave the password ${password}`,
    settings,
    async (server) => {
      await runAndKill(server, [...CHANGE, ...saving]);
      await server.start();
      await assertOnly(server, password, other);
    },
  );
}

Deno.test("a node that knows only the hash of the cluster's password keeps it", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 2, "cluster-forward yes\n");
    for (const node of nodes) {
      node.kill();
      putText(node, "/users.acl", APP);
      addSetting(node, WITH_FILE);
    }
    for (const node of nodes) await node.start();
    await world.run(5000);
    const change = ["AUTH secret", "CONFIG SET requirepass new"];
    assert.equal(await ask(nodes[0], change), "OK");
    for (const command of ["ACL LOAD", "CONFIG REWRITE"]) {
      assert.equal(await ask(nodes[1], ["AUTH new", command]), "OK");
    }
    // A node that is down keeps `restart` from asking without a password.
    nodes[0].kill();
    await restart(world, [nodes[1]]);
    await nodes[0].start();
    await world.run(5000);
    for (const node of nodes) await assertOnly(node, "new", "secret");
  }));
