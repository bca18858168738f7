/** Users as text: the rules that would make them, in the form that Redis 7.4 shows. */

import { quoteArgument } from "../config/mod.ts";
import { type KeyPattern, READ, READ_WRITE } from "./pattern.ts";
import { Selector } from "./selector.ts";
import type { User } from "./user.ts";

/** `~a %R~b`, without what separates it from other rules. */
export function describeKeys(selector: Selector): string {
  if (selector.isAllKeys) return "~*";
  return selector.keyPatterns.map(keyRule).join(" ");
}

function keyRule({ text, permissions }: KeyPattern): string {
  if (permissions === READ_WRITE) return `~${text}`;
  return `%${permissions === READ ? "R" : "W"}~${text}`;
}

/** `&a &b`. */
export function describeChannels(selector: Selector): string {
  if (selector.isAllChannels) return "&*";
  return selector.channelPatterns.map(({ text }) => `&${text}`).join(" ");
}

/** `db=0,1`; nothing if all databases may be used, which other servers need not be told. */
export function describeDatabases({ databases }: Selector): string {
  if (databases === undefined) return "";
  return databases.length === 0 ? "resetdbs" : `db=${databases.join(",")}`;
}

/** `+@all` or `-@all`, then the rules on commands that came after it. */
export function describeCommands(selector: Selector): string {
  const { catalogue, startsFromAll, commandRules } = selector;
  const rules = [
    startsFromAll ? "+@all" : "-@all",
    ...commandRules.map(({ name, isAllowed }) =>
      `${isAllowed ? "+" : "-"}${name}`
    ),
  ];
  // Rules that are read, or loaded again, must give the same rights.
  const made = new Selector(catalogue, false);
  for (const rule of rules) made.apply(rule);
  if (made.allowed.some((bit, id) => bit !== selector.allowed[id])) {
    throw new Error(`the rules '${rules.join(" ")}' do not make the selector`);
  }
  return rules.join(" ");
}

/** The words ACL GETUSER calls flags. */
export function userFlags(user: User): string[] {
  const flags = [user.isEnabled ? "on" : "off"];
  if (user.isPasswordFree) flags.push("nopass");
  flags.push(
    user.skipsSanitizing ? "skip-sanitize-payload" : "sanitize-payload",
  );
  return flags;
}

/** Everything of a user but the name. */
export function describeUser(user: User): string {
  return [
    ...userFlags(user),
    ...user.passwords.map((hash) => `#${hash}`),
    describeSelectors(user),
  ].join(" ");
}

/** The rules on keys, channels, databases and commands. */
export function describeSelectors({ selectors }: User): string {
  const [root, ...others] = selectors;
  return [
    describeSelector(root),
    ...others.map(describeInParentheses),
  ].join(" ");
}

/**
 * A rule that ends in `)` would close the selector when it is read again, and give the rules
 * after it to the root. Such a rule is quoted, and so is one that contains a quote.
 */
function describeInParentheses(selector: Selector): string {
  const rules = describeSelector(selector).split(" ")
    .map((rule) => /["']|\)$/.test(rule) ? quoteArgument(rule) : rule);
  return `(${rules.join(" ")})`;
}

function describeSelector(selector: Selector): string {
  return [
    describeKeys(selector),
    selector.isAllChannels ? "" : "resetchannels",
    describeChannels(selector),
    describeDatabases(selector),
    describeCommands(selector),
  ].filter((words) => words !== "").join(" ");
}
