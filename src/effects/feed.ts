/**
 * Effects as one stream of commands, gathered in the core's memory: `SELECT`
 * where the database changes, `MULTI` and `EXEC` around what must be applied
 * together. Append-only files and replicas take them like this.
 */

import { type Core, SLOTS_ADDED, SLOTS_ANY } from "../core/mod.ts";

/** `any`: one of them may concern any key, and what was added is of no use. */
export type SlotEffects = "added" | "any" | "out of memory";

/** A buffer of effects for one sink, in the core's memory. The owner frees it. */
export class Feed {
  readonly #core: Core;
  readonly #feed: number;

  /** Throws when there is no memory for it. */
  constructor(core: Core) {
    this.#core = core;
    this.#feed = core.x.feedNew();
    if (this.#feed === 0) {
      throw new Error("out of memory creating an effects feed");
    }
  }

  /** Bytes gathered and not dropped. */
  get length(): number {
    return this.#core.x.feedLength(this.#feed) >>> 0;
  }

  /** The bytes; valid until the core is called again. */
  get bytes(): Uint8Array<ArrayBuffer> {
    return this.#core.view(this.ptr, this.length);
  }

  /** Address of the bytes. */
  get ptr(): number {
    return this.#core.x.feedData(this.#feed);
  }

  /**
   * Adds what the core's log of effects holds for a log, or for replicas; false
   * when out of memory.
   */
  append(isTransaction: boolean, forReplicas: boolean): boolean {
    return this.#core.x.feedAppend(
      this.#feed,
      isTransaction ? 1 : 0,
      forReplicas ? 1 : 0,
    ) !== 0;
  }

  /** Adds those for a log whose keys are of some slots: `EffectBatch.addSlotsTo`. */
  appendSlots(slots: number): SlotEffects {
    const result = this.#core.x.effectsOfSlots(this.#feed, slots);
    if (result === SLOTS_ADDED) return "added";
    return result === SLOTS_ANY ? "any" : "out of memory";
  }

  /** Adds bytes of the core's memory as they are; false when out of memory. */
  writeFrom(ptr: number, length: number): boolean {
    return this.#core.x.feedWrite(this.#feed, ptr, length) !== 0;
  }

  /** Adds a byte string as it is; false when out of memory. */
  write(text: string): boolean {
    const { x } = this.#core;
    const ptr = this.#core.putText(text);
    return ptr !== 0 && x.feedWrite(this.#feed, ptr, text.length) !== 0;
  }

  /** Adds a value as `encode` writes it, which returns its end; false when out of memory. */
  writeEncoded<Value>(
    value: Value,
    encode: (bytes: Uint8Array, start: number, value: Value) => number,
    bytesMax: number,
  ): boolean {
    const ptr = this.#core.scratch(bytesMax);
    if (ptr === 0) return false;
    const start = ptr >>> 0;
    return this.writeFrom(ptr, encode(this.#core.u8, start, value) - start);
  }

  /** Drops the first bytes. */
  drop(bytes: number): void {
    this.#core.x.feedDrop(this.#feed, bytes);
  }

  /** Drops everything behind the first bytes. */
  cut(bytes: number): void {
    this.#core.x.feedCut(this.#feed, bytes);
  }

  /** Database that the commands have selected; -1: the next ones begin with `SELECT`. */
  get selected(): number {
    return this.#core.x.feedSelected(this.#feed);
  }

  /** The next effects begin with `SELECT`. */
  unselect(): void {
    this.#core.x.feedUnselect(this.#feed);
  }

  free(): void {
    this.#core.x.feedFree(this.#feed);
  }
}
