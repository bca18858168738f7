/** Warnings about users whose rules may not do what their author expects. */

import { recategorizedCommands } from "./recategorized.ts";
import type { User } from "./user.ts";
import { widenedCommands } from "./widened.ts";

/** Warnings about a user that was loaded from a file. Byte strings. */
export function loadWarnings(user: User): string[] {
  const { name, selectors } = user;
  const warnings = categoryWarnings(user);
  const widened = new Set(
    selectors.flatMap(widenedCommands).map(({ fullName }) => fullName),
  );
  if (widened.size > 0) {
    warnings.push(
      `The ACL user '${name}' may run newer commands although its rules deny similar older ones: ${
        [...widened].sort().join(", ")
      }. If the rules were saved before these commands existed, this is probably unintended. Add -command or +command for each to silence this warning.`,
    );
  }
  const absent = new Set(
    selectors.flatMap(({ commandRules }) => commandRules)
      .filter(({ isAbsent }) => isAbsent).map(({ name }) => name),
  );
  if (absent.size > 0) {
    warnings.push(
      `The ACL user '${name}' has rules for commands that AiKv does not support: ${
        [...absent].join(", ")
      }. The rules are kept but have no effect.`,
    );
  }
  return warnings;
}

function categoryWarnings(user: User): string[] {
  const { lost, gained } = recategorizedCommands(user);
  const warn = (names: string[], verb: string, sign: string): string[] => {
    if (names.length === 0) return [];
    const list = names.join(", ");
    const rules = names.map((name) => sign + name).join(" ");
    return [
      `The ACL user '${user.name}' ${verb} ${list}, whose categories changed in AiKv 0.4.0. To restore the earlier permissions, add the rules: ${rules}. The opposite rules keep the present ones and silence this warning.`,
    ];
  };
  return [...warn(lost, "may not run", "+"), ...warn(gained, "may run", "-")];
}
