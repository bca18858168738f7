/** The free space of a file system, for Deno and Node.js. */

import { statfsSync } from "node:fs";

/** Undefined if the system does not tell, or the process has no permission to ask. */
export function freeBytesAt(path: string): number | undefined {
  try {
    const { bavail, blocks, bsize } = statfsSync(path);
    return blocks === 0 ? undefined : bavail * bsize;
  } catch {
    return undefined;
  }
}
