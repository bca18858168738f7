/**
 * The times at which indexed keys, or their indexed fields, expire. They are kept in the
 * search module (`asm/search/expiries.ts`), and saved as a row of records:
 *
 *   f64 Unix milliseconds   u32 length   the key        (big-endian)
 */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import { PieceReader, type Pieces } from "../../base/pieces.ts";
import { CAP_DATA, CAP_NONE, type SearchCore } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";

const TIME_BYTES = 8;
const HEAD_BYTES = TIME_BYTES + 4;
const PIECE_BYTES = 64 * 1024;

/** A priority queue of keys by time. It takes no memory until it has a key. */
export class ExpiryQueue {
  readonly #core: SearchCore;
  #handle = 0;
  /** A block of the module with room for the longest key that was added. */
  #input = 0;
  #inputBytes = -1;

  constructor(core: SearchCore) {
    this.#core = core;
  }

  get size(): number {
    return this.#handle === 0 ? 0 : this.#core.x.expiriesCount(this.#handle);
  }

  /** Empties the queue and frees its memory. */
  clear(): void {
    const { x } = this.#core;
    if (this.#handle !== 0) x.expiriesFree(this.#handle);
    x.free(this.#input);
    [this.#handle, this.#input, this.#inputBytes] = [0, 0, -1];
  }

  #mayHave(key: string): boolean {
    return this.#handle !== 0 && key.length <= this.#inputBytes;
  }

  #write(key: string): number {
    const [{ u8 }, input] = [this.#core, this.#input];
    for (let at = 0; at < key.length; at++) u8[input + at] = key.charCodeAt(at);
    return input;
  }

  has(key: string): boolean {
    return this.#mayHave(key) &&
      !!this.#core.x.expiriesHas(this.#handle, this.#write(key), key.length);
  }

  /** `Infinity` removes the key. Only a new key can throw `OutOfMemory`. */
  set(key: string, dueMs: number): void {
    const { x } = this.#core;
    if (dueMs === Infinity) {
      if (!this.#mayHave(key)) return;
      return x.expiriesRemove(this.#handle, this.#write(key), key.length);
    }
    // Like documents, it leaves headroom in the module for queries.
    x.memoryCap(CAP_DATA);
    const isSet = this.#reserve(key.length) &&
      x.expiriesSet(this.#handle, this.#write(key), key.length, dueMs);
    x.memoryCap(CAP_NONE);
    if (!isSet) throw new OutOfMemory();
  }

  #reserve(keyBytes: number): boolean {
    const { x } = this.#core;
    if ((this.#handle ||= x.expiriesNew()) === 0) return false;
    if (keyBytes <= this.#inputBytes) return true;
    const input = x.alloc(keyBytes + 1) >>> 0;
    if (input === 0) return false;
    x.free(this.#input);
    [this.#input, this.#inputBytes] = [input, keyBytes];
    return true;
  }

  /** The key with the earliest time, if that is before `nowMs`. It stays until it is `set`. */
  due(nowMs: number): string | undefined {
    const [core, handle] = [this.#core, this.#handle];
    const { x } = core;
    if (this.size === 0 || x.expiriesTime(handle, 0) >= nowMs) return undefined;
    return core.text(x.expiriesKey(handle, 0), x.expiriesKeyLength(handle, 0));
  }

  save(): Pieces {
    const [{ x, u8 }, handle, { size }] = [this.#core, this.#handle, this];
    const pieces: Uint8Array[] = [];
    let piece = new Uint8Array(0);
    let view = new DataView(piece.buffer);
    let end = 0;
    for (let place = 0; place < size; place++) {
      const key = x.expiriesKey(handle, place) >>> 0;
      const length = x.expiriesKeyLength(handle, place);
      if (end + HEAD_BYTES + length > piece.length) {
        pieces.push(piece.subarray(0, end));
        piece = new Uint8Array(Math.max(PIECE_BYTES, HEAD_BYTES + length));
        view = new DataView(piece.buffer);
        end = 0;
      }
      view.setFloat64(end, x.expiriesTime(handle, place));
      view.setUint32(end + TIME_BYTES, length);
      end += HEAD_BYTES;
      for (let at = 0; at < length; at++) piece[end++] = u8[key + at];
    }
    return [...pieces, piece.subarray(0, end)];
  }

  /** Adds the keys that `save` returned; false if the bytes are corrupt. Throws `OutOfMemory`. */
  load(saved: Pieces): boolean {
    const reader = new PieceReader(saved);
    let rest: Uint8Array = new Uint8Array(0);
    while (reader.remainingBytes > 0) {
      // Doubling keeps a key that spans many pieces from being copied for each.
      const wanted = Math.max(PIECE_BYTES, rest.length);
      const next = reader.take(Math.min(wanted, reader.remainingBytes))!;
      const bytes = concatenated([rest, ...next]);
      const view = new DataView(bytes.buffer);
      let at = 0;
      while (at + HEAD_BYTES <= bytes.length) {
        const dueMs = view.getFloat64(at);
        const end = at + HEAD_BYTES + view.getUint32(at + TIME_BYTES);
        if (!Number.isFinite(dueMs)) return false;
        if (end > bytes.length) break;
        this.set(fromBytes(bytes.subarray(at + HEAD_BYTES, end)), dueMs);
        at = end;
      }
      rest = bytes.subarray(at);
    }
    return rest.length === 0;
  }
}
