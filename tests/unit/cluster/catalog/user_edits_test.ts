/** The edit of a user in a file, applied to the user's entry. */

import { strict as assert } from "node:assert";
import {
  describeUser,
  findDenial,
  userOfRules,
} from "../../../../src/acl/mod.ts";
import {
  applyUserEdit,
  passwordMarksOf,
} from "../../../../src/cluster/catalog/user_edits.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { newContext } from "../../acl/_context.ts";

const context = newContext();
const userOf = (rules) => userOfRules("app", rules, context);
const described = (rules) => rules && describeUser(userOf(rules));

function edited(...all) {
  const [current, before, after] = all.map(described);
  return applyUserEdit(
    current,
    { before, after, source: "start" },
    passwordMarksOf(described(">old")),
    context,
  );
}

Deno.test("an edit takes away, and adds only new passwords", () => {
  for (
    const [current, before, after, value, isIgnored] of [
      ["on >a", "on", null, null, false],
      [null, null, "on >a", null, true],
      ["on +get", "on", "off", "off +get", false],
      ["off +get", "off +get", "on", "off", true],
      [">a >b", ">a", ">c", ">c", false],
      [">a >b", ">a", "resetpass", "resetpass", false],
      [">a >b", ">a", ">old", ">b", true],
      [">a", ">a", "nopass", ">a", true],
      ["nopass", "nopass", ">old", ">old", false],
      ["+@all -get", "+@all", "+@all -set", "+@all -set -get", false],
      [
        "~a:* +get +set",
        null,
        "%R~a:b* ~c +get +del",
        "%R~a:b* +get -del",
        true,
      ],
    ]
  ) {
    assert.deepEqual(edited(current, before, after), {
      value: described(value),
      isIgnored,
    }, `${current}: ${before} to ${after}`);
  }
});

Deno.test("edited permissions allow just what both the entry and the file do", () => {
  const random = new SeededRandom(testSeed());
  const pick = (text) => random.pick(text.split(","));
  const selector = () =>
    [
      pick("~*,~a*,%R~ab* ~b,%W~*,~ab,resetkeys"),
      pick("&*,&a*,&ab &b,resetchannels"),
      pick("alldbs,alldbs,db=0,db=1"),
      ...[0, 1, 2].map(() =>
        pick(
          "+@all,+@read,-@admin,+config,-config,+config|get,-config|set,-get,+get|ab,+get|b",
        )
      ),
    ].join(" ");
  const rules = () => `${selector()} (${selector()})`;
  for (let round = 0; round < 300; round++) {
    const both = [rules(), rules()];
    const users = [...both, edited(both[0], null, both[1]).value].map(userOf);
    for (let call = 0; call < 100; call++) {
      const [name, db, permissions] = ["a,ab,abc,b", "0,1", "0,1,2,3"].map(
        pick,
      );
      const request = {
        command: context.catalogue.find(pick("get,set,config|get,config|set")),
        length: 2,
        text: () => name,
        keys: () =>
          +permissions ? [{ index: 1, permissions: +permissions }] : [],
        channels: () => +permissions ? [] : [{ index: 1, isPattern: false }],
        databases: () => [{ db: +db, index: 0 }],
      };
      const [a, b, result] = users.map((user) => !findDenial(user, request));
      assert.equal(
        result,
        a && b,
        `${both}: ${request.command.fullName} ${name} ${db} ${permissions}`,
      );
    }
  }
});
