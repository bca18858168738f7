/** `restore --users` left the catalog's old passwords in place, which a node that was added later took. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";

const run = (client, line) => client.call(...line.split(" "));

Deno.test("restored users reach a node that is added later, though the restore loses its permission", async () => {
  await using source = await startServer();
  using client = await source.connect();
  await run(client, "ACL SETUSER app on >restored");
  await run(client, "ACL SETUSER default -acl|setuser");
  const users = String(await run(client, "ACL LIST"));
  const archive = new TestArchive(await temporaryDirectory());
  await archive.expect(0, "snapshot", "--from", urlOf(source));

  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  const [first] = cluster.nodes;
  using admin = await first.connect();
  await run(admin, "ACL SETUSER app on >old");
  assert.match(
    await archive.expect(0, "restore", "--to", urlOf(first), "--users"),
    /2 ACL users on 2 nodes/,
  );
  using added = await (await cluster.add()).connect();
  await run(added, `CLUSTER MEET 127.0.0.1 ${first.port}`);
  await until(
    "the node has the users",
    async () => String(await run(added, "ACL LIST")) === users,
  );
});
