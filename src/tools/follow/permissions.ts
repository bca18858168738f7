/** Compares the ACL users of two servers, which replication does not copy. */

import { type ByteString, lowerCase, toText } from "../../base/byte_string.ts";
import type { RespReply } from "../../base/resp/client.ts";
import {
  byteStringOf,
  byteStringsOf,
  ifRefused,
  type Server,
} from "../common/server.ts";
import { atCutover, type Finding, type Found } from "./finding.ts";
import type { MovingOptions } from "./options.ts";

/** The ACL categories of a server's commands and subcommands, by their names in lower case. */
export type Categories = ReadonlyMap<string, readonly string[]>;

/** What a server reports of its access control. */
export interface AccessFacts {
  /** Lines of `ACL LIST`; none if the server refuses it. */
  readonly users: readonly ByteString[];
  readonly categories?: Categories | undefined;
  /** By their names; none if the server refuses `CONFIG GET`. */
  readonly settings: ReadonlyMap<string, ByteString>;
}

/** The line of `ACL LIST` for a default user that is disabled or has a password. */
const LOCKED_DEFAULT_USER = /^user default (off|.* #[\da-f]{64})( |$)/;
/** A rule about keys, channels or databases. */
const SCOPE_RULE = /^(?:[~%&]|db=)/;

function arrayOf(reply: RespReply): readonly RespReply[] {
  return Array.isArray(reply) ? reply : [];
}

/** Returns none if the server refuses `COMMAND`. */
export async function categoriesOf(server: Server): Promise<Categories> {
  const entriesOf = (command: RespReply): [string, string[]][] => {
    const [name, , , , , , names = [], , , subcommands = []] = arrayOf(command);
    return arrayOf(subcommands).length > 0
      ? arrayOf(subcommands).flatMap(entriesOf)
      : [[lowerCase(byteStringOf(name)), byteStringsOf(names)]];
  };
  const reply = await server.callIdempotent("COMMAND").catch(ifRefused([]));
  return new Map(arrayOf(reply).flatMap(entriesOf));
}

function nameOf(line: ByteString): ByteString {
  return line.split(" ")[1];
}

/** The rules in a line of `ACL LIST`, by selector. */
function selectorsOf(line: ByteString): string[][] {
  return line.split(" ").slice(2).join(" ").split(" (")
    .map((text, index) => (index === 0 ? text : text.slice(0, -1)).split(" "));
}

/** Whether the last rule about a command allows it, in any selector. */
function allows(
  selectors: readonly string[][],
  command: string,
  categories: readonly string[],
): boolean {
  const names = ["@all", command, command.split("|")[0], ...categories];
  return selectors.some((rules) =>
    rules.findLast((rule) =>
      /^[+-]/.test(rule) && names.includes(lowerCase(rule.slice(1)))
    )?.[0] === "+"
  );
}

/** The commands of both servers that only one of two lines allows, as the rules that the copy needs. */
function missingRules(
  line: ByteString,
  copy: ByteString,
  from: Categories,
  to: Categories,
): string[] {
  const [old, fresh] = [line, copy].map(selectorsOf);
  return [...from.keys()].filter((name) => to.has(name)).sort().flatMap(
    (name) => {
      const before = allows(old, name, from.get(name)!);
      const after = allows(fresh, name, to.get(name)!);
      return before === after ? [] : `${before ? "+" : "-"}${name}`;
    },
  );
}

/**
 * Finds the users who may run other commands on the new server, because their rules or the
 * commands' categories differ.
 *
 * @param users the old server's lines of `ACL LIST`
 * @param copies those of the new server
 */
export function checkPermissions(
  users: readonly string[],
  from: Categories = new Map(),
  to: Categories = new Map(),
  copies: readonly string[] = [],
): Found {
  const byRules = Map.groupBy(users, (line) => {
    const copy = copies.find((one) => nameOf(one) === nameOf(line)) ?? line;
    return missingRules(line, copy, from, to).join(" ");
  });
  byRules.delete("");
  return [...byRules].flatMap(([rules, lines]) =>
    atCutover(
      "users",
      `The new server allows other commands. To keep the permissions of ${
        toText(lines.map(nameOf).join(", "))
      }, add these rules there: ${rules}`,
    )
  );
}

/**
 * What differs between a user and its copy, other than commands.
 *
 * @param isLogin the operator has authenticated as the copy, and so knows its password
 */
function differencesOf(
  line: ByteString,
  copy: ByteString,
  isLogin: boolean,
): string[] {
  const [old, fresh] = [line, copy].map(selectorsOf);
  const scopeOf = (selectors: string[][]) =>
    selectors.map((rules) =>
      rules.filter((rule) => SCOPE_RULE.test(rule)).sort().join(" ")
    ).sort().join("\n");
  const isToggled = old[0].includes("on") !== fresh[0].includes("on");
  const lacksPassword = old[0].some((rule) =>
    /^(?:#|nopass$)/.test(rule) && !fresh[0].includes(rule)
  );
  const hasOtherPasswords = lacksPassword &&
    (!isLogin || fresh[0].includes("nopass"));
  return [
    ...isToggled ? ["state (on or off)"] : [],
    ...hasOtherPasswords ? ["passwords"] : [],
    ...scopeOf(old) !== scopeOf(fresh) ? ["keys, channels or databases"] : [],
  ];
}

function hasPassword({ settings, users }: AccessFacts): boolean {
  return (settings.get("requirepass") ?? "") !== "" ||
    users.some((line) => LOCKED_DEFAULT_USER.test(line));
}

/** Reports the users that the new server lacks, or has with other rules. */
export function checkUsers(
  from: AccessFacts,
  to: AccessFacts,
  options: MovingOptions,
): Found {
  const found: Finding[] = [];
  const copies = new Map(to.users.map((line) => [nameOf(line), line]));
  const missing = from.users.map(nameOf).filter((name) => !copies.has(name));
  if (from.users.length === 0 || to.users.length === 0) {
    const side = from.users.length === 0 ? "old" : "new";
    const text =
      `The ${side} server refuses ACL LIST, so compare the users yourself.`;
    found.push(...atCutover("users", text));
  } else if (missing.length > 0) {
    const names = toText(missing.join(", "));
    const text = `ACL users missing on the new server: ${names}`;
    found.push(...atCutover("users", text));
  }
  for (const line of from.users) {
    const name = nameOf(line);
    const isLogin = name === (options.to.user || "default");
    const differences = differencesOf(line, copies.get(name) ?? line, isLogin);
    if (differences.length === 0) continue;
    found.push(...atCutover(
      "users",
      `The ACL user ${toText(name)} differs on the new server in its ${
        differences.join("; ")
      }. Compare ACL LIST.`,
    ));
  }
  found.push(
    ...checkPermissions(from.users, from.categories, to.categories, to.users),
  );
  const isKnown = to.settings.size + to.users.length > 0;
  if (hasPassword(from) && isKnown && !hasPassword(to)) {
    // Replication itself would expose the data, so this does not wait for the cutover.
    const text = "requirepass: the new server has no password";
    found.push({ kind: "copy", text, risk: "users" });
  }
  return found;
}
