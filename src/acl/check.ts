/** Whether a user may run a command with these arguments. */

import { equalsIgnoringCase, untilNul } from "../base/byte_string.ts";
import type { AclCommand } from "./catalogue.ts";
import type { Pattern } from "./pattern.ts";
import { coversPrefix, overlapsPrefix } from "./prefix.ts";
import type { Selector } from "./selector.ts";
import type { User } from "./user.ts";

/** A key among the arguments, and what is done with it (`READ`, `WRITE`). */
export interface KeyUse {
  readonly index: number;
  readonly permissions: number;
}

/** The keys that an argument stands for, as the name of a search index does. */
export interface PrefixUse extends KeyUse {
  readonly prefixes: readonly string[];
  /** Permission for some of the keys is enough, because the command skips the others. */
  readonly isPartial: boolean;
}

/** A channel among the arguments. */
export interface ChannelUse {
  readonly index: number;
  /** A pattern of channels, as of PSUBSCRIBE. */
  readonly isPattern: boolean;
}

/** A database that a call uses; the argument that names it, or 0. */
export interface DatabaseUse {
  readonly db: number;
  readonly index: number;
}

/** A call as the checks see it. */
export interface AclRequest {
  readonly command: AclCommand;
  /** For one shard's part of a command: one of these must be allowed too. */
  readonly partOf?: readonly AclCommand[] | undefined;
  /** Another node has sent the call, so a shard's part needs no permission of its own. */
  readonly isFromPeer?: boolean;
  /** Number of arguments, the name included. */
  readonly length: number;
  text(index: number): string;
  /** Asked for once at most, and only if they matter. */
  keys(): readonly KeyUse[];
  prefixes?(): readonly PrefixUse[];
  channels(): readonly ChannelUse[];
  databases(): readonly DatabaseUse[];
}

/** Denial: a command, database, key or channel that a user may not use. */
export interface Denial {
  readonly reason: "command" | "database" | "key" | "channel";
  /** The argument that is denied; 0: the command, or the database that it runs in. */
  readonly index: number;
  readonly db?: number;
  /** The prefix of the denied keys, if the argument names an index. */
  readonly prefix?: string;
}

/** Of several denials, one that is further on is told. */
const RANK: Readonly<Record<Denial["reason"], number>> = {
  database: 1,
  command: 2,
  key: 3,
  channel: 4,
};

/**
 * The reason why a user may not do this; undefined if it may. One selector
 * must allow all of it. If none does, the furthest that one of them got is
 * told.
 */
export function findDenial(
  user: User,
  request: AclRequest,
): Denial | undefined {
  let furthest: Denial | undefined = undefined;
  const keysOf = memoized(() => request.keys());
  for (const selector of user.selectors) {
    const denial = denialBy(selector, request, keysOf);
    if (denial === undefined) return undefined;
    if (furthest === undefined || isFurther(denial, furthest)) {
      furthest = denial;
    }
  }
  return furthest;
}

function isFurther(denial: Denial, other: Denial): boolean {
  const difference = RANK[denial.reason] - RANK[other.reason];
  return difference > 0 || difference === 0 && denial.index > other.index;
}

function memoized<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => made ??= make();
}

function denialBy(
  selector: Selector,
  request: AclRequest,
  keysOf: () => readonly KeyUse[],
): Denial | undefined {
  const { databases } = selector;
  if (databases !== undefined) {
    const denied = request.databases().find(({ db }) =>
      !databases.includes(db)
    );
    if (denied !== undefined) return { reason: "database", ...denied };
  }
  if (!allowsCommand(selector, request)) return { reason: "command", index: 0 };
  if (!selector.isAllKeys) {
    for (const { index, permissions } of keysOf()) {
      if (!allowsKey(selector, request.text(index), permissions)) {
        return { reason: "key", index };
      }
    }
    for (const use of request.prefixes?.() ?? []) {
      const prefix = deniedPrefix(selector, use);
      if (prefix !== undefined) {
        return { reason: "key", index: use.index, prefix };
      }
    }
  }
  if (!selector.isAllChannels) {
    for (const { index, isPattern } of request.channels()) {
      const patterns = selector.channelPatterns;
      if (!allowsChannel(patterns, request.text(index), isPattern)) {
        return { reason: "channel", index };
      }
    }
  }
  return undefined;
}

function allowsCommand(selector: Selector, request: AclRequest): boolean {
  const { command, partOf } = request;
  if (partOf !== undefined && !selector.isAllCommands) {
    // Only the client's own node has the first argument, and has checked it.
    const isAllowed = partOf.some(({ id }) =>
      selector.allowed[id] === 1 ||
      request.isFromPeer && selector.firstArguments.has(id)
    );
    if (!isAllowed || request.isFromPeer) return isAllowed;
  }
  if (
    selector.isAllCommands || selector.allowed[command.id] === 1 ||
    selector.catalogue.isForAnybody(command)
  ) return true;
  const known = selector.firstArguments.get(command.id);
  if (known === undefined || request.length < 2) return false;
  const given = untilNul(request.text(1));
  return known.some((one) => equalsIgnoringCase(one, given));
}

function allowsKey(
  selector: Selector,
  key: string,
  permissions: number,
): boolean {
  return selector.keyPatterns.some((pattern) =>
    (pattern.permissions & permissions) === permissions && pattern.matches(key)
  );
}

function deniedPrefix(
  { keyPatterns }: Selector,
  { prefixes, permissions, isPartial }: PrefixUse,
): string | undefined {
  const suffices = isPartial ? overlapsPrefix : coversPrefix;
  const isAllowed = (prefix: string): boolean =>
    keyPatterns.some((pattern) =>
      (pattern.permissions & permissions) === permissions &&
      suffices(pattern.text, prefix)
    );
  if (isPartial && prefixes.some(isAllowed)) return undefined;
  return prefixes.find((prefix) => !isAllowed(prefix));
}

/**
 * Whether a channel is among these. A pattern of channels must be one of them,
 * word for word.
 */
export function allowsChannel(
  patterns: readonly Pattern[],
  channel: string,
  isPattern: boolean,
): boolean {
  if (!isPattern) return patterns.some((pattern) => pattern.matches(channel));
  const given = untilNul(channel);
  return patterns.some(({ text }) => text === given);
}

/**
 * Whether a user may run this and use any key whatever in this way: what SORT
 * asks before it follows patterns to keys that are no arguments.
 */
export function mayUseAllKeys(
  user: User,
  request: AclRequest,
  permissions: number,
): boolean {
  return usableKeys(user, request, permissions).patterns.includes("*");
}

/** Tests a key. It passes those that match one of its patterns. */
export interface KeyTest {
  (key: string): boolean;
  readonly patterns: readonly string[];
}

/** Tests keys that a call finds by itself against the selectors that allow the call, as they are now. */
export function usableKeys(
  user: User,
  request: AclRequest,
  permissions: number,
): KeyTest {
  const keysOf = memoized(() => request.keys());
  const patterns = user.selectors
    .filter((selector) => denialBy(selector, request, keysOf) === undefined)
    .flatMap(({ isAllKeys, keyPatterns }): readonly Pattern[] =>
      isAllKeys
        ? [{ text: "*", matches: () => true }]
        : keyPatterns.filter((one) =>
          (one.permissions & permissions) === permissions
        )
    );
  return Object.assign(
    (key: string) => patterns.some((pattern) => pattern.matches(key)),
    { patterns: patterns.map(({ text }) => text) },
  );
}

/**
 * The channels that subscribers may still listen to when a user becomes
 * another; undefined if nothing they could listen to is taken away.
 */
export function channelsThatRemain(
  user: User,
  becoming: User,
): readonly Pattern[] | undefined {
  if (becoming.selectors.some((one) => one.isAllChannels)) return undefined;
  const left = becoming.selectors.flatMap((one) => one.channelPatterns);
  const isNoneLost = user.selectors.every((one) =>
    !one.isAllChannels &&
    one.channelPatterns.every(({ text }) =>
      left.some((pattern) => pattern.text === text)
    )
  );
  return isNoneLost ? undefined : left;
}
