/**
 * The durability watermark: how much of the data a restart from this disk would recover.
 * Whoever promises durability, or destroys another copy of the data, waits for it.
 */

import { assert } from "../base/assert.ts";

/**
 * What the data so far must survive.
 *
 * - `written`: a kill, if there is a log.
 * - `synced`: a loss of power, if there is a log, whatever `appendfsync` says.
 * - `synced later`: the same, but no sync starts for it before the next cron.
 * - `saved`: a loss of power, also if that takes a snapshot. It precedes the
 *   destruction of another copy.
 */
export type DiskDemand = "written" | "synced" | "synced later" | "saved";

/**
 * How the files relate to the data in memory. Only `current` has a watermark.
 *
 * - `unloaded`: the files have not been loaded, so nothing may be written.
 * - `current`: the files have the data up to the watermark.
 * - `incomplete`: the log needs a base, because it was just turned on or missed effects.
 * - `replacing`: memory holds at most a part of other data, and the files are kept.
 * - `stale`: memory holds other data, and the log needs them as its base.
 * - `lost`: the log's files were deleted or replaced from outside.
 */
export type DiskState =
  | "unloaded"
  | "current"
  | "incomplete"
  | "replacing"
  | "stale"
  | "lost";

const SUCCESSORS: Record<DiskState, readonly DiskState[]> = {
  unloaded: ["current"],
  current: ["incomplete", "replacing", "lost"],
  incomplete: ["current", "replacing", "lost"],
  replacing: ["current", "stale", "lost"],
  stale: ["current", "replacing", "lost"],
  lost: ["current"],
};

/** Where a restart finds the data: in snapshots, or in the log of either engine. */
export interface Medium {
  /** Whether it records each write. Its positions are then offsets in the stream of effects. */
  readonly isLog: boolean;
  /** The position of the data in memory. */
  readonly head: number;
  /** The position up to which a demand is met; `Infinity` if that is everything. */
  reached(demand: DiskDemand): number;
  /** Starts the work that {@linkcode Watermark.isDemanded} asks for. */
  catchUp(): void;
}

interface DiskWait {
  position: number;
  readonly demand: DiskDemand;
  readonly callback: () => void;
}

/** Holds the state of the disk, and the callbacks that wait for it. */
export class Watermark {
  /** Called when the watermark may have moved. */
  onAdvance: () => void = () => {};
  /** How often the log has been synced. */
  syncCount = 0;
  #state: DiskState = "unloaded";
  #medium: Medium | undefined = undefined;
  #waits: DiskWait[] = [];

  get state(): DiskState {
    return this.#state;
  }

  get isLogged(): boolean {
    return this.#medium?.isLog === true;
  }

  get needsBase(): boolean {
    return this.#state === "incomplete" || this.#state === "stale";
  }

  /** Whether the data in memory are complete, and so may take the place of the files. */
  get isMemoryWhole(): boolean {
    return this.#state !== "unloaded" && this.#state !== "replacing";
  }

  become(state: DiskState, medium: Medium): void {
    assert(
      state === this.#state || SUCCESSORS[this.#state].includes(state),
      `the disk cannot go from ${this.#state} to ${state}`,
    );
    this.#state = state;
    this.#medium = medium;
    for (const wait of this.#waits) wait.position = medium.head;
    if (this.#waits.length > 0) medium.catchUp();
    // This may be the middle of a command.
    queueMicrotask(() => this.advance());
  }

  /** Whether a log would recover the effects up to an offset after a loss of power. */
  covers(offset: number): boolean {
    return this.isLogged && this.#isMet(offset, "synced");
  }

  /** Calls back, perhaps at once, when the data so far meet a demand. */
  whenDurable(demand: DiskDemand, callback: () => void): void {
    const position = this.#medium?.head ?? 0;
    if (!this.isLogged && this.#isMet(position, demand)) return callback();
    this.#waits.push({ position, demand, callback });
    this.#medium?.catchUp();
  }

  get isAwaited(): boolean {
    return this.#waits.length > 0;
  }

  /** Whether somebody waits for a sync or a save that must begin now. */
  isDemanded(isCron: boolean): boolean {
    return this.#state === "current" &&
      this.#waits.some(({ demand }) =>
        demand === "synced later" ? isCron : demand !== "written"
      );
  }

  /** The medium calls this between commands, when it may have got further. */
  advance(): void {
    this.onAdvance();
    if (!this.isAwaited) return;
    const met: DiskWait[] = [];
    const unmet: DiskWait[] = [];
    for (const wait of this.#waits) {
      (this.#isMet(wait.position, wait.demand) ? met : unmet).push(wait);
    }
    this.#waits = unmet;
    for (const { callback } of met) callback();
  }

  #isMet(position: number, demand: DiskDemand): boolean {
    return this.#state === "current" &&
      position <= this.#medium!.reached(demand);
  }
}
