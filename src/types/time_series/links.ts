/**
 * The links between a series and its compactions. Both ends name each other by key, and a
 * link counts only while they agree. Deleting or expiring a key therefore breaks its
 * links without any work, and restoring it under the same name mends them.
 */

import { allOrNone } from "../../framework/all_or_none.ts";
import { type Call } from "../../framework/call.ts";
import { FLAG_BITS } from "../../framework/entries.ts";
import { type Exports, TYPE_TIME_SERIES } from "../../core/mod.ts";
import { TEXT_HEADER_BYTES, textLength } from "./settings.ts";

/** A rule, and the entry at the other end of it; 0 if the link is broken. */
export interface Link {
  readonly rule: number;
  readonly other: number;
}

const NO_LINKS: readonly Link[] = [];

/** Whether a key may be linked with an entry: in a cluster, they must share a slot. */
export function mayLink(
  { services, x }: Call,
  entry: number,
  key: number,
  length: number,
): boolean {
  return services.cluster === undefined ||
    x.keySlot(key, length) ===
      x.keySlot(x.entryKey(entry), x.entryKeyLength(entry));
}

/** Whether a text is the key of an entry. */
function names({ core, x }: Call, text: number, entry: number): boolean {
  const length = x.entryKeyLength(entry);
  return text !== 0 && textLength(core, text) === length &&
    x.bytesEqual(text + TEXT_HEADER_BYTES, x.entryKey(entry), length) !== 0;
}

/** The other series that a text of an entry names, or 0. */
function findSeries(call: Call, entry: number, text: number): number {
  const { core, db, keyspace, x } = call;
  const key = text + TEXT_HEADER_BYTES;
  const length = textLength(core, text);
  if (names(call, text, entry) || !mayLink(call, entry, key, length)) return 0;
  const found = (call.entry.flagBits & FLAG_BITS.write) !== 0
    ? keyspace.lookupWrite(db, key, length)
    : keyspace.peek(db, key, length);
  return found !== 0 && x.entryType(found) === TYPE_TIME_SERIES ? found : 0;
}

export function rulesOf(x: Exports, entry: number): number[] {
  const rules: number[] = [];
  for (let rule = x.tsFirstRule(entry); rule !== 0; rule = x.tsNextRule(rule)) {
    rules.push(rule);
  }
  return rules;
}

/** All rules of a series with their destinations. It looks up keys, so it precedes any change. */
export function destinationsOf(call: Call, entry: number): readonly Link[] {
  const { x } = call;
  if (x.tsFirstRule(entry) === 0) return NO_LINKS;
  return rulesOf(x, entry).map((rule) => {
    const found = findSeries(call, entry, x.tsRuleDestination(rule));
    const isLinked = found !== 0 && names(call, x.tsSource(found), entry);
    return { rule, other: isLinked ? found : 0 };
  });
}

export function isIntact({ other }: Link): boolean {
  return other !== 0;
}

/** The rule that writes to a series, and its source; undefined if the series is no compaction. */
export function sourceOf(call: Call, entry: number): Link | undefined {
  const { x } = call;
  const text = x.tsSource(entry);
  const other = text === 0 ? 0 : findSeries(call, entry, text);
  if (other === 0) return undefined;
  const rule = rulesOf(x, other)
    .find((rule) => names(call, x.tsRuleDestination(rule), entry));
  return rule === undefined ? undefined : { rule, other };
}

/** The keys at the other ends of a series' intact links. */
export function linkedSeries(call: Call, entry: number): string[] {
  const source = sourceOf(call, entry);
  return [...source ? [source] : [], ...destinationsOf(call, entry)]
    .filter(isIntact).map(({ other }) => keyOf(call, other));
}

/** The keys that a series names, also in links that are broken. */
export function namedSeries({ core, x }: Call, entry: number): string[] {
  const rules = rulesOf(x, entry).map((rule) => x.tsRuleDestination(rule));
  return [x.tsSource(entry), ...rules].filter((text) => text !== 0)
    .map((text) => core.text(text + TEXT_HEADER_BYTES, textLength(core, text)));
}

export function keyOf({ core, x }: Call, entry: number): string {
  return core.text(x.entryKey(entry), x.entryKeyLength(entry));
}

/** Sends a keyspace event for an entry's key. */
export function notifyEntry(call: Call, event: string, entry: number): void {
  const { db, keyspace, x } = call;
  if (!keyspace.hasListeners) return;
  const eventClass = event === "new" ? "new" : "module";
  const length = x.entryKeyLength(entry);
  keyspace.notify(eventClass, event, db, x.entryKey(entry), length);
}

/** `RENAME`: the other ends of the series' links follow it, and broken links are dropped. */
export function renameSeries(
  call: Call,
  entry: number,
  moveInCore: () => number,
): number {
  const { db, x } = call;
  if (x.tsSource(entry) === 0 && x.tsFirstRule(entry) === 0) {
    return moveInCore();
  }
  const [key, length] = [call.argPtr(2), call.argLength(2)];
  const replaced = x.find(db, key, length);
  const staysNear = mayLink(call, entry, key, length);
  const survives = ({ other }: Link): boolean =>
    other !== 0 && other !== replaced && staysNear;
  const source = sourceOf(call, entry);
  const destinations = destinationsOf(call, entry);
  let moved = 0;
  allOrNone(call, () => {
    if (source !== undefined && survives(source)) {
      x.tsSetRuleDestination(source.rule, key, length);
      x.touched(db, source.other, 1);
    } else x.tsSetSource(entry, 0, 0);
    for (const link of destinations) {
      if (survives(link)) {
        x.tsSetSource(link.other, key, length);
        x.touched(db, link.other, 1);
      } else x.tsRemoveRule(entry, link.rule);
    }
    moved = moveInCore();
    return moved === 0 ? -1 : 0;
  });
  return moved;
}

/** `COPY`: the copy has no links. */
export function copySeries(
  call: Call,
  entry: number,
  copyInCore: () => number,
): number {
  const { x } = call;
  if (x.tsSource(entry) === 0 && x.tsFirstRule(entry) === 0) {
    return copyInCore();
  }
  let copy = 0;
  allOrNone(call, () => {
    copy = copyInCore();
    if (copy === 0) return -1;
    x.tsSetSource(copy, 0, 0);
    for (const rule of rulesOf(x, copy)) x.tsRemoveRule(copy, rule);
    return 0;
  });
  return copy;
}
