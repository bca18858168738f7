/**
 * Rights of a user as text, for another server that does something on behalf of this
 * one's client: no passwords, and nothing about logging in.
 */

import { describeSelectors } from "./describe.ts";
import { mergeSelectors, User, type UserContext } from "./user.ts";
import { problemText } from "./problems.ts";

/** The rules that give a user its rights; empty if nothing needs to be checked. */
export function rightsOf(user: User): string {
  return user.isUnrestricted ? "" : describeSelectors(user);
}

/** A user with these rights, who is known nowhere else. */
export function userWithRights(
  name: string,
  rights: string,
  context: UserContext,
): User {
  const user = new User(name, context);
  const words = rights === "" ? ["~*", "&*", "+@all"] : rights.split(" ");
  // A command that only the other server knows cannot be run here anyway.
  for (const rule of mergeSelectors(words).rules) user.apply(rule);
  return user;
}

/**
 * The user that `describeUser` has described, or the problem with a rule.
 * @param more arguments of ACL SETUSER, applied afterwards
 */
export function userOfRules(
  name: string,
  description: string,
  context: UserContext,
  more: readonly string[] = [],
): User | string {
  const user = new User(name, context);
  for (
    const rule of mergeSelectors([...description.split(" "), ...more]).rules
  ) {
    const problem = user.apply(rule);
    if (problem !== undefined) return problemText(problem);
  }
  return user;
}
