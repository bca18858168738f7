/** Finds ACL users whose rules would mean something else, because commands have other categories. */

import { type ByteString, lowerCase, toText } from "../../base/byte_string.ts";
import type { RespReply } from "../../base/resp/client.ts";
import {
  byteStringOf,
  byteStringsOf,
  ifRefused,
  type Server,
} from "../common/server.ts";
import type { Finding, Found } from "./finding.ts";

/** The ACL categories of a server's commands, by their names in lower case. */
export type Categories = ReadonlyMap<string, readonly string[]>;

function arrayOf(reply: RespReply): readonly RespReply[] {
  return Array.isArray(reply) ? reply : [];
}

/** Returns none if the server refuses `COMMAND`. Commands with subcommands are left out. */
export async function categoriesOf(server: Server): Promise<Categories> {
  const reply = await server.callIdempotent("COMMAND").catch(ifRefused([]));
  const categories = new Map<string, string[]>();
  for (const command of arrayOf(reply)) {
    const [name, , , , , , names = [], , , subcommands = []] = arrayOf(
      command,
    );
    if (arrayOf(subcommands).length > 0) continue;
    categories.set(lowerCase(byteStringOf(name)), byteStringsOf(names));
  }
  return categories;
}

/** Whether the last rule about a command allows it, in any selector. */
function allows(
  selectors: readonly string[][],
  command: string,
  categories: readonly string[],
): boolean {
  const names = ["@all", command, ...categories];
  return selectors.some((rules) =>
    rules.findLast((rule) => names.includes(rule.slice(1)))?.[0] === "+"
  );
}

/** The rules about commands in a line of `ACL LIST`, by selector. */
function selectorsOf(line: ByteString): string[][] {
  return lowerCase(line.split(" ").slice(2).join(" ")).split(" (")
    .map((text) => text.match(/(?<= |^)[+-][^ )]+/g) ?? []);
}

/**
 * @param users the old server's lines of `ACL LIST`
 * @param copies those of the new server
 */
export function checkPermissions(
  users: readonly string[],
  from: Categories = new Map(),
  to: Categories = new Map(),
  copies: readonly string[] = [],
): Found {
  const differing = [...from.keys()].filter((name) =>
    to.has(name) && `${from.get(name)}` !== `${to.get(name)}`
  ).sort();
  const usersByRules = new Map<string, string[]>();
  for (const line of users) {
    const user = line.split(" ")[1];
    const copy = copies.find((one) => one.split(" ")[1] === user) ?? line;
    const [old, fresh] = [line, copy].map(selectorsOf);
    const rules = differing.flatMap((name) => {
      const before = allows(old, name, from.get(name)!);
      const after = allows(fresh, name, to.get(name)!);
      return before === after ? [] : `${before ? "+" : "-"}${name}`;
    }).join(" ");
    if (rules !== "") {
      usersByRules.set(rules, [...usersByRules.get(rules) ?? [], user]);
    }
  }
  return [...usersByRules].map(([rules, names]): Finding => ({
    kind: "note",
    text:
      `Some commands have other ACL categories on the new server. To keep the permissions of ${
        toText(names.join(", "))
      }, add these rules there: ${rules}`,
  }));
}
