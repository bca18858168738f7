/** The handler that `HSCAN`, `SSCAN` and `ZSCAN` share. */

import type { Exports } from "../core/mod.ts";
import { boundedWork } from "../framework/bounded_work.ts";
import { type Call, WRONG } from "../framework/call.ts";
import {
  ELEMENT_CURSOR_BITS,
  readScanCursor,
  readScanOptions,
} from "../framework/scan_options.ts";
import { OutOfMemory } from "../keyspace/mod.ts";

/** The parts of a scan that depend on the type. */
export interface ElementScan {
  readonly type: number;
  /** The options besides `MATCH` and `COUNT`, as flags of `readScanOptions`. */
  readonly optionFlags: number;
  /** Collects about `count` elements in the core, and returns the next cursor. */
  run(x: Exports, entry: number, cursor: number, count: number): number;
  /** Replies with the collected elements that match a pattern. A length of -1 matches all. */
  reply(
    call: Call,
    entry: number,
    ptr: number,
    length: number,
    hasValues: boolean,
  ): void;
}

/** Replies with the next cursor and some elements of the collection at argument 1. */
export function scanElements(call: Call, scan: ElementScan): void {
  const { reply, x } = call;
  const cursor = readScanCursor(call, 2, ELEMENT_CURSOR_BITS);
  if (cursor === undefined) return;
  const entry = call.lookupReadOf(1, scan.type);
  if (entry === WRONG) return;
  if (entry === 0) {
    // As in Redis, the options are not read if the key is missing.
    reply.array(2);
    reply.text("0");
    reply.array(0);
    return;
  }
  const options = readScanOptions(call, 3, scan.optionFlags);
  if (options === undefined) return;
  const { pattern, count, isBare } = options;
  const next = boundedWork(call, () => {
    const next = scan.run(x, entry, cursor, count);
    // A full scan must return every element, so none may be left out.
    if (x.emittedWasLost() !== 0) throw new OutOfMemory();
    return next;
  });
  reply.array(2);
  reply.text(String(next));
  const ptr = pattern === 0 ? 0 : call.argPtr(pattern);
  const length = pattern === 0 ? -1 : call.argLength(pattern);
  scan.reply(call, entry, ptr, length, !isBare);
}
