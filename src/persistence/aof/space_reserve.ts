/** Disk space that is set aside, so that the log can be rewritten when the disk is full. */

import { FileError, isOutOfSpace } from "../../base/file_error.ts";
import type { Files, Random, SpaceClaim } from "../../base/interfaces.ts";

/** Enough for a manifest, or for a base with few keys. */
const FLOOR_BYTES = 64 * 1024;
/** Where space is claimed by writing to it, no more is set aside for the data. */
const WRITTEN_BYTES_MAX = 4 * 1024 * 1024;
/** It grows by this factor more than it must, so that it seldom has to. */
const GROWTH = 1.25;
/** It is made anew when it is this many times as large as it must be. */
const SURPLUS_MAX = 8;

/** Frees space when the log has none, while the writer holds back its writes and confirmations. */
export interface SpaceKeeper {
  readonly isReclaiming: boolean;
  /** Whether it is reclaiming, or has failed to. */
  readonly isLacking: boolean;
  /** Precedes each commit. After false, it schedules another. */
  mayCommit(): boolean;
  /** A write has failed. After true, it is reclaiming. */
  handles(error: FileError): boolean;
}

/** A file without a name, whose space comes back however the process ends. */
function claimByWriting(
  files: Files,
  random: Random,
  path: string,
): SpaceClaim {
  const file = files.open(path, { mode: "truncate" });
  try {
    files.remove(path);
  } catch (error) {
    file.close();
    throw error;
  }
  return {
    extend(bytes): void {
      // A file system that compresses would not store zeros.
      const block = new Uint8Array(FLOOR_BYTES);
      random.fill(block);
      for (let at = file.stat().sizeBytes; at < bytes; at += block.length) {
        file.write(block);
      }
    },
    close: () => file.close(),
  };
}

/** The manifest and the base have a claim each, because a quota may round up the size of each file. */
export class SpaceReserve {
  readonly #claim: () => SpaceClaim;
  readonly #dataBytesMax: number;
  #manifest: SpaceClaim | undefined = undefined;
  #base: SpaceClaim | undefined = undefined;
  /** The size of the base's claim. */
  #heldBytes = 0;

  /** @param path is in the log's directory, and exists only for a moment */
  constructor(files: Files, random: Random, path: string) {
    this.#claim = () =>
      files.claimSpace?.() ?? claimByWriting(files, random, path);
    this.#dataBytesMax = files.claimSpace ? Infinity : WRITTEN_BYTES_MAX;
  }

  /** Sets aside the space to rewrite so much data. False if the disk lacks it. */
  hold(dataBytes: number): boolean {
    const wantedBytes = FLOOR_BYTES + Math.min(dataBytes, this.#dataBytesMax);
    if (this.#heldBytes > wantedBytes * SURPLUS_MAX) this.release();
    if (this.#heldBytes >= wantedBytes) return true;
    const bytes = Math.ceil(wantedBytes * GROWTH);
    try {
      (this.#manifest ??= this.#claim()).extend(FLOOR_BYTES);
      (this.#base ??= this.#claim()).extend(bytes);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      // Any other failure, such as a lack of descriptors, is no reason to refuse writes.
      if (isOutOfSpace(error)) return false;
    }
    this.#heldBytes = bytes;
    return true;
  }

  release(): void {
    const claims = [this.#manifest, this.#base];
    this.#manifest = this.#base = undefined;
    this.#heldBytes = 0;
    for (const claim of claims) {
      try {
        claim?.close();
      } catch (error) {
        // Nothing reads what it has failed to write.
        if (!(error instanceof FileError)) throw error;
      }
    }
  }
}
