/** Nothing told those who migrate that `+@write` allows more commands of the modules than in Redis. */

import { strict as assert } from "node:assert";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import { translatedRules } from "../../src/tools/follow/permissions.ts";
import { latestTest, startLatest } from "../_support/latest.ts";
import { startServer } from "../_support/mod.ts";
import { follow } from "../e2e/_moving.ts";

Deno.test("a copy gets the rules that keep a user's access to search commands", () => {
  const redis = new Map([
    ["ft.alter", ["@search"]],
    ["ft.create", ["@search"]],
    ["ft.info", ["@search"]],
    ["ft.search", ["@read", "@search"]],
  ]);
  const aikv = new Map(COMMAND_TABLE.entries.map(({ fullName, aclBits }) => [
    fullName,
    [...COMMAND_TABLE.categoryBits].flatMap(([name, bit]) =>
      aclBits & bit ? `@${name}` : []
    ),
  ]));
  for (
    const [rules, expected] of [
      [
        "-@all +@read +@write -@dangerous",
        "-@all +@read +@write -@dangerous -ft.alter -ft.create -ft.info",
      ],
      ["+@all -@write", "+@all -@write +ft.alter +ft.create"],
      [
        "-@all (~a -@all +@write -ft.alter)",
        "-@all (~a -@all +@write -ft.alter -ft.create)",
      ],
      ["-@all +@write +@search", undefined],
      ["+@all", undefined],
      ["alldbs +@all -graph.query -@graph", "+@all"],
    ]
  ) {
    const user = rules.split(" (").map((one) =>
      one.replace(")", "").split(" ")
    );
    const added = translatedRules(user, redis, aikv).join(" ");
    assert.equal(added, `reset ${expected ?? rules}`);
  }
});

latestTest(
  "redis",
  "aikv-follow compares the categories of both servers",
  async () => {
    await using old = await startLatest(
      "redis",
      "--user app on +@write".split(" "),
    );
    await using aikv = await startServer({ config: "user app on +@write" });
    const { code, text } = await follow(old, aikv, "--check");
    assert.equal(code, 0, text);
    assert.match(text, /user app, with the added rules .*-vadd/);
  },
);
