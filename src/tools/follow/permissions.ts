/** Compares the ACL users of two servers, which replication does not copy. */

import { type ByteString, lowerCase, toText } from "../../base/byte_string.ts";
import type { Categories, ServerFacts } from "./facts.ts";
import { atCutover, difference, fixable, type Found } from "./finding.ts";
import type { MovingOptions } from "./options.ts";

/** The rules of a user by selector, the root first. */
type Selectors = readonly (readonly ByteString[])[];

/** A rule about keys, channels or databases. */
const SCOPE_RULE = /^(?:[~%&]|db=|resetdbs$)/;
const COMMAND_RULE = /^[+-]/;
const PASSWORD_RULE = /^(?:#|nopass$)/;

/** The users in the lines of `ACL LIST`, by name. */
function usersOf({ users }: ServerFacts): Map<ByteString, Selectors> {
  return new Map(users.map((line) => {
    const [, name, ...rules] = line.split(" ");
    const selectors = rules.join(" ").split(" (")
      .map((text, at) => (at === 0 ? text : text.slice(0, -1)).split(" "));
    return [name, selectors];
  }));
}

/** Whether the last rule about a command allows it, in any selector. */
function allows(
  selectors: Selectors,
  command: string,
  categories: readonly string[],
): boolean {
  const names = ["@all", command, command.split("|")[0], ...categories];
  return selectors.some((rules) =>
    rules.findLast((rule) =>
      COMMAND_RULE.test(rule) && names.includes(lowerCase(rule.slice(1)))
    )?.[0] === "+"
  );
}

/** The commands of both servers that only one of two users may run, as the rules that the copy needs. */
function missingRules(
  user: Selectors,
  copy: Selectors,
  from: Categories,
  to: Categories,
): string[] {
  return [...from.keys()].filter((name) => to.has(name)).sort().flatMap(
    (name) => {
      const before = allows(user, name, from.get(name)!);
      const after = allows(copy, name, to.get(name)!);
      return before === after ? [] : `${before ? "+" : "-"}${name}`;
    },
  );
}

/** The arguments of `ACL SETUSER` that allow the same commands on a server with other commands and categories. */
export function translatedRules(
  user: Selectors,
  from: Categories,
  to: Categories,
): ByteString[] {
  const known = new Set(
    [...to].flatMap(([name, of]) => [name, name.split("|")[0], ...of]),
  ).add("@all");
  const isKept = (rule: ByteString): boolean => {
    // Only Valkey and AiKv know this rule, which `reset` implies.
    if (!COMMAND_RULE.test(rule)) return rule !== "alldbs";
    const name = lowerCase(rule.slice(1));
    return to.size === 0 || known.has(name) || to.has(name.split("|")[0]);
  };
  const [root, ...others] = user.map((rules) => {
    const kept = rules.filter(isKept);
    return [...kept, ...missingRules([rules], [kept], from, to)];
  });
  return ["reset", ...root, ...others.map((rules) => `(${rules.join(" ")})`)];
}

function lacksPassword([root]: Selectors, [other]: Selectors): boolean {
  return root.some((rule) => PASSWORD_RULE.test(rule) && !other.includes(rule));
}

function scopeOf(user: Selectors): string {
  return user.map((rules) =>
    rules.filter((rule) => SCOPE_RULE.test(rule)).sort().join(" ")
  ).sort().join("\n");
}

function hasPassword(facts: ServerFacts): boolean {
  const [root = ["nopass"]] = usersOf(facts).get("default") ?? [];
  return (facts.settings.get("requirepass") ?? "") !== "" ||
    root.some((rule) => rule === "off" || rule.startsWith("#"));
}

/** In a rollback, what only the new server allows has probably been revoked since the migration. */
function isRollback(from: ServerFacts, to: ServerFacts): boolean {
  return from.info.isAikv && !to.info.isAikv;
}

/** Reports the users that differ, with the commands that copy them. */
export function checkUsers(
  from: ServerFacts,
  to: ServerFacts,
  options: MovingOptions,
): Found {
  const isKnown = to.settings.size + to.users.length > 0;
  // Replication itself would expose the data, so this does not wait for the cutover.
  const exposure: Found = hasPassword(from) && isKnown && !hasPassword(to)
    ? [{
      kind: "differs",
      text: "The new server has no password. Give it one with requirepass.",
      risk: "users",
    }]
    : [];
  if (from.users.length === 0 || to.users.length === 0) {
    const side = from.users.length === 0 ? "old" : "new";
    const text =
      `The ${side} server refuses ACL LIST, so no users are copied. Create them on the new one yourself.`;
    return [...exposure, ...atCutover("users", text)];
  }
  const [users, copies] = [usersOf(from), usersOf(to)];
  const login = options.to.user || "default";
  const others = [...copies.keys()]
    .filter((name) => !users.has(name) && name !== login);
  const text = `Only the new server has the ACL users ${
    toText(others.join(", "))
  }.`;
  return [
    ...exposure,
    ...[...users].flatMap(([name, user]) =>
      copies.has(name)
        ? checkCopy(name, user, copies.get(name)!, name === login, from, to)
        : checkMissing(name, user, from, to)
    ),
    ...others.length === 0
      ? []
      : isRollback(from, to)
      ? atCutover("users", `${text} Remove them with ACL DELUSER.`)
      : difference(text),
  ];
}

function copying(
  text: string,
  name: ByteString,
  user: Selectors,
  from: ServerFacts,
  to: ServerFacts,
): Found {
  const rules = translatedRules(user, from.categories, to.categories);
  return fixable("users", text, ["ACL", "SETUSER", name, ...rules], to);
}

function checkMissing(
  name: ByteString,
  user: Selectors,
  from: ServerFacts,
  to: ServerFacts,
): Found {
  const text = `The ACL user ${toText(name)}`;
  const isOpen = user[0].includes("on") && user[0].includes("nopass");
  const obstacle = isOpen && hasPassword(to)
    ? "has no password, and would open the new server to everybody"
    : from.categories.size === 0 || to.categories.size === 0
    ? "might gain permissions, because a server refuses COMMAND"
    : undefined;
  return obstacle === undefined
    ? copying(text, name, user, from, to)
    : atCutover("users", `${text} ${obstacle}. Create it there yourself.`);
}

/**
 * A user that the new server has is never overwritten, except to make equal rules mean the same.
 *
 * @param isLogin the operator has authenticated as the copy, and so knows its password
 */
function checkCopy(
  name: ByteString,
  user: Selectors,
  copy: Selectors,
  isLogin: boolean,
  from: ServerFacts,
  to: ServerFacts,
): Found {
  const subject = `The ACL user ${toText(name)}`;
  const hasOtherPasswords = lacksPassword(user, copy) ||
    isRollback(from, to) && lacksPassword(copy, user);
  const mayDiffer = isLogin && !copy[0].includes("nopass");
  const differences = [
    user[0].includes("on") !== copy[0].includes("on") && "state (on or off)",
    hasOtherPasswords && !mayDiffer && "passwords",
    scopeOf(user) !== scopeOf(copy) && "keys, channels or databases",
  ].filter((one) => one !== false);
  const { categories } = from;
  const rules = missingRules(user, copy, categories, to.categories).join(" ");
  if (rules !== "") {
    const isAlike = differences.length === 0 && !isLogin &&
      missingRules(user, copy, categories, categories).length === 0;
    const text = `${subject}, with the added rules ${rules}`;
    if (isAlike) return copying(text, name, copy, from, to);
    differences.push(`commands (it lacks the rules ${rules})`);
  }
  if (differences.length === 0) {
    const text = `${subject} keeps its own password on the new server.`;
    return hasOtherPasswords ? difference(`${text} Clients need it.`) : [];
  }
  const remedy = isLogin || name === "default"
    ? "Change it there with ACL SETUSER."
    : "To have it copied, remove it there with ACL DELUSER.";
  return atCutover(
    "users",
    `${subject} differs on the new server in its ${
      differences.join("; ")
    }. ${remedy}`,
  );
}
