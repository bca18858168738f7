/** All users by name. */

import { untilNul } from "../base/byte_string.ts";
import { describeUser } from "./describe.ts";
import { hasSpace } from "./pattern.ts";
import { problemText } from "./problems.ts";
import { mergeSelectors, User, type UserContext } from "./user.ts";

/** The user of connections that have not authenticated as another. */
export const DEFAULT_USER = "default";

/** Rules of the default user. */
const DEFAULT_RULES = ["+@all", "~*", "&*", "on", "nopass"];

/** A name and the rules that come with it, in a configuration file. */
export type UserDefinition = readonly [name: string, ...rules: string[]];

/** Makes a user that is not entered anywhere. */
export function makeDefaultUser(context: UserContext): User {
  const user = new User(DEFAULT_USER, context);
  for (const rule of DEFAULT_RULES) user.apply(rule);
  return user;
}

/** The server's ACL users, by name. */
export class Users {
  readonly context: UserContext;
  /** Always there, always the same object. */
  readonly default: User;
  /** Before a user becomes what another one is: existing subscriptions may end. */
  beforeChange: (user: User, becoming: User) => void = () => {};
  /** After any change. */
  onChange: () => void = () => {};
  #byName: Map<string, User>;

  constructor(context: UserContext) {
    this.context = context;
    this.default = makeDefaultUser(context);
    this.#byName = new Map([[DEFAULT_USER, this.default]]);
  }

  get(name: string): User | undefined {
    return this.#byName.get(name);
  }

  /** In the order of their names' bytes. */
  all(): User[] {
    const names = [...this.#byName.keys()].sort();
    return names.map((name) => this.#byName.get(name)!);
  }

  /** `user name rules`, a line each. */
  lines(): string[] {
    return this.all().map((user) => `user ${user.name} ${describeUser(user)}`);
  }

  /** Connections have to log in first. */
  get requireAuthentication(): boolean {
    return !this.default.isPasswordFree || !this.default.isEnabled;
  }

  /**
   * Does ACL SETUSER: makes or changes a user; all rules or none. What is
   * wrong with them, if anything.
   */
  set(name: string, args: readonly string[]): string | undefined {
    const { rules, unmatched } = mergeSelectors(args);
    if (unmatched !== undefined) {
      const opening = untilNul(args[unmatched]);
      return `Unmatched parenthesis in acl selector starting at '${opening}'.`;
    }
    const known = this.#byName.get(name);
    const staged = new User(name, this.context);
    if (known !== undefined) staged.become(known);
    for (const rule of rules) {
      const problem = staged.apply(rule);
      if (problem !== undefined) {
        return `Error in ACL SETUSER modifier '${untilNul(rule)}': ${
          problemText(problem)
        }`;
      }
    }
    this.put(staged);
    return undefined;
  }

  /** Adds a user, or has the one of its name become it. */
  put(user: User): void {
    const known = this.#byName.get(user.name);
    if (known === undefined) this.#byName.set(user.name, user);
    else {
      this.beforeChange(known, user);
      known.become(user);
    }
    this.onChange();
  }

  /** The user that was removed, if there was one; never the default one. */
  remove(name: string): User | undefined {
    const user = this.#byName.get(name);
    if (user === undefined || user === this.default) return undefined;
    this.#byName.delete(name);
    this.onChange();
    return user;
  }

  /** `requirepass`: null lets everybody in. */
  setDefaultPassword(password: string | null): void {
    this.default.apply("resetpass");
    this.default.apply(password === null ? "nopass" : `>${password}`);
    this.onChange();
  }

  /** Whether `requirepass` says all that there is to say of the default user. */
  isDefaultImpliedBy(requirepass: string | null): boolean {
    return requirepass !== null &&
      describeUser(this.default) ===
        describeUser(this.#initialDefault(requirepass));
  }

  /** The default user with its initial permissions, and with `requirepass` or else its present passwords. */
  #initialDefault(requirepass: string | null): User {
    const user = makeDefaultUser(this.context);
    if (requirepass !== null) user.apply(`>${requirepass}`);
    else for (const hash of this.default.passwords) user.apply(`#${hash}`);
    return user;
  }

  /** Replaces all users. Leaving out the default user never removes its password. */
  replace(
    users: ReadonlyMap<string, User>,
    requirepass: string | null = null,
  ): void {
    const newDefault = users.get(DEFAULT_USER) ??
      this.#initialDefault(requirepass);
    this.beforeChange(this.default, newDefault);
    this.default.become(newDefault);
    this.#byName = new Map(users).set(DEFAULT_USER, this.default);
    this.onChange();
  }

  /**
   * Makes the users that the configuration names, which were checked when it
   * was read. Lines for the log; the last one says why it failed, if it did.
   */
  loadConfigured(
    definitions: readonly UserDefinition[],
  ): { readonly notices: string[]; readonly error?: string } {
    const notices: string[] = [];
    for (const [name, ...args] of definitions) {
      if (hasSpace(name)) {
        return { notices, error: "Spaces not allowed in ACL usernames" };
      }
      const user = name === DEFAULT_USER
        ? this.default
        : new User(name, this.context);
      if (user === this.default) user.apply("reset");
      this.#byName.set(name, user);
      for (const rule of mergeSelectors(args).rules) {
        const problem = user.apply(rule);
        if (problem === undefined) continue;
        const error = `User '${name}' has an invalid ACL rule '${rule}': ${
          problemText(problem)
        }`;
        return { notices, error };
      }
      if (!user.isEnabled) {
        notices.push(
          `User '${name}' is disabled and cannot authenticate. If that is not intended, add 'on' to its rules.`,
        );
      }
    }
    this.onChange();
    return { notices };
  }
}

/** Checks the `user` lines of a configuration as they are read. */
export class DefinitionChecker {
  readonly #context: UserContext;
  readonly #names = new Set<string>();

  constructor(context: UserContext) {
    this.#context = context;
  }

  /**
   * Mistake in a line, its first word left out. Commands that are not
   * known are found only when the users are made.
   */
  check(
    args: readonly string[],
  ): { argument: string; reason: string } | null {
    const [name, ...rest] = args;
    if (this.#names.has(name)) {
      return { argument: name, reason: problemText("duplicateUser") };
    }
    // Redis counts from the wrong word: the argument it names is two too early.
    const shown = (index: number) => ["user", ...args][index];
    const { rules, unmatched } = mergeSelectors(rest);
    if (unmatched !== undefined) {
      // Redis gives whatever reason the error before it had.
      const reason = "Unmatched parenthesis in acl selector";
      return { argument: rest[unmatched], reason };
    }
    const user = new User(name, this.#context);
    for (const [index, rule] of rules.entries()) {
      const problem = user.apply(rule);
      if (problem !== undefined && problem !== "unknown") {
        return { argument: shown(index), reason: problemText(problem) };
      }
    }
    this.#names.add(name);
    return null;
  }
}
