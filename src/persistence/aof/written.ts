/**
 * Where a log of commands ends. It always ends with a line, so zeroes at the end
 * of a file are space that it was given but that was not written before the power
 * failed.
 */

import type { Files } from "../../base/interfaces.ts";

const CHUNK_BYTES = 64 * 1024;

/** Bytes of a file without the zeroes at its end; never less than `from`. */
export function writtenBytes(files: Files, path: string, from: number): number {
  const file = files.openPositioned(path);
  try {
    let end = file.stat().sizeBytes;
    const chunk = new Uint8Array(CHUNK_BYTES);
    while (end > from) {
      const start = Math.max(from, end - CHUNK_BYTES);
      const bytes = chunk.subarray(0, end - start);
      file.readAt(bytes, start);
      const last = bytes.findLastIndex((byte) => byte !== 0);
      if (last >= 0) return start + last + 1;
      end = start;
    }
    return end;
  } finally {
    file.close();
  }
}
