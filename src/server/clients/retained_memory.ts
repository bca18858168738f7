/**
 * Memory that the server retains for clients outside the core: watched keys, keys
 * that they block on, subscriptions, fieldsets, tracking prefixes and table. It
 * counts in `used_memory`, so eviction makes room for it; and it has a limit, so
 * that it neither displaces all data nor grows when nothing is left to evict.
 */

import { RETAINED_NAME_BYTES } from "../../base/limits.ts";
import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { OUT_OF_MEMORY } from "../../framework/errors.ts";
import { retainedBytes } from "./client_memory.ts";
import type { Services } from "../../framework/services.ts";
import type { MemoryCheck } from "../execution/memory_check.ts";

/** Bytes that a client may have however short memory is: ordinary use always works. */
const ALLOWANCE_BYTES = 1024 * 1024;
/** Share of the server's memory that may be retained for all clients together. */
const RETAINED_SHARE = 0.5;
/** Share that the texts of scripts and libraries may take; compiled, they take more. */
const SCRIPT_SHARE = 0.25;
/** Shorter scripts of EVAL are never refused: only the last hundreds are kept. */
const SHORT_SCRIPT_BYTES = 16 * 1024;

/** Counts that memory, and refuses the commands that would retain too much. */
export class RetainedMemory {
  readonly #services: Services;
  readonly #memoryCheck: MemoryCheck;
  readonly #heapBytes: number;
  #bytes = 0;
  /** The queued commands of all clients that are temporary memory. */
  #queuedTemporaryBytes = 0;

  constructor(
    services: Services,
    memoryCheck: MemoryCheck,
  ) {
    this.#memoryCheck = memoryCheck;
    this.#services = services;
    this.#heapBytes = services.process.heapLimitBytes();
  }

  /** Counts bytes that are retained, or, if negative, released. */
  readonly add = (bytes: number): void => {
    this.#bytes += bytes;
    if (this.#bytes < 0) throw new Error("more was released than retained");
    this.#services.core.x.memoryExternal(bytes);
  };

  /** Bytes that may be retained for all clients together. */
  get bytesMax(): number {
    return Math.max(2 * ALLOWANCE_BYTES, this.#serverBytes * RETAINED_SHARE);
  }

  get #serverBytes(): number {
    const { config, engine } = this.#services;
    const bytes = engine.memoryMax ?? config.values.maxmemory;
    return Math.min(bytes || Infinity, this.#heapBytes);
  }

  /** Whether {@linkcode refusal} may refuse a command. */
  concerns({ traits: { keeps }, flagBits }: CommandEntry): boolean {
    return (keeps !== undefined && keeps.what !== "settings") ||
      (flagBits & FLAG_BITS.blocking) !== 0;
  }

  /** An error text if the command in the current frame would retain too much. */
  refusal(
    client: Client,
    { traits: { keeps } }: CommandEntry,
  ): string | undefined {
    if (this.#services.core.x.frameCount() <= (keeps?.from ?? 0)) {
      return undefined;
    }
    const fits = keeps?.what === "code"
      ? this.#fitsCode(keeps.from)
      : this.#fitsNames(client);
    return fits ? undefined : OUT_OF_MEMORY;
  }

  /**
   * The same when EXEC runs it: those before it may have retained much. Nothing blocks
   * there, and scripts were counted as queued commands.
   */
  refusalInExec(client: Client, entry: CommandEntry): string | undefined {
    return entry.traits.keeps?.what === "names"
      ? this.refusal(client, entry)
      : undefined;
  }

  #fitsNames(client: Client): boolean {
    const argc = this.#services.core.x.frameCount();
    const bytes = argc * RETAINED_NAME_BYTES + this.#argumentBytes(1, argc);
    if (retainedBytes(client) + bytes <= ALLOWANCE_BYTES) return true;
    return !this.#memoryCheck.isOutOfMemory &&
      this.#bytes + bytes <= this.bytesMax;
  }

  #fitsCode(index: number): boolean {
    const { core, scripting } = this.#services;
    const isEval = index === 1;
    const bytes = this.#argumentBytes(index, isEval ? 2 : core.x.frameCount());
    if (isEval && bytes <= SHORT_SCRIPT_BYTES) return true;
    return (scripting?.codeBytes ?? 0) + bytes <=
      Math.max(ALLOWANCE_BYTES, this.#serverBytes * SCRIPT_SHARE);
  }

  #argumentBytes(from: number, to: number): number {
    const { core } = this.#services;
    let bytes = 0;
    for (let index = from; index < to; index++) {
      bytes += core.argLength(index) >>> 0;
    }
    return bytes;
  }

  /**
   * Counts a command that a client has queued. A long one is temporary memory, as its query was.
   * Clients can keep their queues for ever, so those beyond the room for buffers count as data.
   */
  addQueued(client: Client, frame: number): void {
    const { core: { x }, keyspace } = this.#services;
    const bytes = x.frameSavedBytes(frame) >>> 0;
    client.multiBytes += bytes;
    if (
      bytes < LONG_BUFFER_BYTES ||
      this.#queuedTemporaryBytes + bytes > keyspace.capacity.bufferRoomBytes
    ) return;
    x.memoryMarkTemporary(frame, 1);
    client.multiTemporaryBytes += bytes;
    this.#queuedTemporaryBytes += bytes;
  }

  /** The client's queued commands have been freed. */
  removeQueued(client: Client): void {
    this.#queuedTemporaryBytes -= client.multiTemporaryBytes;
    client.multiBytes = client.multiTemporaryBytes = 0;
  }

  /** An error text if a transaction, whose commands are in the core, may not grow. */
  queueRefusal({ multiBytes }: Client): string | undefined {
    if (multiBytes <= ALLOWANCE_BYTES) return undefined;
    const { maxmemory } = this.#services.config.values;
    const isTooLarge = maxmemory !== 0 && multiBytes > maxmemory;
    return this.#memoryCheck.isOutOfMemory || isTooLarge
      ? OUT_OF_MEMORY
      : undefined;
  }
}
