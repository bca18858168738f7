/** Writes a log anew without some parts of it, and puts it in the place of the old one. */

import { toBytes } from "../../base/byte_string.ts";
import type { Files, OpenFile, PositionedFile } from "../../base/interfaces.ts";
import { checksumLine } from "./annotation.ts";
import type { Stretch } from "./log_reader.ts";
import { replaceFile } from "../../base/replace_file.ts";

const COPY_BYTES = 1024 * 1024;

/** A range to be left out; where a checksum was, the next one begins anew. */
export interface Omission extends Stretch {
  readonly isChecksum?: boolean;
}

/**
 * Replaces a file by a copy without some ranges. The old file is there until the new one is
 * on the disk. Throws `FileError`.
 *
 * @param target where the copy goes instead
 */
export function leaveOut(
  files: Files,
  path: string,
  omissions: readonly Omission[],
  target: string = path,
): void {
  const source = files.openPositioned(path);
  try {
    replaceFile(files, target, (file) => copyWithout(source, file, omissions), {
      path: `${path}.repaired`,
    });
  } finally {
    source.close();
  }
}

/** Truncates a file once its tail is on the disk as another. Throws `FileError`. */
export function moveTail(
  files: Files,
  path: string,
  offset: number,
  target: string,
): void {
  leaveOut(files, path, [{ offset: 0, bytes: offset }], target);
  files.truncate(path, offset);
}

function copyWithout(
  source: PositionedFile,
  target: OpenFile,
  omissions: readonly Omission[],
): void {
  let from = 0;
  const inOrder = omissions.toSorted((a, b) => a.offset - b.offset);
  for (const { offset, bytes, isChecksum } of inOrder) {
    copy(source, target, from, offset);
    if (isChecksum) target.write(toBytes(checksumLine({ crc: 0, bytes: 0 })));
    from = Math.max(from, offset + bytes);
  }
  copy(source, target, from, source.stat().sizeBytes);
}

function copy(
  source: PositionedFile,
  target: OpenFile,
  from: number,
  to: number,
): void {
  const block = new Uint8Array(COPY_BYTES);
  for (let at = from; at < to;) {
    const count = source.readAt(block.subarray(0, to - at), at);
    if (count === 0) break;
    target.write(block.subarray(0, count));
    at += count;
  }
}
