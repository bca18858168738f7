/** The value of `--time`, in the forms that people, `date` and logs write. */

import { UsageError } from "../../base/tool_options.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const DATE_TIME =
  /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d\d?)(:\d\d(?::\d\d(?:\.\d{1,9})?)?)(?: ?(Z|UTC|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?))?$/;
const UNIX_SECONDS = /^\d{9,10}(?:\.\d{1,3})?$/;

/** Returns how far a time zone is ahead of UTC at a moment, in milliseconds. */
type Zone = (timeMs: number) => number;

const LOCAL: Zone = (timeMs) =>
  -new Date(timeMs).getTimezoneOffset() * MINUTE_MS;

function fixedZone(text: string): Zone {
  const [hours = 0, minutes = 0] = text.match(/\d\d/g)?.map(Number) ?? [];
  const sign = text.startsWith("-") ? -1 : 1;
  return () => sign * (hours * 60 + minutes) * MINUTE_MS;
}

function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString().split("T")[0];
}

/** A time without a date is today's, and one without a zone is local. Throws `UsageError`. */
export function parsePointMs(
  text: string,
  nowMs: number,
  local: Zone = LOCAL,
): number {
  if (UNIX_SECONDS.test(text)) return Math.round(Number(text) * 1000);
  const [, givenDate, hours = "", rest, zoneText] = DATE_TIME.exec(text) ?? [];
  const zone = zoneText === undefined ? local : fixedZone(zoneText);
  const date = givenDate ?? dateOf(nowMs + zone(nowMs));
  const wallMs = Date.parse(`${date}T${hours.padStart(2, "0")}${rest}Z`);
  // The parser turns 31 February into a day of March.
  if (!(wallMs >= 0) || dateOf(wallMs) !== date) {
    throw new UsageError(
      "--time must be a time such as 14:02 or 2026-03-01T14:02:00Z, or Unix seconds",
    );
  }
  // When the clocks change, a local time occurs twice or not at all.
  const offsets = new Set([zone(wallMs - DAY_MS), zone(wallMs + DAY_MS)]);
  const times = [...offsets].map((offsetMs) => wallMs - offsetMs)
    .filter((timeMs) => timeMs + zone(timeMs) === wallMs);
  if (times.length === 1) return times[0];
  throw new UsageError(
    `--time ${text} falls into a change of the local clocks. Add a zone, such as Z or +01:00`,
  );
}
