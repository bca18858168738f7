/** Numbers as people read them. */

const UNITS = ["B", "KB", "MB", "GB", "TB"];
const SECONDS = { s: 1, m: 60, h: 3600, d: 86400 } as const;

export function formatCount(count: number): string {
  return count.toLocaleString("en");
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
  return rest === 0 ? start : `${start} ${rest} ${second}`;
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
