/**
 * The standard streams, also as the files `/dev/stdout` and `/dev/stderr`. Opening those by
 * name fails in Deno's sandbox, and wherever the stream is a socket, as under systemd.
 */

import { readFileSync, readlinkSync, writeSync } from "node:fs";
import { FileError } from "../base/file_error.ts";
import type { FileStat, OpenFile } from "../base/interfaces.ts";

const OUTPUT = ["/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"];
const ERROR = ["/dev/stderr", "/dev/fd/2", "/proc/self/fd/2"];

/** A device, even if it is redirected to a file: that one is not ours to rotate. */
const STAT: FileStat = {
  isFile: false,
  isDirectory: false,
  sizeBytes: 0,
  device: 0,
  inode: 0,
};

/** The standard stream that a path names; undefined for any other path. */
export function standardFile(path: string): OpenFile | undefined {
  const isOutput = OUTPUT.includes(path);
  if (!isOutput && !ERROR.includes(path)) return undefined;
  const write = (bytes: Uint8Array): void => {
    try {
      writeBlocking(isOutput ? 1 : 2, bytes);
    } catch {
      throw new FileError("EIO", path);
    }
  };
  return {
    write,
    writeInBackground: (bytes) => Promise.resolve(bytes).then(write),
    tryLock: () => true,
    sync: () => {},
    syncInBackground: () => Promise.resolve(),
    stat: () => STAT,
    close: () => {},
  };
}

/** Where a symbolic link leads, as images have from a log's name to a standard stream; else the path. */
export function followLink(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return path;
  }
}

const RETRY_DELAY_MS = 1;
const sleepCell = new Int32Array(new SharedArrayBuffer(4));

/**
 * Writes all bytes to a standard stream. A pipe that another process has made non-blocking
 * may refuse for a while. Then this waits, because a log line must not be lost.
 */
function writeBlocking(descriptor: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length;) {
    try {
      written += writeSync(descriptor, bytes.subarray(written));
    } catch (error) {
      const { code, name } = error as Error & { code?: string };
      if (code !== "EAGAIN" && name !== "WouldBlock") throw error;
      Atomics.wait(sleepCell, 0, 0, RETRY_DELAY_MS);
    }
  }
}

/** Their part of a `Platform`. Errors, such as a closed pipe, are thrown. */
export const standardStreams = {
  readStandardInput: (): Uint8Array => readFileSync(0),
  writeStandardOutput: (bytes: Uint8Array): void => writeBlocking(1, bytes),
  writeStandardError: (bytes: Uint8Array): void => writeBlocking(2, bytes),
};
