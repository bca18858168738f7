/** SCAN, BLESS SCAN and KEYS over all shards, which miss no key whichever slots move meanwhile. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { bulkOf, isError } from "../../base/resp/replies.ts";
import { sleep } from "../../base/sleep.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import type { Shards } from "./subrequests.ts";
import { arrayOf, elements, errorReply, join } from "./joined_replies.ts";
import {
  BLESSED,
  isAtTarget,
  readSlotCursor,
  slotCursorText,
  startOf,
} from "./slot_cursor.ts";
import { RETRY_TIMEOUT_MS, UNSETTLED } from "./unavailable.ts";

const STEP = ["cluster", "scanstep"].map(toBytes);
const END = arrayOf([toBytes("$1\r\n0\r\n"), arrayOf([])]);
const KEYS_AT_ONCE = "10000";
const RETRY_MS = 10;

/** A command, or its arguments. */
export type Words = readonly Uint8Array[];

/** Resolves to the reply of each shard. */
export function runInAll({ map, run }: Shards, command: Words): Promise<Words> {
  return Promise.all(map.places.map(({ slot }) => run(slot, command)));
}

/** One step of a scan, at the node that has the cursor's slot. The arguments begin with the cursor. */
export async function scanSlots(
  [text, ...options]: Words,
  shards: Shards,
  isBlessed: boolean = false,
): Promise<Uint8Array> {
  const step = isBlessed ? [...STEP, toBytes(BLESSED)] : STEP;
  let cursor = readSlotCursor(fromBytes(text));
  if (cursor === undefined) return errorReply("ERR invalid cursor");
  for (; cursor.slot < SLOT_COUNT; cursor = startOf(cursor.slot + 1)) {
    const target = shards.map.scannerOf(cursor.slot, isAtTarget(cursor));
    if (target === undefined) continue;
    const words = [...step, toBytes(slotCursorText(cursor)), ...options];
    return await shards.run(target, words);
  }
  return END;
}

/** Asks all shards at once, and scans instead if a slot may have moved between their answers. */
export async function listKeys(
  command: Words,
  shards: Shards,
): Promise<Uint8Array> {
  const before = await runInAll(shards, STEP);
  const error = before.find(isError);
  if (error !== undefined) return error;
  const stamps = before.map((one) => fromBytes(bulkOf(one)!).split(" "));
  const isAgreed = stamps.every(([, sum]) => sum === stamps[0][1]) &&
    stamps.reduce((all, [count]) => all + Number(count), 0) ===
      shards.map.slotCount;
  if (isAgreed && !shards.map.hasOpenSlots) {
    const replies = await runInAll(shards, command);
    const after = await runInAll(shards, STEP);
    if (String(after) === String(before)) return join(replies, "elements");
  }
  return await scanKeys(command[1], shards);
}

async function scanKeys(
  pattern: Uint8Array,
  shards: Shards,
): Promise<Uint8Array> {
  const options = ["MATCH", fromBytes(pattern), "COUNT", KEYS_AT_ONCE];
  const keys = new Map<string, Uint8Array>();
  let cursor = "0";
  let stalledMs = 0;
  do {
    const reply = await scanSlots([cursor, ...options].map(toBytes), shards);
    if (isError(reply)) return reply;
    const [next, found] = elements(reply);
    for (const key of elements(found)) keys.set(fromBytes(key), key);
    const before = cursor;
    cursor = fromBytes(bulkOf(next)!);
    // The nodes disagree about the slot's owner.
    stalledMs = cursor === before && cursor !== "0" ? stalledMs + RETRY_MS : 0;
    if (stalledMs > RETRY_TIMEOUT_MS) return errorReply(UNSETTLED);
    if (stalledMs > 0) await sleep(RETRY_MS);
  } while (cursor !== "0");
  return arrayOf([...keys.values()]);
}
