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
  /** Its fields as `name:value`, without line ends. */
  lines(services: Services): string[];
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
  return `${value.toFixed(2)}${UNITS[unit]}`;
}

/** Seconds with six digits behind the point. */
export function seconds(value: number): string {
  return value.toFixed(6);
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
