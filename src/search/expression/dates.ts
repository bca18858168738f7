/** C's `strftime` and `strptime`, in UTC and the C locale. */

/** A longer pattern or result gives null. */
const TEXT_BYTES_MAX = 1023;
const DAY_MS = 86_400_000;

const WEEKDAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday"
  .split(" ");
const MONTHS =
  "January February March April May June July August September October November December"
    .split(" ");

/** Conversions that stand for others. */
const SHORTHANDS: Record<string, string | undefined> = {
  c: "%a %b %e %H:%M:%S %Y",
  D: "%m/%d/%y",
  F: "%Y-%m-%d",
  h: "%b",
  n: "\n",
  r: "%I:%M:%S %p",
  R: "%H:%M",
  t: "\t",
  T: "%H:%M:%S",
  x: "%m/%d/%y",
  X: "%H:%M:%S",
};

function expanded(pattern: string): string {
  return pattern.replace(/%(.)/gs, (all, letter) => SHORTHANDS[letter] ?? all);
}

/** The date of a Unix time in seconds, if the calendar reaches that far. */
export function dateOf(seconds: number): Date | undefined {
  const date = new Date(Math.trunc(seconds) * 1000);
  return Number.isNaN(date.getTime()) ? undefined : date;
}

/** From 0 to 365. */
export function dayOfYear(date: Date): number {
  const newYear = new Date(date).setUTCMonth(0, 1);
  return (date.getTime() - newYear) / DAY_MS;
}

const daysSinceMonday = (date: Date): number => (date.getUTCDay() + 6) % 7;
const hourOf12 = (date: Date): number => date.getUTCHours() % 12 || 12;

/** The Thursday of a week decides its ISO 8601 year and number. */
function thursdayOf(date: Date): Date {
  return new Date(date.getTime() + (3 - daysSinceMonday(date)) * DAY_MS);
}

/** The text of a conversion, or its number with the width and padding. */
type Formatter = (date: Date) => string | [number, number, string?];

const FORMATTERS: Record<string, Formatter | undefined> = {
  "%": () => "%",
  a: (d) => WEEKDAYS[d.getUTCDay()].slice(0, 3),
  A: (d) => WEEKDAYS[d.getUTCDay()],
  b: (d) => MONTHS[d.getUTCMonth()].slice(0, 3),
  B: (d) => MONTHS[d.getUTCMonth()],
  C: (d) => [Math.floor(d.getUTCFullYear() / 100), 2],
  d: (d) => [d.getUTCDate(), 2],
  e: (d) => [d.getUTCDate(), 2, " "],
  g: (d) => [thursdayOf(d).getUTCFullYear() % 100, 2],
  G: (d) => [thursdayOf(d).getUTCFullYear(), 1],
  H: (d) => [d.getUTCHours(), 2],
  I: (d) => [hourOf12(d), 2],
  j: (d) => [dayOfYear(d) + 1, 3],
  k: (d) => [d.getUTCHours(), 2, " "],
  l: (d) => [hourOf12(d), 2, " "],
  m: (d) => [d.getUTCMonth() + 1, 2],
  M: (d) => [d.getUTCMinutes(), 2],
  p: (d) => d.getUTCHours() < 12 ? "AM" : "PM",
  P: (d) => d.getUTCHours() < 12 ? "am" : "pm",
  s: (d) => [d.getTime() / 1000, 1],
  S: (d) => [d.getUTCSeconds(), 2],
  u: (d) => [daysSinceMonday(d) + 1, 1],
  U: (d) => [Math.floor((dayOfYear(d) + 7 - d.getUTCDay()) / 7), 2],
  V: (d) => [Math.floor(dayOfYear(thursdayOf(d)) / 7) + 1, 2],
  w: (d) => [d.getUTCDay(), 1],
  W: (d) => [Math.floor((dayOfYear(d) + 7 - daysSinceMonday(d)) / 7), 2],
  y: (d) => [d.getUTCFullYear() % 100, 2],
  Y: (d) => [d.getUTCFullYear(), 1],
  z: () => "+0000",
  Z: () => "GMT",
};

/** glibc's flags, which replace the padding. */
const PADDINGS: Record<string, string> = { "-": "", _: " ", 0: "0" };

/** Null if the result is empty or too long. Unknown conversions are copied. */
export function formatTime(date: Date, pattern: string): string | null {
  if (pattern.length > TEXT_BYTES_MAX) return null;
  const text = expanded(pattern).replace(/%([-_0]?)(.)/gs, (all, flag, key) => {
    const part = FORMATTERS[key]?.(date) ?? all;
    if (typeof part === "string") return part;
    const [number, width, padding = "0"] = part;
    return String(number).padStart(width, PADDINGS[flag] ?? padding);
  });
  return text === "" || text.length > TEXT_BYTES_MAX ? null : text;
}

/** Reads a conversion at the start of a text: its value and its length. */
type Scanner = (text: string) => [number, number] | undefined;

function digits(min: number, max: number): Scanner {
  const pattern = new RegExp(`^ *\\d{1,${String(max).length}}`);
  return (text) => {
    const found = pattern.exec(text)?.[0];
    const value = Number(found);
    return value >= min && value <= max ? [value, found!.length] : undefined;
  };
}

/** One of the names or its first three letters; the first name has the value 1. */
function oneOf(names: readonly string[]): Scanner {
  const spellings = [...names, ...names.map((name) => name.slice(0, 3))];
  return (text) => {
    const index = spellings.findIndex((name) =>
      text.slice(0, name.length).toLowerCase() === name.toLowerCase()
    );
    if (index < 0) return undefined;
    return [index % names.length + 1, spellings[index].length];
  };
}

/** Skips a time zone: as in RediSearch, the time is taken for UTC all the same. */
function skipping(pattern: RegExp): Scanner {
  return (text) => {
    const match = pattern.exec(text);
    return match === null ? undefined : [0, match[0].length];
  };
}

/** The conversions with the same meaning, of which the first names the value. */
const SCANNERS: readonly (readonly [string, Scanner])[] = [
  ["aA", oneOf(WEEKDAYS)],
  ["bB", oneOf(MONTHS)],
  ["C", digits(0, 99)],
  ["de", digits(1, 31)],
  ["Hk", digits(0, 23)],
  ["Il", digits(1, 12)],
  ["j", digits(1, 366)],
  ["m", digits(1, 12)],
  ["M", digits(0, 59)],
  ["p", oneOf(["AM", "PM"])],
  ["s", digits(0, 8e12)],
  ["S", digits(0, 61)],
  ["uw", digits(0, 7)],
  ["y", digits(0, 99)],
  ["Y", digits(0, 9999)],
  ["z", skipping(/^ *(?:Z|[+-]\d\d(?::?\d\d)?)/)],
  ["Z", skipping(/^ *[^ \t-\r]*/)],
];

/** The Unix time in seconds, or null if the start of the text does not fit the pattern. */
export function parseTime(text: string, pattern: string): number | null {
  if (pattern.length > TEXT_BYTES_MAX) return null;
  const found: Record<string, number | undefined> = {};
  let rest = text.slice(0, TEXT_BYTES_MAX);
  for (const item of expanded(pattern).match(/%?./gs) ?? []) {
    if (/^[\t-\r ]/.test(item)) rest = rest.replace(/^[\t-\r ]+/, "");
    else if (item.length === 1 || item === "%%") {
      if (rest[0] !== item[0]) return null;
      rest = rest.slice(1);
    } else {
      const scanner = SCANNERS.find(([letters]) => letters.includes(item[1]));
      const scanned = scanner?.[1](rest);
      if (scanned === undefined) return null;
      found[scanner![0][0]] = scanned[0];
      rest = rest.slice(scanned[1]);
    }
  }
  return found.s ?? secondsOf(found);
}

/** Parts that are missing are as in C's zeroed `struct tm`: day 0 of January 1900. */
function secondsOf(found: Record<string, number | undefined>): number {
  const { C, y, Y, m, b, d, j, H, I, p, M = 0, S = 0 } = found;
  const century = C ?? (y !== undefined && y < 69 ? 20 : 19);
  const date = new Date(0);
  const year = Y ?? century * 100 + (y ?? 0);
  if (d === undefined && j !== undefined) date.setUTCFullYear(year, 0, j);
  else date.setUTCFullYear(year, (m ?? b ?? 1) - 1, d ?? 0);
  const hour = I === undefined ? H ?? 0 : I % 12 + (p === 2 ? 12 : 0);
  return date.setUTCHours(hour, M, S) / 1000;
}
