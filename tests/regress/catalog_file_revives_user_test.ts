/** A node that restarted took its old ACL file for an edit, and gave it to all nodes. */

import { strict as assert } from "node:assert";
import {
  addSetting,
  ask,
  FILE,
  inCluster,
  putText,
  restart,
  useAclFiles,
} from "../unit/cluster/catalog/_catalog.ts";

const OLD = "user guest on >guest ~* +@all\nuser app on >old ~* +@all\n";

async function assertLogins(servers, expected) {
  for (const node of servers) {
    for (const login of ["guest guest", "app old", "app new", "app edited"]) {
      const reply = await ask(node, [`AUTH ${login}`]);
      assert.equal(
        reply === "OK",
        login === expected,
        `${node.name}: ${login}`,
      );
    }
  }
}

inCluster(
  "a deployed ACL file does not undo later changes",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    for (const node of servers) putText(node, FILE, OLD);
    await ask(servers[0], [
      "ACL LOAD",
      "ACL DELUSER guest",
      "ACL SETUSER app resetpass >new",
    ]);
    await servers[0].call("ACL", "SAVE");
    await restart(world, [servers[1]]);
    await assertLogins(servers, "app new");
    await restart(world, servers, () => putText(servers[0], FILE, OLD));
    // The file has lost the new password, and cannot bring back the old one.
    await assertLogins(servers, undefined);
    assert.match(servers[0].log.join("\n"), /Ignoring "app"/);
    putText(servers[1], FILE, OLD.replace(">old", ">edited"));
    await restart(world, [servers[1]]);
    await assertLogins(servers, "app edited");
  },
);

inCluster(
  "a user is deleted by an edit of a saved file, and not revived by that file",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    await ask(servers[0], ["ACL SETUSER app on >new"]);
    for (const node of servers) await node.call("ACL", "SAVE");
    const saved = servers[0].files.readFile(FILE).slice();
    await restart(world, [servers[0]], () => putText(servers[0], FILE, ""));
    await assertLogins(servers, undefined);
    await restart(world, servers, () => servers[0].files.put(FILE, saved));
    await assertLogins(servers, undefined);
  },
);

inCluster(
  "ACL LOAD names the users whose later changes it reverts",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    putText(servers[1], FILE, OLD);
    await ask(servers[1], ["ACL LOAD"]);
    await ask(servers[0], ["ACL DELUSER guest"]);
    putText(servers[1], FILE, OLD.replace(">old", ">edited"));
    await ask(servers[1], ["ACL LOAD"]);
    const reverted = servers[1].log.join().match(/(?<=reverts the user )\S+/g);
    assert.deepEqual(reverted, ['"guest"']);
  },
);

inCluster(
  "an edit takes effect when a node reads it, even after a later command",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    await ask(servers[0], ["ACL SETUSER app on"]);
    servers[2].kill();
    for (const node of servers) putText(node, FILE, "user app on >edited\n");
    await ask(servers[0], ["ACL SETUSER app >new"]);
    await restart(world, servers);
    await assertLogins(servers, "app edited");
  },
);

inCluster(
  "a node keeps its own value of a machine's option once it is in its file",
  async ({ world, servers }) => {
    await world.run(500);
    await ask(servers[0], ["CONFIG SET maxclients 100"], 8000);
    await ask(servers[1], ["CONFIG SET maxclients 101", "CONFIG REWRITE"]);
    addSetting(servers[2], "maxclients 102");
    for (let round = 0; round < 2; round++) {
      await restart(world, servers);
      for (const [at, node] of servers.entries()) {
        assert.equal(await node.info("maxclients"), `10${at}`);
      }
    }
  },
  "cluster-shared-port 8000",
);

inCluster(
  "a new requirepass in a file keeps the default user's restrictions",
  async ({ world, servers }) => {
    await ask(servers[0], ["ACL SETUSER default -keys"]);
    servers[1].kill();
    addSetting(servers[1], "requirepass edited");
    await servers[1].start();
    await world.run(2000);
    for (const node of servers) {
      assert.match(await ask(node, ["PING"]), /NOAUTH/);
      assert.match(await ask(node, ["AUTH edited", "KEYS *"]), /NOPERM/);
    }
  },
);

inCluster(
  "an edit of a user brings back no password or permission",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    const deploy = (rules) =>
      restart(
        world,
        servers,
        () => putText(servers[1], FILE, `user app on ${rules}\n`),
      );
    await deploy(">old ~* +@all");
    await ask(servers[1], ["ACL SETUSER app <old -get"]);
    for (
      const rules of [">old >edited ~* +@all", ">old >edited ~* +@all -set"]
    ) {
      await deploy(rules);
      await assertLogins(servers, "app edited");
      assert.match(
        await ask(servers[0], ["AUTH app edited", "GET a"]),
        /NOPERM/,
      );
    }
    assert.match(
      await ask(servers[0], ["AUTH app edited", "SET a 1"]),
      /NOPERM/,
    );
  },
);
