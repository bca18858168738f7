/** The options that the benchmarks of large data sets share. */

import { findProgram, type Program } from "./_comparison.ts";

/**
 * The servers of a comma-separated list of paths.
 * @throws {Error} if one is not installed
 */
export function parsePrograms(list: string): Program[] {
  return list.split(",").map((path) => {
    const program = findProgram(path);
    if (program === undefined) throw new Error(`${path} is not installed`);
    return program;
  });
}

/**
 * The bytes of a size such as `300mb` or `12gb`, in Redis's binary units.
 * @throws {Error} for any other form
 */
export function parseSize(size: string): number {
  const match = /^(\d+)(mb|gb)$/i.exec(size);
  if (match === null) throw new Error(`${size} is not a size in mb or gb`);
  return Number(match[1]) * 2 ** (match[2].toLowerCase() === "gb" ? 30 : 20);
}

/** The seconds since a reading of `performance.now()`, with one decimal. */
export function secondsSince(startMs: number): string {
  return ((performance.now() - startMs) / 1000).toFixed(1);
}
