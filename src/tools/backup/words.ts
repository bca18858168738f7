/** Times, names and progress as people read them. */

import { megabytes, quoted } from "../common/words.ts";

const BAR_COLUMNS = 24;
const KEY_BYTES_SHOWN = 200;
const SHORT_ID_LENGTH = 8;
/** The name that stands for the only shard of a server that is not in a cluster. */
export const STANDALONE = "server";

/** `2026-03-01T14:02:00.000Z`, which `--time` accepts. */
export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/** Two such times with `to` between them. */
export function windowText(
  { startMs, endMs }: { startMs: number; endMs: number },
): string {
  return `${timeText(startMs)} to ${timeText(endMs)}`;
}

/** `the server`, or `shard 3fa9c1d2`. */
export function shardText(shard: string): string {
  return shard === STANDALONE
    ? "the server"
    : `shard ${shard.slice(0, SHORT_ID_LENGTH)}`;
}

/** A key in quotes, with its control characters escaped. */
export function keyText(name: Uint8Array): string {
  const rest = name.length > KEY_BYTES_SHOWN ? "..." : "";
  return quoted(name.subarray(0, KEY_BYTES_SHOWN)) + rest;
}

/** A progress bar for bytes, or only their number if the total is 0 because it is unknown. */
export function progressText(
  label: string,
  doneBytes: number,
  totalBytes: number,
): string {
  if (totalBytes === 0) return `${label}: ${megabytes(doneBytes)}`;
  const amounts = `${megabytes(doneBytes)} of ${megabytes(totalBytes)}`;
  return `${label}: ${barText(doneBytes / totalBytes)} ${amounts}`;
}

/** `[######------]  50%` */
export function barText(fraction: number): string {
  const share = Math.min(1, fraction);
  const bar = "#".repeat(Math.floor(share * BAR_COLUMNS));
  const percent = `${Math.floor(share * 100)}`.padStart(3);
  return `[${bar.padEnd(BAR_COLUMNS, "-")}] ${percent}%`;
}
