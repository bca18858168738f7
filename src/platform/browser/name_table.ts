/**
 * The names of the files in a pool of slots. Two slots take turns at holding the table, so a
 * write that is cut short leaves the one before it (docs/internals/formats/browser.md).
 *
 *   u32 bytes of the text, u32 FNV-1a of the text, text: {version, sequence, names}
 */

import { FileError } from "../../base/file_error.ts";
import type { Slot } from "./slots.ts";

const VERSION = 1;
const HEADER_BYTES = 8;
/** A slot never shrinks, and begins with this size, so a full disk does not prevent a removal. */
const SLOT_BYTES_MIN = 4096;

/** The number that a directory has in place of a slot. */
export const DIRECTORY = -1;

/** Absolute paths, and their slots. */
export type Names = ReadonlyMap<string, number>;

interface Table {
  readonly version: number;
  readonly sequence: number;
  readonly names: readonly (readonly [string, number])[];
}

function checksumOf(bytes: Uint8Array): number {
  return bytes.reduce(
    (hash, byte) => Math.imul(hash ^ byte, 0x01000193) >>> 0,
    0x811c9dc5,
  );
}

function read(slot: Slot): Table | undefined {
  const bytes = new Uint8Array(slot.getSize());
  if (slot.read(bytes, { at: 0 }) < HEADER_BYTES) return undefined;
  const view = new DataView(bytes.buffer);
  const end = HEADER_BYTES + view.getUint32(0, true);
  const text = bytes.subarray(HEADER_BYTES, end);
  if (checksumOf(text) !== view.getUint32(4, true)) return undefined;
  return JSON.parse(new TextDecoder().decode(text));
}

export class NameTable {
  names: Names;
  readonly #slots: readonly [Slot, Slot];
  #sequence: number;

  /** Throws `FileError` rather than take damaged or newer data for none. */
  constructor(slots: readonly [Slot, Slot]) {
    const [latest] = slots.flatMap((slot) => read(slot) ?? [])
      .sort((one, other) => other.sequence - one.sequence);
    // The first table goes to the second slot, and names nothing that would be missed.
    if (latest === undefined && slots[0].getSize() > 0) {
      throw new FileError("EUNKNOWN", "", "the table of its files is corrupt");
    }
    if (latest !== undefined && latest.version !== VERSION) {
      throw new FileError("EUNKNOWN", "", "a newer AiKv has written it");
    }
    this.#slots = slots;
    this.#sequence = latest?.sequence ?? 0;
    this.names = new Map(latest?.names);
  }

  /** Returns when the change is on the disk. If it throws, the names are as before. */
  change(edit: (names: Map<string, number>) => void): void {
    const names = new Map(this.names);
    edit(names);
    const sequence = this.#sequence + 1;
    const table: Table = { version: VERSION, sequence, names: [...names] };
    const text = new TextEncoder().encode(JSON.stringify(table));
    const size = Math.max(SLOT_BYTES_MIN, HEADER_BYTES + text.length);
    const bytes = new Uint8Array(size);
    const view = new DataView(bytes.buffer);
    view.setUint32(0, text.length, true);
    view.setUint32(4, checksumOf(text), true);
    bytes.set(text, HEADER_BYTES);
    const slot = this.#slots[sequence % 2];
    if (slot.write(bytes, { at: 0 }) !== size) {
      throw new FileError("ENOSPC", "");
    }
    slot.flush();
    [this.names, this.#sequence] = [names, sequence];
  }
}
