/** Compares and intersects permissions. In doubt about two patterns, it allows less. */

import { equalsIgnoringCase } from "../base/byte_string.ts";
import type { AclCommand } from "./catalogue.ts";
import {
  compilePattern,
  type KeyPattern,
  type Pattern,
  READ_WRITE,
} from "./pattern.ts";
import type { Selector } from "./selector.ts";

const EVERYTHING: readonly KeyPattern[] = [
  { ...compilePattern("*"), permissions: READ_WRITE },
];

function keysOf(selector: Selector): readonly KeyPattern[] {
  return selector.isAllKeys ? EVERYTHING : selector.keyPatterns;
}

function channelsOf(selector: Selector): readonly Pattern[] {
  return selector.isAllChannels ? EVERYTHING : selector.channelPatterns;
}

/** Whether a pattern certainly matches all that another does. */
function covers(wide: Pattern, { text }: Pattern): boolean {
  if (wide.text === text) return true;
  if (!/[*?[\\]/.test(text)) return wide.matches(text);
  return /^[^*?[\\]*\*$/.test(wide.text) &&
    text.startsWith(wide.text.slice(0, -1));
}

function narrower(a: Pattern, b: Pattern): Pattern | undefined {
  return covers(a, b) ? b : covers(b, a) ? a : undefined;
}

function allowsArgument(selector: Selector, id: number, text: string): boolean {
  return selector.allowed[id] === 1 ||
    (selector.firstArguments.get(id) ?? []).some((one) =>
      equalsIgnoringCase(one, text)
    );
}

function includes(wide: Selector, narrow: Selector): boolean {
  const { databases } = wide;
  return narrow.allowed.every((bit, id) => bit <= wide.allowed[id]) &&
    [...narrow.firstArguments].every(([id, texts]) =>
      texts.every((text) => allowsArgument(wide, id, text))
    ) &&
    (wide.isAllKeys || !narrow.isAllKeys) &&
    keysOf(narrow).every((key) =>
      keysOf(wide).some((one) =>
        covers(one, key) && (key.permissions & ~one.permissions) === 0
      )
    ) &&
    channelsOf(narrow).every((channel) =>
      channelsOf(wide).some((one) => covers(one, channel))
    ) &&
    (databases === undefined ||
      narrow.databases?.every((db) => databases.includes(db)) === true);
}

/** Whether the selectors of one user certainly allow all that those of another do. */
export function allowsAllOf(
  wide: readonly Selector[],
  narrow: readonly Selector[],
): boolean {
  return narrow.every((selector) =>
    wide.some((one) => includes(one, selector))
  );
}

/** Adds the rules with which `result` allows a command only as far as both others do. */
function restrictCommand(
  result: Selector,
  both: readonly Selector[],
  { id, fullName }: AclCommand,
): void {
  if (both.every(({ allowed }) => allowed[id] === 1)) {
    // The rule that denied its container has denied it too.
    if (result.allowed[id] === 0) result.apply(`+${fullName}`);
    return;
  }
  if (result.allowed[id] === 1 || result.firstArguments.has(id)) {
    result.apply(`-${fullName}`);
  }
  for (const text of both.flatMap((one) => one.firstArguments.get(id) ?? [])) {
    if (both.every((one) => allowsArgument(one, id, text))) {
      result.apply(`+${fullName}|${text}`);
    }
  }
}

function intersect(a: Selector, b: Selector): Selector {
  // The rules that allow fewer commands need fewer exceptions.
  const [countA, countB] = [a, b].map(({ allowed }) =>
    allowed.reduce((sum, bit) => sum + bit, 0)
  );
  const result = (countA < countB ? a : b).copy();
  for (const command of a.catalogue.commands) {
    restrictCommand(result, [a, b], command);
  }
  result.apply(a.isAllKeys && b.isAllKeys ? "allkeys" : "resetkeys");
  for (const one of result.isAllKeys ? [] : keysOf(a)) {
    for (const other of keysOf(b)) {
      const pattern = narrower(one, other);
      const permissions = one.permissions & other.permissions;
      if (pattern === undefined || permissions === 0) continue;
      // Two rules for one pattern would add up to more than either allows.
      const same = result.keyPatterns.findIndex(({ text }) =>
        text === pattern.text
      );
      if (same < 0) result.keyPatterns.push({ ...pattern, permissions });
      else if (permissions === READ_WRITE) {
        result.keyPatterns[same] = { ...pattern, permissions };
      }
    }
  }
  result.apply("resetchannels");
  for (const one of channelsOf(a)) {
    for (
      const { text } of channelsOf(b).flatMap((other) =>
        narrower(one, other) ?? []
      )
    ) {
      result.apply(`&${text}`);
    }
  }
  result.databases =
    a.databases?.filter((db) => b.databases?.includes(db) ?? true) ??
      b.databases;
  return result;
}

/** Returns selectors that allow only what both lists allow, the root first. */
export function commonSelectors(
  a: readonly Selector[],
  b: readonly Selector[],
): Selector[] {
  if (allowsAllOf(a, b)) return [...b];
  if (allowsAllOf(b, a)) return [...a];
  const common: Selector[] = [];
  for (
    const selector of a.flatMap((one) =>
      b.map((other) => intersect(one, other))
    )
  ) {
    if (!allowsAllOf(common, [selector])) common.push(selector);
  }
  return common;
}
