/** The settings and labels of a series in the core. */

import type { Call } from "../../framework/call.ts";
import {
  type Core,
  type Exports,
  TS_POLICY_BLOCK,
  TS_POLICY_FIRST,
  TS_POLICY_LAST,
  TS_POLICY_MAX,
  TS_POLICY_MIN,
  TS_POLICY_NONE,
  TS_POLICY_SUM,
} from "../../core/mod.ts";
import type { Label } from "./label.ts";

/** The numbers of the duplicate policies in the core. */
const POLICY_NUMBERS = {
  block: TS_POLICY_BLOCK,
  last: TS_POLICY_LAST,
  first: TS_POLICY_FIRST,
  min: TS_POLICY_MIN,
  max: TS_POLICY_MAX,
  sum: TS_POLICY_SUM,
} as const;

export type PolicyName = keyof typeof POLICY_NUMBERS;

export const POLICIES = Object.keys(POLICY_NUMBERS) as readonly PolicyName[];

/** The settings that `TS.ALTER` can change, except the labels. */
export interface Settings {
  readonly retentionMs: bigint;
  readonly chunkSize: number;
  /** Undefined for a series that Redis has created without one. */
  readonly policy: PolicyName | undefined;
  readonly ignoreMs: bigint;
  readonly ignoreValue: number;
}

/** A text in the core is a 32-bit length and its bytes. */
export const TEXT_HEADER_BYTES = 4;

export function textLength({ u8 }: Core, text: number): number {
  const at = text >>> 0;
  return u8[at] | u8[at + 1] << 8 | u8[at + 2] << 16 | u8[at + 3] << 24;
}

export function readText(core: Core, text: number): string {
  return core.text(text + TEXT_HEADER_BYTES, textLength(core, text));
}

/** Copies a byte string to the scratch area. Throws `OutOfMemory`. */
export function putText({ core, keyspace }: Call, text: string): number {
  return keyspace.need(core.putText(text));
}

export function policyNumber(policy: PolicyName | undefined): number {
  return policy === undefined ? TS_POLICY_NONE : POLICY_NUMBERS[policy];
}

export function policyOfNumber(number: number): PolicyName | undefined {
  return POLICIES.find((name) => POLICY_NUMBERS[name] === number);
}

export function settingsOf(x: Exports, entry: number): Settings {
  return {
    retentionMs: x.tsRetention(entry),
    chunkSize: x.tsChunkSize(entry),
    policy: policyOfNumber(x.tsPolicy(entry)),
    ignoreMs: x.tsIgnoreTime(entry),
    ignoreValue: x.tsIgnoreValue(entry),
  };
}

/** Replaces the settings, within `allOrNone`. */
export function configure(x: Exports, entry: number, settings: Settings): void {
  const { retentionMs, chunkSize, policy, ignoreMs, ignoreValue } = settings;
  const number = policyNumber(policy);
  x.tsConfigure(entry, retentionMs, chunkSize, number, ignoreMs, ignoreValue);
}

/** The labels, in the order in which they were given. */
export function labelsOf(core: Core, entry: number): Label[] {
  const block = core.x.tsLabels(entry) >>> 0;
  const labels: Label[] = [];
  if (block === 0) return labels;
  let at = block + TEXT_HEADER_BYTES;
  const end = at + textLength(core, block);
  const next = (): string => {
    const text = readText(core, at);
    at += TEXT_HEADER_BYTES + text.length;
    return text;
  };
  while (at < end) labels.push([next(), next()]);
  return labels;
}

/** Replaces the labels, within `allOrNone`. */
export function setLabels(
  { core, keyspace, x }: Call,
  entry: number,
  labels: readonly Label[],
): void {
  const texts = labels.flat();
  const bytes = texts.reduce(
    (sum, text) => sum + TEXT_HEADER_BYTES + text.length,
    0,
  );
  const start = keyspace.need(core.scratch(bytes));
  const { u8 } = core;
  let at = start >>> 0;
  for (const text of texts) {
    for (let i = 0; i < TEXT_HEADER_BYTES; i++) u8[at++] = text.length >> 8 * i;
    for (let i = 0; i < text.length; i++) u8[at++] = text.charCodeAt(i);
  }
  x.tsSetLabels(entry, start, bytes);
}

/** Replies with labels: pairs in RESP2, a map in RESP3. An undefined value is null. */
export function replyLabels(
  { reply, x }: Call,
  labels: readonly (readonly [string, string | undefined])[],
): void {
  const isMap = x.replyProtocol() === 3;
  if (isMap) reply.map(labels.length);
  else reply.array(labels.length);
  for (const [name, value] of labels) {
    if (!isMap) reply.array(2);
    reply.text(name);
    if (value === undefined) reply.null();
    else reply.text(value);
  }
}
