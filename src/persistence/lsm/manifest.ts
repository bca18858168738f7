/**
 * The manifest: a log of edits of the state, and `CURRENT`, which names it.
 *
 *   manifest  header of 16 bytes: u64 magic, u32 format version, u32 crc32c of
 *             what is before; then records
 *   record    u32 bytes of the edit, u32 crc32c of the edit, the edit
 *   CURRENT   the manifest's name and a line feed
 *
 * A manifest is made whole before `CURRENT` is renamed to name it, so there is
 * always one that is complete but for, perhaps, the record being written.
 */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import {
  replaceFileInBackground,
  writeSynced,
} from "../../base/replace_file.ts";
import { applyEdit, decodeEdit, type Edit, encodeEdit } from "./edit.ts";
import { EMPTY_STATE, type State, wholeState } from "./edit.ts";
import { LsmCorruption, LsmUnusable } from "./errors.ts";
import { CURRENT, CURRENT_NEW, manifestName, parseName } from "./names.ts";

export type Checksum = (bytes: Uint8Array) => number;

/** Earlier versions are read too (docs/internals/formats/lsm.md#earlier-versions). */
const FORMAT_VERSION = 7;
/** "AiKvLSMM" */
const MAGIC = 0x4d4d534c764b6941n;
const HEADER_BYTES = 16;
const RECORD_HEADER_BYTES = 8;

/** A log as long as this is written anew, as the state it leads to. */
const ROTATE_BYTES = 4 * 1024 * 1024;

function header(version: number, checksum: Checksum): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, MAGIC, true);
  view.setUint32(8, version, true);
  view.setUint32(12, checksum(bytes.subarray(0, 12)), true);
  return bytes;
}

function record(edit: Edit, checksum: Checksum): Uint8Array<ArrayBuffer> {
  const payload = encodeEdit(edit);
  const bytes = new Uint8Array(RECORD_HEADER_BYTES + payload.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, payload.length, true);
  view.setUint32(4, checksum(payload), true);
  bytes.set(payload, RECORD_HEADER_BYTES);
  return bytes;
}

/** Contents of a manifest, and how far it is sound. */
export interface ManifestContents {
  readonly state: State;
  /** The record being written when the process died, or nothing. */
  readonly torn: { readonly offset: number; readonly bytes: number } | null;
}

/**
 * Reads a manifest. A record that is not sound is taken for one that was never
 * finished only if nothing sound is behind it; else throws `LsmCorruption`.
 * Throws `LsmUnusable` if a later release wrote it.
 */
export function readManifest(
  name: string,
  bytes: Uint8Array,
  checksum: Checksum,
): ManifestContents {
  checkHeader(name, bytes, checksum);
  let state = EMPTY_STATE;
  let offset = HEADER_BYTES;
  while (offset < bytes.length) {
    const payload = recordAt(bytes, offset, checksum);
    if (payload === null) {
      const sound = nextRecord(bytes, offset + 1, checksum);
      if (sound >= 0) {
        throw new LsmCorruption(
          name,
          offset,
          `invalid record, followed by a valid one at byte ${sound}`,
        );
      }
      if (offset === HEADER_BYTES) {
        // It was on the disk before CURRENT named the file, so no crash has torn it.
        throw new LsmCorruption(name, offset, "the first record is invalid");
      }
      return { state, torn: { offset, bytes: bytes.length - offset } };
    }
    try {
      state = applyEdit(state, decodeEdit(payload));
    } catch (error) {
      throw new LsmCorruption(name, offset, (error as Error).message);
    }
    offset += RECORD_HEADER_BYTES + payload.length;
  }
  return { state, torn: null };
}

function checkHeader(
  name: string,
  bytes: Uint8Array,
  checksum: Checksum,
): void {
  const version = bytes.length < HEADER_BYTES
    ? 0
    : new DataView(bytes.buffer, bytes.byteOffset).getUint32(8, true);
  const expected = header(version, checksum);
  if (version === 0 || !expected.every((byte, i) => byte === bytes[i])) {
    throw new LsmCorruption(name, 0, "invalid manifest header");
  }
  if (version > FORMAT_VERSION) {
    throw new LsmUnusable(
      `${name} has format version ${version}, and this release reads versions up to ${FORMAT_VERSION}`,
    );
  }
}

function recordAt(
  bytes: Uint8Array,
  offset: number,
  checksum: Checksum,
): Uint8Array | null {
  const rest = bytes.length - offset;
  if (rest < RECORD_HEADER_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset + offset, rest);
  const length = view.getUint32(0, true);
  // No edit is empty; the checksum of nothing is 0, so zeroes would pass.
  if (length === 0 || length > rest - RECORD_HEADER_BYTES) return null;
  const start = offset + RECORD_HEADER_BYTES;
  const payload = bytes.subarray(start, start + length);
  return checksum(payload) === view.getUint32(4, true) ? payload : null;
}

/** Where the next record that is sound and an edit begins, at or after `from`; -1 if none does. */
function nextRecord(
  bytes: Uint8Array,
  from: number,
  checksum: Checksum,
): number {
  for (let at = from; at + RECORD_HEADER_BYTES < bytes.length; at++) {
    const payload = recordAt(bytes, at, checksum);
    if (payload === null) continue;
    try {
      decodeEdit(payload);
      return at;
    } catch {
      continue;
    }
  }
  return -1;
}

/** The name in `CURRENT`, or `null` if there is no such file. */
export function readCurrent(files: Files, directory: string): string | null {
  const path = `${directory}/${CURRENT}`;
  if (files.stat(path) === null) return null;
  const text = fromBytes(files.readFile(path));
  const name = text.slice(0, -1);
  if (!text.endsWith("\n") || parseName(name)?.kind !== "manifest") {
    throw new LsmCorruption(CURRENT, 0, "it does not name a manifest");
  }
  return name;
}

/** The manifest being written. */
export class Manifest {
  readonly #files: Files;
  readonly #directory: string;
  readonly #checksum: Checksum;
  #file: OpenFile | null = null;
  #number = 0;
  #bytes = 0;

  constructor(files: Files, directory: string, checksum: Checksum) {
    this.#files = files;
    this.#directory = directory;
    this.#checksum = checksum;
  }

  /** Whether the next change should be written as a whole state, to a manifest of its own. */
  get wantsNew(): boolean {
    return this.#file === null || this.#bytes >= ROTATE_BYTES;
  }

  /** Returns once the edit is on the disk. After it has failed, the manifest wants to be new. */
  async append(edit: Edit): Promise<void> {
    const bytes = record(edit, this.#checksum);
    try {
      await this.#file!.writeInBackground(bytes);
      await this.#file!.syncInBackground();
    } catch (error) {
      // Nobody knows what the file holds now: nothing may be put behind it.
      this.close();
      throw error;
    }
    this.#bytes += bytes.length;
  }

  /** Writes a state to manifest `number`, lets `CURRENT` name it, and removes the one before. */
  async begin(number: number, state: State): Promise<void> {
    this.close();
    const previous = this.#number;
    const name = manifestName(number);
    const bytes = await writeWholeManifest(
      this.#files,
      this.#directory,
      name,
      state,
      this.#checksum,
    );
    this.#number = number;
    this.#bytes = bytes;
    this.#file = this.#files.open(`${this.#directory}/${name}`, {
      mode: "append",
    });
    if (previous !== 0) await this.#remove(previous);
  }

  /** Removes a manifest that `CURRENT` does not name any more. */
  async #remove(number: number): Promise<void> {
    try {
      await this.#files.removeInBackground(
        `${this.#directory}/${manifestName(number)}`,
      );
    } catch {
      // The change has been made all the same. Opening the store removes it.
    }
  }

  close(): void {
    this.#file?.close();
    this.#file = null;
  }
}

/** The contents of a manifest with this state. */
export function wholeManifest(
  state: State,
  checksum: Checksum,
): Uint8Array<ArrayBuffer> {
  return concatenated([
    header(FORMAT_VERSION, checksum),
    record(wholeState(state), checksum),
  ]);
}

/** Makes a directory a store with this state; returns the bytes of the manifest. */
export async function writeWholeManifest(
  files: Files,
  directory: string,
  name: string,
  state: State,
  checksum: Checksum,
): Promise<number> {
  const bytes = wholeManifest(state, checksum);
  await writeSynced(files, `${directory}/${name}`, bytes);
  // The manifest must be there before CURRENT names it.
  await files.syncDirectoryInBackground(directory);
  await replaceFileInBackground(
    files,
    `${directory}/${CURRENT}`,
    new TextEncoder().encode(`${name}\n`),
    { path: `${directory}/${CURRENT_NEW}` },
  );
  return bytes.length;
}

/** Removes a file; that it is gone already is fine. */
export function removeIfThere(files: Files, path: string): void {
  if (files.stat(path) !== null) files.remove(path);
}
