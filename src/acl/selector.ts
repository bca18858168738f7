/**
 * A selector: commands, databases, keys and channels that may be used together. Every
 * user has one, the root, and may have more.
 */

import {
  equalsIgnoringCase,
  lowerCase,
  untilNul,
} from "../base/byte_string.ts";
import { isKnownElsewhere } from "./absent.ts";
import type { AclCommand, Catalogue } from "./catalogue.ts";
import {
  compilePattern,
  hasSpace,
  type KeyPattern,
  type Pattern,
  READ,
  READ_WRITE,
  WRITE,
} from "./pattern.ts";
import type { RuleProblem } from "./problems.ts";

const DATABASE_MAX = 2 ** 31 - 1;

/** A rule on commands: `+get`, `-@write`, `+select|0`. */
export interface CommandRule {
  readonly isAllowed: boolean;
  /** Command or category, in lower case. */
  readonly name: string;
  /** Only other servers have it (see absent.ts). */
  readonly isAbsent: boolean;
}

/** One set of permissions, and the rules that have built it. */
export class Selector {
  readonly catalogue: Catalogue;
  isAllKeys = false;
  isAllChannels = false;
  /** No command was taken away since all were given: nothing need be looked up. */
  isAllCommands = false;
  /** Made with `+@all`: commands it does not name are allowed. */
  startsFromAll = false;
  /** One byte a command's id: 1 if it is allowed. */
  readonly allowed: Uint8Array;
  /** First arguments with which a command is allowed that otherwise is not, by id. */
  readonly firstArguments = new Map<number, string[]>();
  /** The rules since the last `+@all` or `-@all` that later ones have not replaced. */
  commandRules: CommandRule[] = [];
  keyPatterns: KeyPattern[] = [];
  channelPatterns: Pattern[] = [];
  /** Databases that may be used, in order; undefined: all. */
  databases: readonly number[] | undefined = undefined;

  constructor(catalogue: Catalogue, isAllChannels: boolean) {
    this.catalogue = catalogue;
    this.isAllChannels = isAllChannels;
    this.allowed = new Uint8Array(catalogue.commands.length);
  }

  /** An independent copy. */
  copy(): Selector {
    const copy = new Selector(this.catalogue, this.isAllChannels);
    copy.isAllKeys = this.isAllKeys;
    copy.isAllCommands = this.isAllCommands;
    copy.startsFromAll = this.startsFromAll;
    copy.allowed.set(this.allowed);
    for (const [id, texts] of this.firstArguments) {
      copy.firstArguments.set(id, [...texts]);
    }
    copy.commandRules = [...this.commandRules];
    copy.keyPatterns = [...this.keyPatterns];
    copy.channelPatterns = [...this.channelPatterns];
    copy.databases = this.databases;
    return copy;
  }

  /** Applies one rule; what is wrong with it, if anything. */
  apply(rule: string): RuleProblem | undefined {
    const word = lowerCase(untilNul(rule));
    switch (word) {
      case "allkeys":
      case "~*":
        return this.#resetKeys(true);
      case "resetkeys":
        return this.#resetKeys(false);
      case "allchannels":
      case "&*":
        return this.#resetChannels(true);
      case "resetchannels":
        return this.#resetChannels(false);
      case "allcommands":
      case "+@all":
        return this.#allowEverything(true);
      case "nocommands":
      case "-@all":
        return this.#allowEverything(false);
      case "alldbs":
        this.databases = undefined;
        return undefined;
      case "resetdbs":
        this.databases = [];
        return undefined;
    }
    if (word.startsWith("db=")) return this.#setDatabases(word.slice(3));
    switch (rule[0]) {
      case "~":
        return this.#addKeys(rule.slice(1), READ_WRITE);
      case "%":
        return this.#addKeysWithPermissions(rule);
      case "&":
        return this.#addChannels(rule.slice(1));
      case "+":
      case "-":
        return this.#changeCommands(untilNul(rule));
    }
    return "syntax";
  }

  // ------------------------------------------------------ keys and channels

  #resetKeys(isAll: boolean): undefined {
    this.isAllKeys = isAll;
    this.keyPatterns = [];
  }

  #resetChannels(isAll: boolean): undefined {
    this.isAllChannels = isAll;
    this.channelPatterns = [];
  }

  /** `%R~pattern`, `%W~pattern`, `%RW~pattern`. */
  #addKeysWithPermissions(rule: string): RuleProblem | undefined {
    if (this.isAllKeys) return "afterAllKeys";
    let permissions = 0;
    let i = 1;
    for (; i < rule.length && rule[i] !== "~"; i++) {
      const letter = lowerCase(rule[i]);
      const permission = letter === "r" ? READ : letter === "w" ? WRITE : 0;
      if (permission === 0 || (permissions & permission) !== 0) return "syntax";
      permissions |= permission;
    }
    // Redis 7.0 takes such a pattern, and crashes when it is to show it.
    if (permissions === 0) return "syntax";
    return this.#addKeys(rule.slice(i + 1), permissions);
  }

  #addKeys(text: string, permissions: number): RuleProblem | undefined {
    if (this.isAllKeys) return "afterAllKeys";
    if (hasSpace(text)) return "syntax";
    const index = this.keyPatterns.findIndex((one) => one.text === text);
    if (index < 0) {
      this.keyPatterns.push({ ...compilePattern(text), permissions });
      return undefined;
    }
    const known = this.keyPatterns[index];
    this.keyPatterns[index] = {
      ...known,
      permissions: known.permissions | permissions,
    };
    return undefined;
  }

  #addChannels(text: string): RuleProblem | undefined {
    if (this.isAllChannels) return "afterAllChannels";
    if (hasSpace(text)) return "syntax";
    if (!this.channelPatterns.some((one) => one.text === text)) {
      this.channelPatterns.push(compilePattern(text));
    }
    return undefined;
  }

  /** `db=0,1`: these, and no others. A server may get more databases than it has. */
  #setDatabases(list: string): RuleProblem | undefined {
    const numbers = list.split(",");
    if (!numbers.every((one) => /^-?\d+$/.test(one))) return "syntax";
    const databases = new Set(numbers.map(Number));
    for (const db of databases) {
      if (db < 0 || db > DATABASE_MAX) return "databaseRange";
    }
    this.databases = [...databases].sort((a, b) => a - b);
    return undefined;
  }

  // --------------------------------------------------------------- commands

  /** `+@all` and `-@all`. */
  #allowEverything(isAllowed: boolean): undefined {
    this.allowed.fill(isAllowed ? 1 : 0);
    this.isAllCommands = isAllowed;
    this.startsFromAll = isAllowed;
    this.firstArguments.clear();
    this.commandRules = [];
  }

  /** Keeps a rule that has been applied, in place of those that it overrules. */
  #keepRule(name: string, isAllowed: boolean, isAbsent = false): void {
    const parts = `${name}|`;
    this.commandRules = this.commandRules.filter((rule) =>
      rule.name !== name && !rule.name.startsWith(parts)
    );
    this.commandRules.push({ name, isAllowed, isAbsent });
  }

  /** Allows or forbids a command; a container with all its subcommands. */
  change(command: AclCommand, isAllowed: boolean): void {
    this.#setAllowed(command.id, isAllowed);
    this.firstArguments.delete(command.id);
    for (const sub of command.subcommands) {
      this.#setAllowed(sub.id, isAllowed);
    }
  }

  #setAllowed(id: number, isAllowed: boolean): void {
    this.allowed[id] = isAllowed ? 1 : 0;
    if (!isAllowed) this.isAllCommands = false;
  }

  #changeCommands(rule: string): RuleProblem | undefined {
    const problem = this.#changeKnownCommands(rule);
    if (problem !== "unknown") return problem;
    const name = lowerCase(rule.slice(1));
    if (!isKnownElsewhere(name)) return problem;
    this.#keepRule(name, rule[0] === "+", true);
    return undefined;
  }

  #changeKnownCommands(rule: string): RuleProblem | undefined {
    const isAllowed = rule[0] === "+";
    if (rule[1] === "@") {
      const bit = this.catalogue.categoryBit(rule.slice(2));
      if (bit === 0) return "unknown";
      for (const command of this.catalogue.commands) {
        if ((command.aclBits & bit) !== 0) this.change(command, isAllowed);
      }
      this.#keepRule(lowerCase(rule.slice(1)), isAllowed);
      return undefined;
    }
    const name = rule.slice(1);
    const bar = name.lastIndexOf("|");
    if (isAllowed && bar >= 0) {
      return this.#allowPart(name, name.slice(0, bar), name.slice(bar + 1));
    }
    return this.#changeNamed(name, isAllowed);
  }

  #changeNamed(name: string, isAllowed: boolean): RuleProblem | undefined {
    const command = this.catalogue.find(name);
    if (command === undefined) return "unknown";
    this.change(command, isAllowed);
    this.#keepRule(command.fullName, isAllowed);
    return undefined;
  }

  /** `+command|subcommand`, or `+command|first-argument` where there are no subcommands. */
  #allowPart(
    name: string,
    commandName: string,
    part: string,
  ): RuleProblem | undefined {
    const command = this.catalogue.find(commandName);
    if (command === undefined) return "unknown";
    if (command.parent !== undefined) return "argumentOfSubcommand";
    if (part === "") return "syntax";
    if (command.subcommands.length > 0) return this.#changeNamed(name, true);
    // What follows a space would be read back as another rule.
    if (hasSpace(part)) return "syntax";
    const known = this.firstArguments.getOrInsert(command.id, []);
    if (!known.some((one) => equalsIgnoringCase(one, part))) known.push(part);
    this.#keepRule(lowerCase(name), true);
    return undefined;
  }
}
