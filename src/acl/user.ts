/** A user: who may log in with which password, and what it may then do. */

import { type ByteString, lowerCase, untilNul } from "../base/byte_string.ts";
import { equalsDigest } from "../base/sha256.ts";
import { splitArguments } from "../config/mod.ts";
import type { Catalogue } from "./catalogue.ts";
import { hashPassword, isPasswordHash } from "./password.ts";
import { READ } from "./pattern.ts";
import { coversPrefix, overlapsPrefix } from "./prefix.ts";
import type { RuleProblem } from "./problems.ts";
import { Selector } from "./selector.ts";
import { compileSelectors } from "./compiled.ts";

/** Dependencies of users. */
export interface UserContext {
  readonly catalogue: Catalogue;
  /** `acl-pubsub-default`, as it is now. */
  isAllChannelsByDefault(): boolean;
}

/** An ACL user with its passwords and selectors. Clients keep a reference to theirs. */
export class User {
  readonly name: string;
  /** Whether one may log in as this user. */
  isEnabled = false;
  /** Any password will do. */
  isPasswordFree = false;
  /** RESTORE need not check payloads. AiKv does nevertheless. */
  skipsSanitizing = false;
  /** Hashes. */
  passwords: string[] = [];
  /**
   * Those that another node of the cluster has removed. Removing one again here is no
   * error, so that a script can still make the same change on each node in turn.
   */
  retiredPasswords: readonly string[] = [];
  /** The first is the root, which the rules outside parentheses make. */
  selectors: Selector[];
  /** Nothing it does need be checked. */
  isUnrestricted = false;
  /** Commands and keys need not be checked. */
  runsEverything = false;
  readonly #context: UserContext;
  #compiled: Uint8Array | undefined = undefined;

  constructor(name: string, context: UserContext) {
    this.name = name;
    this.#context = context;
    this.selectors = [this.#newSelector()];
  }

  #newSelector(): Selector {
    const { catalogue } = this.#context;
    return new Selector(catalogue, this.#context.isAllChannelsByDefault());
  }

  /** Takes over everything of another user but its name. */
  become(other: User): void {
    this.isEnabled = other.isEnabled;
    this.isPasswordFree = other.isPasswordFree;
    this.skipsSanitizing = other.skipsSanitizing;
    this.passwords = [...other.passwords];
    this.retiredPasswords = other.retiredPasswords;
    this.selectors = other.selectors.map((selector) => selector.copy());
    this.#noteRestrictions();
  }

  /** Applies one rule; what is wrong with it, if anything. */
  apply(rule: string): RuleProblem | undefined {
    const problem = this.#apply(rule);
    this.#noteRestrictions();
    return problem;
  }

  /** Its permissions for the core; another array after each change. */
  get compiled(): Uint8Array {
    return this.#compiled ??= compileSelectors(this.selectors);
  }

  /** The key patterns that some selector may read. */
  readablePatterns(): string[] {
    return this.selectors.flatMap(({ isAllKeys, keyPatterns }) =>
      isAllKeys ? ["*"] : keyPatterns
        .filter(({ permissions }) => (permissions & READ) !== 0)
        .map(({ text }) => text)
    );
  }

  /**
   * Tests whether it may learn that a key exists: some selector has a pattern for it,
   * whatever its commands are. Undefined if that holds for all keys.
   *
   * @param db undefined where the database is not known
   */
  visibleKeys(db?: number): ((key: ByteString) => boolean) | undefined {
    if (this.runsEverything) return undefined;
    const selectors = this.selectors.filter(({ databases }) =>
      db === undefined || (databases?.includes(db) ?? true)
    );
    if (selectors.some(({ isAllKeys }) => isAllKeys)) return undefined;
    const patterns = selectors.flatMap(({ keyPatterns }) => keyPatterns);
    return (key) => patterns.some((pattern) => pattern.matches(key));
  }

  /** Whether it has kept what earlier `readablePatterns` allowed under these prefixes. */
  stillReads(earlier: readonly string[], prefixes: readonly string[]): boolean {
    const current = this.readablePatterns();
    const lost = earlier.filter((pattern) => !current.includes(pattern));
    return prefixes.every((prefix) =>
      !lost.some((pattern) => overlapsPrefix(pattern, prefix)) ||
      current.some((pattern) => coversPrefix(pattern, prefix))
    );
  }

  #noteRestrictions(): void {
    this.#compiled = undefined;
    const free = this.selectors.filter((selector) =>
      selector.isAllCommands && selector.isAllKeys &&
      selector.databases === undefined
    );
    this.runsEverything = free.length > 0;
    this.isUnrestricted = free.some((selector) => selector.isAllChannels);
  }

  #apply(rule: string): RuleProblem | undefined {
    switch (lowerCase(untilNul(rule))) {
      case "on":
        this.isEnabled = true;
        return undefined;
      case "off":
        this.isEnabled = false;
        return undefined;
      case "skip-sanitize-payload":
        this.skipsSanitizing = true;
        return undefined;
      case "sanitize-payload":
        this.skipsSanitizing = false;
        return undefined;
      case "nopass":
        return this.#resetPasswords(true);
      case "resetpass":
        return this.#resetPasswords(false);
      case "clearselectors":
        this.selectors.length = 1;
        return undefined;
      case "reset":
        return this.#reset();
    }
    switch (rule[0]) {
      case undefined:
        return undefined;
      case ">":
        return this.#addPassword(hashPassword(rule.slice(1)));
      case "#":
        return this.#addPassword(rule.slice(1));
      case "<":
        return this.#removePassword(hashPassword(rule.slice(1)));
      case "!":
        return this.#removePassword(rule.slice(1));
      case "(":
        if (rule.endsWith(")")) return this.#addSelector(rule.slice(1, -1));
    }
    return this.selectors[0].apply(rule);
  }

  #reset(): undefined {
    this.#resetPasswords(false);
    this.isEnabled = false;
    this.skipsSanitizing = false;
    // A root that is new has no permissions.
    this.selectors = [this.#newSelector()];
  }

  // -------------------------------------------------------------- passwords

  #resetPasswords(isPasswordFree: boolean): undefined {
    this.isPasswordFree = isPasswordFree;
    this.passwords = [];
  }

  #addPassword(hash: string): RuleProblem | undefined {
    if (!isPasswordHash(hash)) return "badHash";
    if (!this.passwords.includes(hash)) this.passwords.push(hash);
    this.isPasswordFree = false;
    return undefined;
  }

  #removePassword(hash: string): RuleProblem | undefined {
    if (!isPasswordHash(hash)) return "badHash";
    const index = this.passwords.indexOf(hash);
    const retired = this.retiredPasswords;
    if (index < 0 && !retired.includes(hash)) return "noSuchPassword";
    if (index >= 0) this.passwords.splice(index, 1);
    this.retiredPasswords = retired.filter((one) => one !== hash);
    return undefined;
  }

  /** Whether one may log in with this password. */
  accepts(password: string): boolean {
    if (!this.isEnabled) return false;
    if (this.isPasswordFree) return true;
    if (this.passwords.length === 0) return false;
    const hash = hashPassword(password);
    return this.passwords.some((known) => equalsDigest(known, hash));
  }

  /**
   * Whether this definition of the default user would override `requirepass`. Nobody can
   * authenticate as a disabled user, so its passwords do not matter.
   */
  contradicts(requirepass: string | null): boolean {
    return requirepass !== null && this.isEnabled &&
      (this.isPasswordFree || !this.accepts(requirepass));
  }

  // -------------------------------------------------------------- selectors

  /** Adds the selector that the rules between parentheses make. */
  #addSelector(rules: string): RuleProblem | undefined {
    const selector = this.#newSelector();
    // Redis would take quotes that do not match for no rules at all.
    const words = splitArguments(rules);
    if (words === null) return "syntax";
    for (const rule of words) {
      const problem = selector.apply(rule);
      if (problem !== undefined) return problem;
    }
    this.selectors.push(selector);
    return undefined;
  }
}

/**
 * Selectors may be spread over several arguments: puts the arguments of each
 * together again. If a parenthesis is never closed, `unmatched` is the place
 * of the argument that opens it.
 */
export function mergeSelectors(
  args: readonly string[],
): { readonly rules: readonly string[]; readonly unmatched?: number } {
  const rules: string[] = [];
  let open: string | undefined;
  let openedAt = 0;
  for (const [index, arg] of args.entries()) {
    if (open === undefined) {
      if (!arg.startsWith("(") || arg.endsWith(")")) rules.push(arg);
      else {
        open = arg;
        openedAt = index;
      }
    } else {
      open += ` ${untilNul(arg)}`;
      if (!arg.endsWith(")")) continue;
      rules.push(open);
      open = undefined;
    }
  }
  return open === undefined ? { rules } : { rules, unmatched: openedAt };
}
