/** The user of `redis://backup@host` was taken for a password, and the documented one lacked `+archive`. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive } from "../e2e/_backup.ts";

const urlOf = (word, { port }) => `redis://${word}@127.0.0.1:${port}`;

for (const page of ["security", "backup-and-restore"]) {
  Deno.test(`the backup user of ${page}.md can back up a cluster`, async () => {
    const text = await Deno.readTextFile(
      `${repositoryRoot}docs/operating/${page}.md`,
    );
    await using cluster = await TestCluster.create(1);
    const [node] = cluster.nodes;
    using client = await node.connect();
    await client.call(
      "ACL",
      "SETUSER",
      .../^user (backup .*)/m.exec(text)[1].split(" "),
    );
    await new TestArchive(await temporaryDirectory(), {
      AIKV_FROM_PASSWORD: "backup-secret",
    })
      .expect(0, "snapshot", "--from", urlOf("backup", node));
  });
}

Deno.test("one word before the @ is the password if that works, and otherwise the user", async () => {
  await using from = await startServer();
  await using to = await startServer();
  for (const server of [from, to]) {
    using client = await server.connect();
    await client.call(..."ACL SETUSER admin on >own ~* &* +@all".split(" "));
    await client.call("CONFIG", "SET", "requirepass", "shared");
  }
  const env = { AIKV_FROM_PASSWORD: "own", AIKV_TO_PASSWORD: "own" };
  const archive = new TestArchive(await temporaryDirectory(), env);
  for (const word of ["admin", "shared"]) {
    const [source, target] = [
      ["--from", urlOf(word, from)],
      ["--to", urlOf(word, to)],
    ];
    await archive.expect(0, "snapshot", ...source);
    await archive.expect(0, "restore", ...target);
    const { code, stdout } = await new Deno.Command(
      `${repositoryRoot}bin/aikv-follow`,
      { args: [...source, ...target, "--check"], env },
    ).output();
    assert.equal(code, 0, new TextDecoder().decode(stdout));
  }
  assert.match(
    await archive.expect(1, "snapshot", "--from", urlOf("neither", from)),
    /^Authentication(?!.*neither)/,
  );
});
