/** How INFO writes values. */

import type { CommandEntry } from "./entries.ts";
import type { Services } from "./services.ts";

/** A section of INFO. */
export interface InfoSection {
  /** The heading. In lower case, clients ask for it. A later section with the same title continues this one. */
  readonly title: string;
  readonly otherNames?: readonly string[];
  /** Whether INFO without arguments has it. */
  readonly isDefault: boolean;
  /** The title of the section that it follows; without one, it comes after all so far. */
  readonly after?: string;
  /** Absent if it is always there. `isNamed`: the client has asked for it by its name. */
  isPresent?(services: Services, isNamed: boolean): boolean;
  /** @param db the database of the client that asks; absent for metrics and reports */
  write(out: InfoOutput, services: Services, db?: number): void;
}

/** Takes the fields of sections. Texts are byte strings. */
export interface InfoOutput {
  field(name: string, value: string | number): void;
}

/** Writes fields that are given as `name:value`. */
export function writeLines(out: InfoOutput, lines: readonly string[]): void {
  for (const line of lines) {
    const colon = line.indexOf(":");
    out.field(line.slice(0, colon), line.slice(colon + 1));
  }
}

const UNITS = ["K", "M", "G", "T", "P"];

/** Bytes as people read them: `512B`, `1.50K`, … */
export function humanBytes(bytes: number): string {
  if (bytes < 1024 || bytes >= 1024 ** 6) return `${bytes}B`;
  let value = bytes / 1024;
  let unit = 0;
  while (value >= 1024) {
    value /= 1024;
    unit++;
  }
  return hundredths(value) + UNITS[unit];
}

/** Seconds with six digits behind the point. */
export function seconds(value: number): string {
  return fixedPoint(value, 6, 1e6);
}

/** A number with two digits behind the point. */
export function hundredths(value: number): string {
  return fixedPoint(value, 2, 100);
}

/** `toFixed`, which takes microseconds. A value within a rounding error of a tie may round up. */
function fixedPoint(value: number, digits: number, scale: number): string {
  const units = Math.round(value * scale);
  if (!(value >= 0 && units <= Number.MAX_SAFE_INTEGER)) {
    return value.toFixed(digits);
  }
  const fraction = units % scale;
  return `${(units - fraction) / scale}.${`${fraction}`.padStart(digits, "0")}`;
}

/** A name as part of a line: without what would end the line or the field. */
export function safeName(name: string): string {
  return name.replace(/[#:\r\n]/g, "_");
}

/** All commands, each followed by its subcommands. */
export function* commandsInOrder(services: Services): Iterable<CommandEntry> {
  for (const entry of services.table.entries) {
    if (entry.parent !== undefined) continue;
    yield entry;
    yield* entry.subcommands;
  }
}
