/**
 * Export and import of keys. A file has a JSON object per line:
 * `{"key":"user:1","expiresAt":1800000000000,"dump":"…"}`. The name is escaped as in the
 * console, the time is in Unix milliseconds or absent, and the dump is DUMP's, in Base64.
 */

import * as byteString from "../../src/base/byte_string.ts";
import { type Caller, ReplyError } from "../session.ts";
import { escapeBytes, showInLine, toBytes } from "./bytes.ts";
import type { Exported } from "./parse_export.ts";
import type { Pace } from "./slices.ts";

/** Keys whose commands are under way together. */
const BATCH_KEYS = 100;
/** A page must hold a file in its memory. */
export const FILE_BYTES_MAX = 256 * 1024 * 1024;
const PROBLEMS_KEPT = 5;

/** Undefined if the key is gone. */
async function lineOf(
  caller: Caller,
  name: Uint8Array,
): Promise<string | undefined> {
  const [time, dump] = await Promise.all([
    caller.call("PEXPIRETIME", name),
    caller.call("DUMP", name),
  ]);
  if (dump === null) return undefined;
  const expiresAt = Number(time) > 0 ? Number(time) : undefined;
  const key = escapeBytes(name);
  return `${
    JSON.stringify({
      key,
      expiresAt,
      dump: btoa(byteString.fromBytes(toBytes(dump))),
    })
  }\n`;
}

/** The lines of a file with these keys. Rejects if it would be too large, or a key cannot be read. */
export async function exportKeys(
  caller: Caller,
  names: readonly Uint8Array[],
  pace: Pace,
  onProgress: (count: number) => void,
): Promise<string[]> {
  const lines: string[] = [];
  let bytes = 0;
  for (let at = 0; at < names.length && !pace.isStopped; at += BATCH_KEYS) {
    const batch = names.slice(at, at + BATCH_KEYS);
    for (
      const line of await Promise.all(batch.map((one) => lineOf(caller, one)))
    ) {
      if (line === undefined) continue;
      bytes += line.length;
      lines.push(line);
    }
    if (bytes > FILE_BYTES_MAX) {
      throw new Error(
        "These keys take more than 256 MiB. Export fewer, or use aikv-backup.",
      );
    }
    onProgress(lines.length);
  }
  return lines;
}

/** The outcome of an import, so far. */
export interface Imported {
  count: number;
  /** Keys that existed, and were left as they are. */
  keptCount: number;
  /** Keys whose time has passed. */
  expiredCount: number;
  failedCount: number;
  /** The first failures. */
  readonly problems: string[];
}

/** Leaves out the keys whose time has passed, since `RESTORE` would delete those they replace. */
export async function importKeys(
  caller: Caller,
  keys: readonly Exported[],
  replaces: boolean,
  pace: Pace,
  onProgress: (imported: Imported) => void,
): Promise<void> {
  const imported: Imported = {
    count: 0,
    keptCount: 0,
    expiredCount: 0,
    failedCount: 0,
    problems: [],
  };
  const restore = async (
    { name, expiresAt, dump }: Exported,
  ): Promise<void> => {
    if (expiresAt > 0 && expiresAt <= Date.now()) {
      return void imported.expiredCount++;
    }
    const options = ["ABSTTL", ...replaces ? ["REPLACE"] : []];
    try {
      await caller.call("RESTORE", name, expiresAt, dump, ...options);
      imported.count++;
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      if (error.code === "BUSYKEY") imported.keptCount++;
      else if (imported.failedCount++ < PROBLEMS_KEPT) {
        imported.problems.push(`${showInLine(name)}: ${error.message}`);
      }
    }
  };
  onProgress({ ...imported });
  for (let at = 0; at < keys.length && !pace.isStopped; at += BATCH_KEYS) {
    await Promise.all(keys.slice(at, at + BATCH_KEYS).map(restore));
    onProgress({ ...imported });
  }
}
