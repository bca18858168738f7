/** Helpers for the tests of strings, bitmaps and HyperLogLogs. */

import assert from "node:assert/strict";
import {
  type Case,
  checkOutcomes,
  NOW_MS,
  TypeServer,
} from "../_type_server.ts";

export function startStrings(): Promise<TypeServer> {
  return TypeServer.start({}, "usual");
}

/** Declares a test of cases; see {@linkcode checkOutcomes}. */
export function check(name: string, cases: readonly Case[]): void {
  checkOutcomes(name, cases, { events: "usual" });
}

/** The encoding, expiry and value of those keys that exist. */
export function snapshot(
  { server: { core } }: TypeServer,
  keys: readonly string[],
): Map<string, string> {
  const { x } = core;
  const found = new Map<string, string>();
  for (const key of keys) {
    const entry = x.find(0, core.putText(key), key.length);
    if (entry === 0) continue;
    const ptr = x.stringView(entry);
    const value = core.text(ptr, x.stringViewLength());
    assert.equal(x.stringLength(entry) >>> 0, value.length);
    const when = Number(x.expiryOf(entry));
    const expiry = when < 0 ? "never" : `after ${when - NOW_MS} ms`;
    found.set(key, `${x.entryEncoding(entry)} ${expiry} ${value}`);
  }
  return found;
}

const PAGE_BYTES = 65536;

/** Leaves the core about `bytes` of memory that it does not have yet. */
export function limitMemory(
  { server: { core: { x } } }: TypeServer,
  bytes: number,
): void {
  x.memoryLimitPages(Math.ceil((x.memoryReserved() + bytes) / PAGE_BYTES));
}
