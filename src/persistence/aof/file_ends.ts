/** Reads the two ends of a log's file. */

import type { Files } from "../../base/interfaces.ts";

const CHUNK_BYTES = 64 * 1024;

/** The first bytes, which are zeros where the file is shorter. */
export function startOfFile(
  files: Files,
  path: string,
  count: number,
): Uint8Array {
  const bytes = new Uint8Array(count);
  const file = files.openToRead(path);
  try {
    file.read(bytes);
    return bytes;
  } finally {
    file.close();
  }
}

/**
 * Bytes of a file without the zeros at its end; never less than `from`. A log ends with a
 * line, so those are space that was not written before the power failed.
 */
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
