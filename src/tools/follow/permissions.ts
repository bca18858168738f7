/** Finds ACL users whose rules would mean something else, because commands have other categories. */

import { lowerCase, toText } from "../../base/byte_string.ts";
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

/** @param users the old server's lines of `ACL LIST` */
export function checkPermissions(
  users: readonly string[],
  from: Categories = new Map(),
  to: Categories = new Map(),
): Found {
  const differing = [...from.keys()].filter((name) =>
    to.has(name) && `${from.get(name)}` !== `${to.get(name)}`
  ).sort();
  const usersByRules = new Map<string, string[]>();
  for (const line of users) {
    const [, user, ...words] = line.split(" ");
    const selectors = lowerCase(words.join(" ")).split(" (")
      .map((text) => text.match(/(?<= |^)[+-][^ )]+/g) ?? []);
    const rules = differing.flatMap((name) => {
      const [before, after] = [from, to].map((one) =>
        allows(selectors, name, one.get(name)!)
      );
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
