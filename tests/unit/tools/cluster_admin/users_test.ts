import { strict as assert } from "node:assert";
import { compareUsers } from "../../../../src/tools/cluster_admin/users.ts";
import { ServerError } from "../../../../src/tools/common/server.ts";

/** The warning about nodes with these lines of `ACL LIST`; a node without any refuses it. */
async function warningOf(lists, forwards = "yes") {
  const at = (lines) => ({
    call(command) {
      if (command === "CONFIG") return ["cluster-forward", forwards];
      if (lines === undefined) throw new ServerError("NOPERM");
      return lines;
    },
  });
  const reports = lists.map((address) => ({ address }));
  return (await compareUsers({ at }, reports))[0]?.text;
}

const WIDE = ["user app +@all", "user default +@all", "user old +@all"];
const NARROW = ["user app +@read", "user default +@all"];

Deno.test("users that differ between forwarding nodes are named", async () => {
  assert.match(
    await warningOf([WIDE, NARROW, WIDE]),
    /users "app", "old", and/,
  );
});

Deno.test("equal users, refusals and nodes that do not forward cause no warning", async () => {
  assert.equal(await warningOf([WIDE, WIDE, undefined]), undefined);
  assert.equal(await warningOf([WIDE, NARROW], "no"), undefined);
});
