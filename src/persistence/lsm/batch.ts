/** Changes on their way into the store: the dirty entries of a checkpoint. */

import { LSM_BATCH_HEAD_BYTES } from "../../core/mod.ts";
import { ENTRY_BYTES_MAX } from "./codes.ts";
import type { State } from "./edit.ts";
import type { StateLog } from "./state_log.ts";
import type { TableInfo } from "./table_info.ts";
import type {
  BuildJob,
  IndexJob,
  TablesWritten,
  TableWorker,
} from "./table_worker.ts";

const CHUNK_BYTES = 1024 * 1024;

/** Changes that become visible, and durable, together. */
export interface Batch {
  /** Of several changes of one key the last counts. Throws `RangeError` when the entry is too large. */
  put(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
  /** Takes over changes as `asm/lsm/batch.ts` draws them, a chunk with a buffer of its own. */
  add(chunk: Uint8Array<ArrayBuffer>): void;
  /** Resolves when little of it is waiting in memory. */
  ready(): Promise<void>;
  /**
   * Resolves once all of it is on the disk. `mark` is kept with it, for the
   * caller to find its place in its own log again. Rejects when anything
   * fails; then nothing of the batch is in the store.
   */
  commit(mark?: Uint8Array): Promise<void>;
  /** Gives the batch up. */
  abandon(): Promise<void>;
}

/** Maintains an index along with each part of a batch. */
export interface IndexUpkeep {
  /** The work for the next part, given the store before the batch; undefined if there is none. */
  plan(state: State): IndexJob | undefined;
  built(written: TablesWritten): void;
}

/** Has the worker write a part of a batch. The tables that it has to read stay meanwhile. */
export async function buildPart(
  { state, versions }: StateLog,
  worker: TableWorker,
  upkeep: IndexUpkeep | undefined,
  job: BuildJob,
): Promise<readonly TableInfo[]> {
  const index = upkeep?.plan(state);
  const version = index && versions.hold();
  try {
    const written = await worker.build({ ...job, index });
    upkeep?.built(written);
    return written.tables;
  } finally {
    if (version !== undefined) versions.release(version);
  }
}

/** Takes full chunks of entries, as `asm/lsm/batch.ts` draws them. */
export type TakeChunks = (chunks: Uint8Array<ArrayBuffer>[]) => void;

/** Lays entries out in chunks, and gives them away when there are enough. */
export class Chunks {
  readonly #take: TakeChunks;
  readonly #limitBytes: number;
  #full: Uint8Array<ArrayBuffer>[] = [];
  #fullBytes = 0;
  #chunk = new Uint8Array(0);
  #view = new DataView(this.#chunk.buffer);
  #used = 0;

  constructor(limitBytes: number, take: TakeChunks) {
    this.#limitBytes = limitBytes;
    this.#take = take;
  }

  /** Whether the next chunk makes it give the others away. */
  get isFull(): boolean {
    return this.#fullBytes >= this.#limitBytes;
  }

  /** Adds an entry, `null` for one that is deleted. Throws `RangeError` when it is too large. */
  add(key: Uint8Array, value: Uint8Array | null): void {
    const valueBytes = value?.length ?? 0;
    if (key.length + valueBytes > ENTRY_BYTES_MAX) {
      throw new RangeError("the entry is too large for an SSTable");
    }
    const bytes = LSM_BATCH_HEAD_BYTES + key.length + valueBytes;
    if (this.#used + bytes > this.#chunk.length) this.#begin(bytes);
    const at = this.#used;
    this.#view.setUint32(at, key.length, true);
    // Unsigned: a shift would make lengths from 2^30 on negative.
    this.#view.setUint32(
      at + 4,
      valueBytes * 2 + (value === null ? 1 : 0),
      true,
    );
    this.#chunk.set(key, at + LSM_BATCH_HEAD_BYTES);
    if (value !== null) {
      this.#chunk.set(value, at + LSM_BATCH_HEAD_BYTES + key.length);
    }
    this.#used += bytes;
  }

  /** Adds entries that are laid out already; the chunk is given away. */
  addLaidOut(chunk: Uint8Array<ArrayBuffer>): void {
    if (chunk.length <= ENTRY_BYTES_MAX) return this.#addChunk(chunk);
    // Several huge values fit neither in one table nor in the worker's memory.
    const view = new DataView(chunk.buffer, chunk.byteOffset);
    for (let start = 0, end = 0; end < chunk.length;) {
      end += LSM_BATCH_HEAD_BYTES + view.getUint32(end, true) +
        (view.getUint32(end + 4, true) >>> 1);
      if (end - start < CHUNK_BYTES && end < chunk.length) continue;
      this.#addChunk(chunk.slice(start, end));
      start = end;
    }
  }

  #addChunk(chunk: Uint8Array<ArrayBuffer>): void {
    this.#endChunk();
    if (this.isFull) this.giveAway();
    this.#full.push(chunk);
    this.#fullBytes += chunk.length;
  }

  #begin(bytes: number): void {
    this.#endChunk();
    if (this.isFull) this.giveAway();
    const room = Math.max(bytes, Math.min(CHUNK_BYTES, this.#limitBytes));
    this.#chunk = new Uint8Array(room);
    this.#view = new DataView(this.#chunk.buffer);
    this.#used = 0;
  }

  #endChunk(): void {
    if (this.#used === 0) return;
    const whole = this.#used === this.#chunk.length;
    // The unused part of a chunk would cross to the other thread as well.
    this.#full.push(whole ? this.#chunk : this.#chunk.slice(0, this.#used));
    this.#fullBytes += this.#used;
    this.#chunk = new Uint8Array(0);
    this.#used = 0;
  }

  /** Gives away what has been added. */
  giveAway(): void {
    this.#endChunk();
    if (this.#full.length === 0) return;
    const chunks = this.#full;
    this.#full = [];
    this.#fullBytes = 0;
    this.#take(chunks);
  }
}
