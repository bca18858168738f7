/** Rules that other servers have saved. */

import assert from "node:assert/strict";
import { loadWarnings, parseAclFile, Users } from "../../../src/acl/mod.ts";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import { startServer } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { described, wholeContext } from "./_context.ts";

function userOf(rules: string) {
  const file = parseAclFile(`user u on ${rules}`, "users.acl", wholeContext());
  assert("users" in file, JSON.stringify(file));
  return file.users.get("u")!;
}

function allowedBy(rules: string): string[] {
  const [{ allowed }] = userOf(rules).selectors;
  return COMMAND_TABLE.entries.filter(({ id }) => allowed[id] === 1)
    .map(({ fullName }) => fullName);
}

Deno.test("@json is the category of the JSON commands", () => {
  const json = COMMAND_TABLE.entries.map(({ fullName }) => fullName)
    .filter((name) => name.startsWith("json."));
  assert(json.length > 20);
  assert.deepEqual(allowedBy("+@JSON"), json);
  assert(!allowedBy("+@all -@json").some((name) => json.includes(name)));
});

Deno.test("rules for commands of other servers change nothing, and are kept", () => {
  const rules =
    "-ft.synadd +ft.debug|help -_ft.debug -timeseries.refreshcluster";
  assert.deepEqual(allowedBy(`+get ${rules}`), ["get"]);
  assert.deepEqual(allowedBy(`+@all ${rules}`), allowedBy("+@all"));
  const users = new Users(wholeContext());
  const all = `${rules} -trimslots +cluster|syncslots`;
  assert.equal(users.set("u", all.toUpperCase().split(" ")), undefined);
  assert.equal(
    described(users, "u"),
    `off sanitize-payload resetchannels -@all ${all}`,
  );
  assert.deepEqual(
    loadWarnings(userOf("+ft.synadd (-timeseries.refreshcluster +get)")),
    [
      "The ACL user 'u' has rules for commands that AiKv does not support: ft.synadd, timeseries.refreshcluster. The rules are kept but have no effect.",
    ],
  );
});

Deno.test("a later rule for an absent command replaces the earlier one", () => {
  const users = new Users(wholeContext());
  users.set("u", ["+ft.debug|get", "-ts.info", "+ts.info", "-ft.debug"]);
  assert.match(described(users, "u"), / -@all \+ts\.info -ft\.debug$/);
});

Deno.test("misspelt names, and those that would break a saved file, are errors", () => {
  const users = new Users(wholeContext());
  for (
    const rule of [
      ...["-flushal", "-json.sett", "+@serach", "-cluster|syncslot", "+ft."],
      ...["+ft.a b", "+ft.a\nuser", "+ft.a\n", "+ft.a)", "+ft.a|b|c"],
    ]
  ) assert.match(String(users.set("u", [rule])), /Unknown command/, rule);
});

Deno.test("the warning is logged for user lines, at start and by ACL LOAD", async () => {
  const warning = (name: string) =>
    new RegExp(`ACL user '${name}' has rules for .*: ft.synadd`);
  const path = `${await temporaryDirectory()}/users.acl`;
  await Deno.writeTextFile(path, `user first on +ft.synadd\n`);
  await using withLine = await startServer({
    config: `user line on +ft.synadd\n`,
  });
  await using withFile = await startServer({ options: ["--aclfile", path] });
  await Deno.writeTextFile(path, `user second on +ft.synadd\n`);
  using client = await withFile.connect();
  await client.call("ACL", "LOAD");
  await Promise.all([withLine.stop(), withFile.stop()]);
  assert.match(withLine.logs, warning("line"));
  assert.match(withFile.logs, warning("first"));
  assert.match(withFile.logs, warning("second"));
});
