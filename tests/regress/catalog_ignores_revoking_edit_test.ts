/** An edit of a file that took access away was ignored if the file looked old, and nothing reported it. */

import { strict as assert } from "node:assert";
import {
  addSetting,
  ask,
  FILE,
  inCluster,
  problemsOf,
  putText,
  restart,
  useAclFiles,
} from "../unit/cluster/catalog/_catalog.ts";

const COPY = "nodes.conf.catalog";

function deploy(nodes, rules) {
  for (const node of nodes) putText(node, FILE, `user app on ~* ${rules}\n`);
}

/** Checks which of some passwords and commands the user has, on each node. */
async function assertAccess(nodes, expected) {
  for (const node of nodes) {
    const found = [];
    for (const password of ["a", "b", "c"]) {
      if (await ask(node, [`AUTH app ${password}`]) === "OK") {
        found.push(password);
      }
    }
    for (const line of ["GET k", "DEL k", "FLUSHALL"]) {
      if (await ask(node, [`ACL DRYRUN app ${line}`]) === "OK") {
        found.push(line.split(" ")[0]);
      }
    }
    assert.equal(found.join(" "), expected, node.name);
  }
}

inCluster(
  "a file that is put back takes access away, and grants none",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    for (const rules of [">a +@read", ">a +@all"]) {
      deploy(servers, rules);
      await ask(servers[0], ["ACL LOAD"]);
    }
    await restart(world, servers, () => deploy(servers, ">a +@read"));
    await assertAccess(servers, "a GET");
    assert.equal(await problemsOf(servers), "");

    deploy(servers, ">b +@all -get");
    for (let round = 0; round < 2; round++) {
      await restart(world, servers);
      await assertAccess(servers, "b");
      assert.match(await problemsOf(servers), /^Ignoring "app" [^#]*ACL LOAD/);
    }
    await ask(servers[2], ["ACL LOAD"]);
    await assertAccess(servers, "b DEL FLUSHALL");
    assert.equal(await problemsOf(servers), "");
  },
);

inCluster(
  "an edit holds over missed entries, and over restarts without the store",
  async ({ world, servers }) => {
    const [first, , late] = servers;
    await useAclFiles(world, servers, "user app on ~* >a +@all\n");
    late.kill();
    await ask(first, ["ACL SETUSER app >b -del"]);
    deploy([late], ">a +@all -flushall");
    world.network.separate(late.machine, world.store.machine);
    for (let round = 0; round < 2; round++) {
      if (late.isAlive) late.cutPower();
      await late.start();
      await world.run(8000);
      await assertAccess([late], "a b GET");
    }
    world.network.heal();
    await world.run(20_000);
    await assertAccess(servers, "a b GET");
    assert.equal(await problemsOf(servers), "");
    await ask(first, ["ACL SETUSER app +flushall"]);
    await restart(world, servers);
    await assertAccess(servers, "a b GET FLUSHALL");
  },
);

inCluster(
  "an edit holds over an entry that returns to a wiped store",
  async ({ world, servers }) => {
    const [late, ...others] = servers;
    await useAclFiles(world, servers, "user app on ~* >a +@all\n");
    await ask(late, ["ACL SETUSER app >b"]);
    late.kill();
    await ask(others[0], ["ACL SETUSER app <b"]);
    for (const node of others) node.kill();
    deploy([late], ">a +@read");
    await restart(world, [late], () => world.store.lose());
    await restart(world, others);
    await assertAccess(servers, "a GET");
  },
);

inCluster(
  "different edits on two nodes both hold",
  async ({ world, servers }) => {
    await useAclFiles(world, servers, "user app on ~* >a +@all\n");
    await ask(servers[0], ["ACL SETUSER app >b"]);
    deploy([servers[1]], ">a +@all -get");
    deploy([servers[2]], ">a +@all -del");
    for (const node of servers) node.kill();
    await Promise.all(servers.map((node) => node.start()));
    await world.run(3000);
    await assertAccess(servers, "a b FLUSHALL");
  },
);

inCluster(
  "a rolled-back copy does not make an old password new",
  async ({ world, servers }) => {
    const [node] = servers;
    await useAclFiles(world, servers, "user app on ~* >a +@all\n");
    await ask(node, ["ACL SETUSER app -del"]);
    const old = node.files.readFile(COPY).slice();
    await ask(node, [
      "ACL SETUSER app resetpass >b",
      "ACL SETUSER app resetpass >c -flushall",
    ]);
    deploy([node], ">b +@all");
    await restart(world, [node], () => node.files.put(COPY, old));
    await assertAccess(servers, "c GET");
    assert.match(await problemsOf([node]), /"app"/);
    await node.call("ACL", "SAVE");
    assert.equal(await problemsOf(servers), "");
  },
);

inCluster(
  "a file that another node has saved does not undo a later command",
  async ({ world, servers }) => {
    await useAclFiles(world, servers);
    await ask(servers[0], [
      "ACL SETUSER app on ~* >a +get",
      "ACL SAVE",
      "ACL SETUSER app +del",
    ]);
    servers[1].files.put(FILE, servers[0].files.readFile(FILE));
    await restart(world, servers);
    await assertAccess(servers, "a GET DEL");
    assert.match(await problemsOf([servers[1]]), /"app"/);
  },
);

for (const [line, expected] of [["", ""], ["# aikv: generated", "a GET"]]) {
  inCluster(
    `losing what CONFIG REWRITE wrote is ${
      line ? "no edit of a generated file" : "an edit"
    }`,
    async ({ world, servers }) => {
      const [node] = servers;
      addSetting(node, line);
      const original = node.files.readFile("/redis.conf").slice();
      await ask(node, [
        "ACL SETUSER app on ~* >a +get",
        "CONFIG SET timeout 77",
        "CONFIG REWRITE",
      ]);
      await restart(world, [node]);
      await restart(
        world,
        [node],
        () => node.files.put("/redis.conf", original),
      );
      await assertAccess(servers, expected);
      assert.deepEqual(await ask(servers[1], ["CONFIG GET timeout"]), [
        "timeout",
        line ? "77" : "0",
      ]);
      assert.equal(await problemsOf(servers), "");
    },
  );
}

for (const loss of ["corrupt", "missing"]) {
  inCluster(
    `an edit that a ${loss} copy hides is reported until the file is loaded`,
    async ({ world, servers }) => {
      const [node] = servers;
      await useAclFiles(world, servers, "user app on ~* >one +@all\n");
      await node.call("ACL", "SETUSER", "app", "-keys");
      await restart(world, [node], () => {
        deploy([node], ">two +@read");
        if (loss === "missing") node.files.remove(COPY);
        else putText(node, COPY, "corrupt");
      });
      assert.match(
        await problemsOf([node]),
        /^Ignoring "app" in this node's users,/,
      );
      await restart(world, [node]);
      assert.match(await problemsOf([node]), /^Ignoring "app"/);
      await node.call("ACL", "LOAD");
      assert.equal(await problemsOf(servers), "");
      await assert.rejects(servers[1].call("AUTH", "app", "one"), /WRONGPASS/);
    },
  );
}

for (const isAway of [false, true]) {
  inCluster(
    `an edit from before the first entry holds${
      isAway ? ", though its node missed that entry" : ""
    }`,
    async ({ world, servers }) => {
      const [first, edited] = servers;
      const old = "user old on ~* >a +@all\n";
      await useAclFiles(world, servers, `user app on ~* >a +@all\n${old}`);
      await restart(world, [edited], () => deploy([edited], ">b +@read"));
      await restart(world, [edited]);
      await assertAccess([edited], "b GET");
      if (isAway) edited.kill();
      await ask(first, [
        "ACL SETUSER app -del",
        "ACL SETUSER app -keys",
        "ACL SETUSER old -del",
      ]);
      if (isAway) await edited.start();
      for (let round = 0; round < 2; round++) {
        await world.run(3000);
        await assertAccess(servers, "b GET");
        assert.match(await ask(first, ["AUTH old a"]), /WRONGPASS/);
        assert.equal(await problemsOf(servers), "");
        await restart(world, servers);
      }
      await ask(first, ["ACL SETUSER app +del"]);
      await restart(world, [edited]);
      await assertAccess(servers, "b GET DEL");
    },
  );
}

for (
  const [name, count, commands, expected] of [
    ["its node had the edit", 3, ["ACL SETUSER app +del"], "b GET DEL"],
    ["it resets the user", 1, ["ACL SETUSER app reset on ~* >c +del"], "c DEL"],
    ["it replaces the password", 1, ["ACL SETUSER app resetpass >c"], "c GET"],
  ]
) {
  inCluster(
    `a first command keeps its effect over an earlier edit if ${name}`,
    async ({ world, servers }) => {
      await useAclFiles(world, servers, "user app on ~* >a +@all\n");
      const edited = servers.slice(-count);
      await restart(world, edited, () => deploy(edited, ">b +@read"));
      await ask(servers[0], commands);
      await world.run(3000);
      await assertAccess(servers, expected);
      assert.equal(await problemsOf(servers), "");
    },
  );
}
