/** The memory that this process may use. */

import process from "node:process";

/**
 * The lower of the machine's memory and the limit of the process's cgroup, v1 or v2.
 * Without a limit, runtimes report undefined, 0 or a huge number.
 */
export function memoryLimitBytes(
  totalBytes: number,
  constrained: () => number | undefined = () => process.constrainedMemory(),
): number {
  try {
    return Math.min(totalBytes, constrained() || Infinity);
  } catch {
    // Deno lacks the permission.
    return totalBytes;
  }
}
