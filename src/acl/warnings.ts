/** Warnings about users whose rules may not do what their author expects. */

import type { User } from "./user.ts";

/** Warnings about a user that was loaded from a file. Byte strings. */
export function loadWarnings({ name, selectors }: User): string[] {
  const absent = new Set(
    selectors.flatMap(({ commandRules }) => commandRules)
      .filter(({ isAbsent }) => isAbsent).map(({ name }) => name),
  );
  if (absent.size === 0) return [];
  return [
    `The ACL user '${name}' has rules for commands that AiKv does not support: ${
      [...absent].join(", ")
    }. The rules are kept but have no effect.`,
  ];
}
