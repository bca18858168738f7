/** Warnings about users whose rules may not do what their author expects. */

import type { User } from "./user.ts";
import { widenedCommands } from "./widened.ts";

/** Warnings about a user that was loaded from a file. Byte strings. */
export function loadWarnings({ name, selectors }: User): string[] {
  const warnings: string[] = [];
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
