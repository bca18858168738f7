/** JSON documents as a tree. Numbers keep the digits that the server has. */

import type { Caller } from "../session.ts";
import { toText } from "./bytes.ts";

/** A number with more digits than JavaScript keeps. */
export class ExactNumber {
  constructor(readonly digits: string) {}
}

export type JsonValue =
  | null
  | boolean
  | number
  | string
  | ExactNumber
  | JsonValue[]
  | { [name: string]: JsonValue };

/** Parses a document as JSON.GET replies it. */
export function parseDocument(text: string): JsonValue {
  return JSON.parse(text, (_name, value, context?: { source?: string }) => {
    const source = context?.source;
    return typeof value === "number" && source !== undefined &&
        !Number.isSafeInteger(value) && String(value) !== source
      ? new ExactNumber(source)
      : value;
  });
}

/** The document of a key; null if there is none. */
export async function readDocument(
  caller: Caller,
  key: Uint8Array,
): Promise<JsonValue> {
  return parseDocument(toText(await caller.call("JSON.GET", key)));
}

/** The memory that a document takes; 0 if the user may not ask. */
export async function documentBytes(
  caller: Caller,
  key: Uint8Array,
): Promise<number> {
  return Number(await caller.call("JSON.DEBUG", "MEMORY", key).catch(() => 0));
}

/** The children of a value with their names or places; undefined if it has none. */
export function childrenOf(
  value: JsonValue,
): readonly (readonly [string | number, JsonValue])[] | undefined {
  if (Array.isArray(value)) return value.map((each, i) => [i, each]);
  return value !== null && typeof value === "object" &&
      !(value instanceof ExactNumber)
    ? Object.entries(value)
    : undefined;
}

/** A value without children, as JSON has it. */
export function showScalar(value: JsonValue): string {
  return value instanceof ExactNumber ? value.digits : JSON.stringify(value);
}

/** A path of JSONPath that leads to one value only. */
export function pathOf(steps: readonly (string | number)[]): string {
  return `$${steps.map((step) => `[${JSON.stringify(step)}]`).join("")}`;
}

/** JSON for a field that a value is edited in. */
export function formatDocument(value: JsonValue, indent = ""): string {
  const children = childrenOf(value);
  if (children === undefined) return showScalar(value);
  const [open, close] = Array.isArray(value) ? ["[", "]"] : ["{", "}"];
  if (children.length === 0) return open + close;
  const inner = `${indent}  `;
  const lines = children.map(([name, child]) => {
    const label = Array.isArray(value) ? "" : `${JSON.stringify(name)}: `;
    return `${inner}${label}${formatDocument(child, inner)}`;
  });
  return `${open}\n${lines.join(",\n")}\n${indent}${close}`;
}
