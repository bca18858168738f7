/** Numbers as people read them. */

const UNITS = ["B", "KB", "MB", "GB", "TB"];
const SECONDS = { s: 1, m: 60, h: 3600, d: 86400 } as const;

/** From so many days on, the hours are left out, so that a duration fits its column. */
const DAYS_ALONE = 100;

export function formatCount(count: number): string {
  return count.toLocaleString("en");
}

/**
 * A measurement with all its digits: `8,300,000,000`, `0.00042`, `1.5e-9`. Numbers that
 * are given the same `magnitude` get the same notation.
 */
export function formatNumber(
  value: number,
  magnitude: number = Math.abs(value),
): string {
  if (value === 0) return "0";
  return magnitude >= 1e-6 && magnitude < 1e16
    ? value.toLocaleString("en", { maximumSignificantDigits: 21 })
    : value.toExponential();
}

/** A share from 0 to 1 as `12.5 %`. Only none reads as 0, and only all as 100. */
export function formatPercent(share: number): string {
  if (share > 0 && share < 0.001) return "< 0.1 %";
  if (share > 0.999 && share < 1) return "> 99.9 %";
  return `${(share * 100).toFixed(1)} %`;
}

/** `1 key`, `1,200 keys`. */
export function formatCounted(
  count: number,
  singular: string,
  plural = `${singular}s`,
): string {
  return `${formatCount(count)} ${count === 1 ? singular : plural}`;
}

/** `2031-05-09 14:05:09.123`, in the browser's time zone. */
export function formatDateTime(time: Date): string {
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000);
  return local.toISOString().replace("T", " ").replace("Z", "");
}

/** `512 B`, `1.4 KB`, `23 MB`: two digits at least, in steps of 1024. */
export function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  const digits = unit > 0 && value < 9.95 ? 1 : 0;
  return `${value.toFixed(digits)} ${UNITS[unit]}`;
}

/** The two largest units of a time in seconds: `3 d 4 h`, `2 min 5 s`, `0.3 s`. */
export function formatDuration(seconds: number): string {
  if (seconds > 0 && seconds < 0.1) return `${Math.ceil(seconds * 1000)} ms`;
  if (seconds < 10) return `${Math.max(0, seconds).toFixed(1)} s`;
  const whole = Math.floor(seconds);
  if (whole < SECONDS.m) return `${whole} s`;
  const [large, small, first, second] = whole < SECONDS.h
    ? [SECONDS.m, SECONDS.s, "min", "s"] as const
    : whole < SECONDS.d
    ? [SECONDS.h, SECONDS.m, "h", "min"] as const
    : [SECONDS.d, SECONDS.h, "d", "h"] as const;
  const rest = Math.floor(whole % large / small);
  const start = `${formatCount(Math.floor(whole / large))} ${first}`;
  return rest === 0 || whole >= DAYS_ALONE * SECONDS.d
    ? start
    : `${start} ${rest} ${second}`;
}

/** Seconds of `90`, `90s`, `1h 30 min`, `7 days`; undefined if it is no such time. */
export function parseDuration(text: string): number | undefined {
  const parts = [
    ...text.toLowerCase().matchAll(
      /\s*(\d+(?:\.\d+)?)\s*(d(?:ays?)?|h(?:ours?)?|m(?:in(?:utes?)?)?|s(?:ec(?:onds?)?)?|)(?![a-z])\s*/gy,
    ),
  ];
  const length = parts.reduce((sum, [part]) => sum + part.length, 0);
  if (parts.length === 0 || length !== text.length) return undefined;
  return parts.reduce(
    (sum, [, count, unit]) =>
      sum + Number(count) * SECONDS[(unit[0] ?? "s") as keyof typeof SECONDS],
    0,
  );
}
