/** Users of the ACL: what the server tells of them, and that in words. */

import { toBytes, toText } from "../keys/bytes.ts";
import type { Caller, Reply } from "../session.ts";

/** Rules as ACL GETUSER has them, in one line each. */
export interface Rights {
  /** `-@all +@read -get` */
  readonly commands: string;
  /** `~app:* %R~shared:*` */
  readonly keys: string;
  /** `&news.*` */
  readonly channels: string;
}

export interface AclUser extends Rights {
  readonly name: Uint8Array;
  /** Whether it may log in. */
  readonly isOn: boolean;
  /** Whether any password will do, and none. */
  readonly isPasswordFree: boolean;
  readonly passwordCount: number;
  /** More rights, each of which holds for itself. */
  readonly selectors: readonly Rights[];
}

/** Users that are asked about at once: thousands would hold up the server. */
const BATCH = 100;

/** All users, in the order of their names. */
export async function readUsers(session: Caller): Promise<AclUser[]> {
  const names = (await session.call("ACL", "USERS") as Reply[]).map(toBytes);
  const users: (AclUser | undefined)[] = [];
  for (let at = 0; at < names.length; at += BATCH) {
    const batch = names.slice(at, at + BATCH);
    users.push(
      ...await Promise.all(batch.map((name) => readUser(session, name))),
    );
  }
  return users.filter((user) => user !== undefined);
}

/** Undefined if there is no such user. */
export async function readUser(
  session: Caller,
  name: Uint8Array,
): Promise<AclUser | undefined> {
  const reply = await session.call("ACL", "GETUSER", name);
  if (!(reply instanceof Map)) return undefined;
  const flags = [...reply.get("flags") as Iterable<Reply>];
  return {
    ...readRights(reply),
    name,
    isOn: flags.includes("on"),
    isPasswordFree: flags.includes("nopass"),
    passwordCount: [...reply.get("passwords") as Iterable<Reply>].length,
    selectors: [...(reply.get("selectors") ?? []) as Iterable<Reply>]
      .map((selector) => readRights(selector as Map<Reply, Reply>)),
  };
}

function readRights(fields: ReadonlyMap<Reply, Reply>): Rights {
  const text = (name: string) => {
    const value = fields.get(name) ?? "";
    // Before 7.0, a list of patterns.
    return Array.isArray(value) ? value.map(toText).join(" ") : toText(value);
  };
  return {
    commands: text("commands"),
    keys: text("keys"),
    channels: text("channels"),
  };
}

/** `all`, `none`, `all except @admin`, `@read, ping except get`; other rules as they are. */
export function commandsInWords(rules: string): string {
  const [first, ...others] = rules.split(" ");
  const firstTaken = others.findIndex((rule) => rule.startsWith("-"));
  const count = firstTaken < 0 ? others.length : firstTaken;
  const given = others.slice(0, count);
  const taken = others.slice(count);
  const startsFromAll = first === "+@all";
  // Rules hold in their order: "except" is true only of those at the end.
  if (
    taken.some((rule) => rule.startsWith("+")) ||
    startsFromAll && given.length > 0
  ) return startsFromAll ? rules : others.join(" ");
  const names = (list: string[]) =>
    list.map((rule) => rule.slice(1)).join(", ");
  const start = startsFromAll ? "all" : names(given) || "none";
  if (taken.length === 0 || start === "none") return start;
  return `${start} except ${names(taken)}`;
}

/** `all`, `none`, `app:*, shared:* (read)`. */
export function patternsInWords(rules: string): string {
  if (rules === "") return "none";
  return rules.split(" ").map((rule) => {
    const [, permissions, pattern] = /^(?:%(\w+))?[~&](.*)$/s.exec(rule) ??
      [rule, undefined, rule];
    const text = pattern === "*" ? "all" : pattern;
    if (permissions === undefined || permissions.length > 1) return text;
    return `${text} (${permissions === "R" ? "read" : "write"})`;
  }).join(", ");
}
