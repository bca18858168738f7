/** Finds permissions that rules have lost or gained because a command joined a category. */

import type { AclCommand } from "./catalogue.ts";
import type { Selector } from "./selector.ts";
import type { User } from "./user.ts";

/** The category that each of these commands was not in until release 0.4.0. */
const JOINED: Readonly<Record<string, string>> = {
  "ft._dump": "@admin",
  "ft._list": "@admin",
  "ft.config|get": "@admin",
  "ft.tagvals": "@dangerous",
  "ts.create": "@fast",
  "ts.deleterule": "@fast",
  "ts.get": "@fast",
  "ts.info": "@fast",
};

/** Whether a selector would allow a command if that were not in the category it has joined. */
function wasAllowed(
  { catalogue, commandRules, startsFromAll }: Selector,
  { aclBits, fullName, parent }: AclCommand,
): boolean {
  const last = commandRules.findLast(({ name }) =>
    name.startsWith("@")
      ? name !== JOINED[fullName] &&
        (aclBits & catalogue.categoryBit(name.slice(1))) !== 0
      : name === fullName || name === parent?.fullName
  );
  return last?.isAllowed ?? startsFromAll;
}

/** The names of the commands that a user has lost, and of those that it has gained. */
export function recategorizedCommands(
  { selectors }: User,
): Record<"lost" | "gained", string[]> {
  const lost: string[] = [];
  const gained: string[] = [];
  for (const name of Object.keys(JOINED)) {
    const command = selectors[0].catalogue.find(name);
    if (command === undefined) continue;
    const isAllowed = selectors.some(({ allowed }) =>
      allowed[command.id] === 1
    );
    if (isAllowed !== selectors.some((one) => wasAllowed(one, command))) {
      (isAllowed ? gained : lost).push(name);
    }
  }
  return { lost, gained };
}
