/** Rules that other servers and earlier releases have saved. */

import assert from "node:assert/strict";
import { FIRST_COMMANDS } from "../../../src/acl/first_commands.ts";
import { loadWarnings, parseAclFile, Users } from "../../../src/acl/mod.ts";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import { startServer } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { described, wholeContext } from "./_context.ts";

/** What `c51d6d7` saves for `+@hash -@write`. */
const HASH_READER =
  "-@all +@hash -hdel -hexpire -hexpireat -hincrby -hincrbyfloat -hmset -hpersist -hpexpire -hpexpireat -hset -hsetnx";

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

/** The commands that the warning about new permissions names. */
function widenedBy(rules: string): string[] {
  const warnings = loadWarnings(userOf(rules)).join("\n");
  return /older ones: (.*?)\. If/.exec(warnings)?.[1].split(", ") ?? [];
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

Deno.test("saved rules that have come to allow more are reported with the commands", () => {
  const hashWrites = ["hgetdel", "hgetex", "himport|set", "hsetex"];
  assert.deepEqual(widenedBy(HASH_READER), hashWrites);
  assert.deepEqual(widenedBy(`+ping (~a ${HASH_READER})`), hashWrites);
  assert.deepEqual(widenedBy("-@all +@hash -hdel"), hashWrites);
  // Saved for `+@keyspace -@dangerous`.
  const keyspace = widenedBy(
    "-@all +@keyspace -flushall -flushdb -keys -restore -restore-asking -swapdb",
  );
  for (const name of ["migrate", "cluster|flushslot"]) {
    assert(keyspace.includes(name), `${name} in ${keyspace}`);
  }
});

Deno.test("in every category, the new writes are reported if the old ones are denied", () => {
  const { catalogue } = wholeContext();
  const write = catalogue.categoryBit("write");
  const reported = new Set<string>();
  for (const category of catalogue.categories) {
    const bits = catalogue.categoryBit(category) | write;
    const { true: old = [], false: added = [] } = Object.groupBy(
      catalogue.commands.filter(({ aclBits }) => (aclBits & bits) === bits)
        .map(({ fullName }) => fullName),
      (name) => `${FIRST_COMMANDS.has(name)}` as const,
    );
    if (old.length === 0) continue;
    const denials = old.map((name) => `-${name}`).join(" ");
    const widened = widenedBy(`-@all +@${category} ${denials}`);
    const missed = added.filter((name) => !widened.includes(name));
    assert.deepEqual(missed, [], category);
    for (const name of added) reported.add(name);
  }
  for (
    const name of ["msetex", "saddex", "lmovem", "zmove", "xdelex", "vadd"]
  ) {
    assert(reported.has(name), name);
  }
});

Deno.test("rules that mean what they say get no warning", () => {
  for (
    const rules of [
      ...["+@all", "+@all -@dangerous -ft.tagvals", "+@read", "+@hash -@write"],
      ...["+@read -keys", "+get +hsetex", "+@array -json.set"],
      `${HASH_READER} -hgetdel -hgetex -himport +hsetex`,
      `${HASH_READER} -@write`,
    ]
  ) assert.deepEqual(loadWarnings(userOf(rules)), [], rules);
  assert.deepEqual(widenedBy(`${HASH_READER} -himport -hsetex`), [
    "hgetdel",
    "hgetex",
  ]);
});

Deno.test("a user whose commands have changed category is named with the rules to add", () => {
  const advice = (rules) =>
    loadWarnings(userOf(rules)).map((text) =>
      /^The ACL user 'u' .*add the rules: (.*?)\. /.exec(text)[1]
    ).join();
  for (
    const [rules, added] of [
      [
        "+@all -@admin -@dangerous",
        "+ft._dump +ft._list +ft.config|get +ft.tagvals",
      ],
      ["+@read -@admin", "+ft._dump +ft._list"],
      ["+ft.tagvals -@dangerous", "+ft.tagvals"],
      ["+@fast -@write", "-ts.get -ts.info"],
      ["+@all -@search -@admin -@dangerous", ""],
      ["+@all -@dangerous (+@search)", ""],
    ]
  ) {
    assert.equal(advice(rules), added, rules);
    const opposite = added.replace(/[+-]/g, (sign) => sign === "+" ? "-" : "+");
    for (const more of [added, opposite]) {
      assert.equal(advice(`${rules} ${more}`), "");
    }
  }
});

Deno.test("the warning is logged for user lines, at start and by ACL LOAD", async () => {
  const warning = (name: string) =>
    new RegExp(
      `ACL user '${name}' may run .*: hgetdel, hgetex, himport\\|set, hsetex\\.`,
    );
  const path = `${await temporaryDirectory()}/users.acl`;
  await Deno.writeTextFile(path, `user first on ${HASH_READER}\n`);
  await using withLine = await startServer({
    config:
      `user line on ${HASH_READER}\nuser app on +@all -@admin -@dangerous\n`,
  });
  await using withFile = await startServer({ options: ["--aclfile", path] });
  await Deno.writeTextFile(path, `user second on ${HASH_READER}\n`);
  using client = await withFile.connect();
  await client.call("ACL", "LOAD");
  await Promise.all([withLine.stop(), withFile.stop()]);
  assert.match(withLine.logs, warning("line"));
  assert.match(withLine.logs, /'app' may not run .* \+ft._list .*\+ft.tagvals/);
  assert.match(withFile.logs, warning("first"));
  assert.match(withFile.logs, warning("second"));
});
