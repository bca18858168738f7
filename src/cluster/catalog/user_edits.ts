/** Applies the edit of a user in a file to that user's entry (C6). */

import {
  allowsAllOf,
  commonSelectors,
  describeSelectors,
  describeUser,
  type User,
  type UserContext,
  userOfRules,
} from "../../acl/mod.ts";
import { markOf } from "./entries.ts";

/** A change of an item in a node's files. Null stands for a user who is absent. */
export interface Edit {
  readonly before: string | null;
  readonly after: string | null;
  /**
   * `start`: a start has found it. `tool`: `aikv-cluster start` has just made it, so it may
   * set any password. `load` and `save`: a command has made it, so it is in force already.
   * `local`: it was made before the user had an entry, and the entry was built without it.
   */
  readonly source: "start" | "tool" | "load" | "save" | "local";
}

/** The value of an item after an edit, and whether some of the edit had no effect. */
export interface EditOutcome {
  readonly value: string | null;
  readonly isIgnored: boolean;
}

/** The marks of the passwords in a user's description. */
export function passwordMarksOf(description: string | null): string[] {
  return (description ?? "").split(" ").filter((rule) => rule[0] === "#")
    .map((rule) => markOf(rule.slice(1)));
}

function loginsOf({ isPasswordFree, passwords }: User): string {
  return `${isPasswordFree} ${passwords.toSorted()}`;
}

/** Whether the user has a login that an edit has removed. */
function hasRemovedLogin(user: User, before: User, after: User): boolean {
  if (after.isPasswordFree) return false;
  return user.isPasswordFree && before.isPasswordFree ||
    user.passwords.some((hash) =>
      before.passwords.includes(hash) && !after.passwords.includes(hash)
    );
}

/** Returns whether the user has got every login that the edit adds. */
function editLogins(
  user: User,
  before: readonly string[],
  after: User,
  isOld: (hash: string) => boolean,
): boolean {
  if (after.isPasswordFree) return user.isPasswordFree;
  const added = after.passwords.filter((hash) => !before.includes(hash));
  const accepted = after.passwords.filter((hash) =>
    user.isPasswordFree || user.passwords.includes(hash) ||
    added.includes(hash) && !isOld(hash)
  );
  const isWhole = added.every((hash) => accepted.includes(hash));
  // A password that is refused does not replace those that the file never had.
  const kept = isWhole
    ? []
    : user.passwords.filter((hash) => !before.includes(hash));
  user.passwords = [...new Set([...accepted, ...kept])];
  user.isPasswordFree = false;
  return isWhole;
}

/**
 * Changes only what was edited: the state, the passwords or the permissions.
 * @param marks those of the passwords that the user has had
 */
export function applyUserEdit(
  current: string | null,
  edit: Edit,
  marks: readonly string[],
  context: UserContext,
): EditOutcome {
  if (edit.after === null) return { value: null, isIgnored: false };
  const [user, before, after] = [current, edit.before, edit.after].map(
    (rules) => {
      const one = rules === null ? undefined : userOfRules("", rules, context);
      return typeof one === "string" ? undefined : one;
    },
  );
  if (!user || !after) return { value: current, isIgnored: true };
  let isIgnored = false;
  if (before?.isEnabled !== after.isEnabled) {
    user.isEnabled &&= after.isEnabled;
    isIgnored = user.isEnabled !== after.isEnabled;
  }
  if (before?.skipsSanitizing !== after.skipsSanitizing) {
    user.skipsSanitizing = after.skipsSanitizing;
  }
  // An earlier edit must not replace the passwords that a command has set since.
  const editsLogins = !before ||
    (edit.source === "local"
      ? hasRemovedLogin(user, before, after)
      : loginsOf(before) !== loginsOf(after));
  if (edit.source === "tool") {
    user.isPasswordFree = after.isPasswordFree;
    user.passwords = after.passwords;
  } else if (editsLogins) {
    // Release 0.5.0 kept the marks of whole descriptions.
    const wasSeen = marks.includes(markOf(edit.after));
    const isOld = (hash: string): boolean =>
      wasSeen || marks.includes(markOf(hash));
    if (!editLogins(user, before?.passwords ?? [], after, isOld)) {
      isIgnored = true;
    }
  }
  if (!before || describeSelectors(before) !== describeSelectors(after)) {
    isIgnored ||= !allowsAllOf(
      [...user.selectors, ...before?.selectors ?? []],
      after.selectors,
    );
    user.selectors = commonSelectors(user.selectors, after.selectors);
  }
  return { value: describeUser(user), isIgnored };
}
