/**
 * Snapshots: what the data was at one point in time, serialised between turns
 * while they go on changing. There is no fork: every entry carries the number
 * of the snapshot that has it already, and a key is serialised before it is
 * first changed (asm/keyspace/snapshot.ts; decision 0017).
 */

import {
  ACCESS_FREQUENCY,
  ACCESS_IDLE,
  ACCESS_NONE,
  type Core,
  FORM_AIKV,
  FORM_REDIS_7_0,
  FORM_REDIS_7_4,
  FORM_REDIS_8_8,
  FORM_VALKEY_9_0,
  FORMAT_COMMANDS,
  FORMAT_RDB,
  FORMAT_STORE,
  SLOT_COUNT,
} from "../../core/mod.ts";
import { assert } from "../../base/assert.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Clock } from "../../base/interfaces.ts";
import { runSlices } from "../../base/work.ts";
import type { RdbForm } from "../../base/rdb_form.ts";
import type { SpillPlace } from "../../base/spill_file.ts";
import { Spill } from "./spill.ts";

/**
 * The form in which keys are written: records of RDB, the commands that make them, or,
 * of those that the LSM store does not have yet, its entries.
 */
export type SnapshotFormat = "rdb" | "commands" | "store";

/** How the records tell of accesses: when a key was last used, how often, or not at all. */
export type SnapshotAccess = "none" | "idle" | "frequency";

export type { RdbForm };

const FORMATS: Readonly<Record<SnapshotFormat, number>> = {
  rdb: FORMAT_RDB,
  commands: FORMAT_COMMANDS,
  store: FORMAT_STORE,
};

/** Kinds of access as the core numbers them. */
export const ACCESS: Readonly<Record<SnapshotAccess, number>> = {
  none: ACCESS_NONE,
  idle: ACCESS_IDLE,
  frequency: ACCESS_FREQUENCY,
};

/** Readers as the core numbers them. */
export const FORMS: Readonly<Record<RdbForm, number>> = {
  "aikv": FORM_AIKV,
  "redis-8.8": FORM_REDIS_8_8,
  "redis-7.4": FORM_REDIS_7_4,
  "redis-7.0": FORM_REDIS_7_0,
  "valkey-9.0": FORM_VALKEY_9_0,
};

/**
 * Keys that a database has now, and how many of them expire: of those in some slots
 * the latter is not known, but bounded.
 */
export function countKeys(
  { x }: Core,
  db: number,
  slots: readonly number[] | undefined,
): { readonly keys: number; readonly volatileKeys: number } {
  const all = x.keysInAllTiers(db);
  const volatileKeys = x.volatileKeysInAllTiers(db);
  if (slots === undefined || all === 0) return { keys: all, volatileKeys };
  const keys = slots.reduce((sum, slot) => sum + x.slotKeys(db, slot), 0);
  return { keys, volatileKeys: Math.min(keys, volatileKeys) };
}

/** Puts a set of slots where `snapshotBegin` finds it; 0 for all keys. Throws `OutOfMemory`. */
export function putSlots(
  core: Core,
  slots: readonly number[] | undefined,
): number {
  if (slots === undefined) return 0;
  const table = core.scratch(SLOT_COUNT);
  if (table === 0) throw new OutOfMemory();
  const bytes = core.view(table, SLOT_COUNT).fill(0);
  for (const slot of slots) bytes[slot] = 1;
  return table;
}

/** The most bytes that `takePiece` hands out. */
const PIECE_BYTES = 1024 * 1024;

/** Buckets walked over between two looks at the clock: some hundred keys. */
const POSITIONS_A_STEP = 16;

/** A point in time being serialised. There is at most one at a time. */
export class Snapshot {
  readonly format: SnapshotFormat;
  /** Keys there were, expired ones included. */
  readonly keysTotal: number;
  /** Keys of each database there were, in memory or not. */
  readonly databaseKeys: readonly number[];
  /** Of these, keys that expire. */
  readonly volatileKeys: readonly number[];
  readonly #core: Core;
  readonly #onClose: () => void;
  #isClosed = false;
  /** Pending records that the core has had no room for; they come before its own. */
  readonly #spilled: Spill;
  /** Clients wait for a large value, which is written before the walk goes on. */
  #finishing: Promise<void> | undefined = undefined;
  /** Bytes at the start of the core's output that `takePiece` has handed out. */
  #takenBytes = 0;
  /** See {@linkcode spillTo}, and the error that it has thrown. */
  #spillTarget: ((ptr: number, length: number) => void) | undefined = undefined;
  #spillError: unknown = undefined;

  /** @ignore */
  constructor(
    core: Core,
    databases: number,
    format: SnapshotFormat,
    access: SnapshotAccess,
    form: RdbForm,
    slots: readonly number[] | undefined,
    spillPlace: SpillPlace | undefined,
    onClose: () => void,
  ) {
    const { x } = core;
    this.format = format;
    this.#core = core;
    this.#onClose = onClose;
    const pieceBytes = Math.min(PIECE_BYTES, x.memoryBufferMax());
    this.#spilled = new Spill(pieceBytes, spillPlace);
    const counts = Array.from(
      { length: databases },
      (_, db) => countKeys(core, db, slots),
    );
    this.databaseKeys = counts.map(({ keys }) => keys);
    this.volatileKeys = counts.map(({ volatileKeys }) => volatileKeys);
    x.rdbOutReset();
    const isBegun = x.snapshotBegin(
      FORMATS[format],
      ACCESS[access],
      FORMS[form],
      putSlots(core, slots),
    );
    if (isBegun === 0) throw new OutOfMemory();
    this.keysTotal = x.snapshotTotal();
    core.hasSnapshot = true;
    core.spill = (ptr, length) => {
      this.#spillOutput();
      this.#spill(ptr, length);
    };
    core.spillDeferred = (ptr, length, isLast) => {
      this.#spilled.defer(core.view(ptr, length));
      if (isLast) this.#spilled.resumeDeferred();
    };
  }

  /**
   * Has the bytes of a long record written as they are made, so that they do not gather
   * in memory. `step` throws the errors of `write`.
   */
  spillTo(write: (ptr: number, length: number) => void): void {
    this.#spillTarget = write;
  }

  /** Takes the rest of the core's output, which must be emptied next. */
  #spillOutput(): void {
    this.#spill(this.#core.x.rdbOutData() + this.#takenBytes, this.#coreBytes);
    this.#takenBytes = 0;
  }

  #spill(ptr: number, length: number): void {
    if (this.#spillTarget !== undefined) {
      try {
        if (this.#spillError === undefined) this.#spillTarget(ptr, length);
      } catch (error) {
        // A throw through the core would leak its temporary blocks.
        this.#spillError = error;
      }
      return;
    }
    this.#spilled.add(this.#core.view(ptr, length));
  }

  /** Keys serialised so far. */
  get keysDone(): number {
    return this.#core.x.snapshotDone();
  }

  /** Bytes of keys that were serialised early, because somebody was about to use them. */
  get keptBytes(): number {
    return this.#core.x.snapshotKept();
  }

  /** Whether a paged value is yet to be written that may have changed already. */
  get hasViews(): boolean {
    return !this.#isClosed && this.#core.x.snapshotHasViews() !== 0;
  }

  /**
   * Serialises keys until the time is up, some at least; true while more remain.
   * Throws `OutOfMemory`: the snapshot is of no use then, and to be closed.
   */
  step(isTimeUp: () => boolean, positions = POSITIONS_A_STEP): boolean {
    const { x } = this.#core;
    // The core counts the taken bytes too, and adds nothing to a full output.
    if (this.#takenBytes !== 0) {
      this.#spillOutput();
      x.rdbOutReset();
    } else if (this.pendingBytes === 0) this.drop();
    if (this.#finishing !== undefined) return true;
    for (;;) {
      const result = x.snapshotStep(positions);
      if (this.#spillError !== undefined) throw this.#spillError;
      if (result < 0) throw new OutOfMemory();
      if (result === 0) return false;
      if (isTimeUp() || this.pendingBytes > x.memoryBufferMax()) return true;
    }
  }

  /**
   * Resolves when the large value under way is written, which `snapshotPrefer` has asked for.
   * It does not wait for the output, so a slow disk or replica delays no client.
   */
  finishLargeValue(
    { afterWaitingEvents, clock }: {
      readonly clock: Clock;
      afterWaitingEvents(callback: () => void): void;
    },
  ): Promise<void> {
    const step = (): boolean =>
      !this.#isClosed && this.#core.x.snapshotStepLarge() !== 0;
    return this.#finishing ??= runSlices(clock, afterWaitingEvents, step)
      .finally(() => this.#finishing = undefined);
  }

  /** The next keys written as commands begin with their database: somebody else writes between them. */
  unselect(): void {
    this.#core.x.snapshotUnselect();
  }

  /** Bytes serialised and not taken yet, those of keys that were about to change included. */
  get pendingBytes(): number {
    return this.#spilled.length + this.#coreBytes;
  }

  /** The memory outside the core that pending and deferred records take. */
  get spilledMemoryBytes(): number {
    return this.#spilled.memoryBytes;
  }

  get #coreBytes(): number {
    return (this.#core.x.rdbOutLength() >>> 0) - this.#takenBytes;
  }

  /**
   * Takes the next pending bytes, which stand in the core until it changes anything;
   * undefined if there are none. Throws `OutOfMemory` and `FileError`.
   */
  takePiece(): { readonly ptr: number; readonly length: number } | undefined {
    // The core's output may be the next snapshot's by now.
    if (this.#isClosed) return undefined;
    const core = this.#core;
    const spilledBytes = this.#spilled.nextLength;
    if (spilledBytes !== 0) {
      const ptr = core.scratch(spilledBytes);
      if (ptr === 0) throw new OutOfMemory();
      this.#spilled.takeInto(core.view(ptr, spilledBytes));
      return { ptr, length: spilledBytes };
    }
    const length = Math.min(PIECE_BYTES, this.#coreBytes);
    if (length === 0) return undefined;
    const ptr = core.x.rdbOutData() + this.#takenBytes;
    this.#takenBytes += length;
    return { ptr, length };
  }

  /**
   * The pending bytes if none are spilled, as those for the store never are; valid until
   * the core is called again. `drop` must follow.
   */
  pending(): Uint8Array<ArrayBuffer> {
    const { x } = this.#core;
    return this.#core.view(x.rdbOutData(), x.rdbOutLength());
  }

  /** Forgets what was pending in the core. */
  drop(): void {
    assert(this.#spilled.length === 0, "spilled records are dropped");
    this.#core.x.rdbOutReset();
    this.#takenBytes = 0;
  }

  /** Ends it, whole or not: from then on changing keys costs nothing again. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#core.x.snapshotEnd();
    this.#core.spill = this.#core.spillDeferred = undefined;
    this.#core.hasSnapshot = false;
    this.#spilled.close();
    this.drop();
    this.#onClose();
  }
}

/** Makes snapshots. */
export class Snapshots {
  readonly #core: Core;
  readonly #databases: number;
  readonly #spillPlace: SpillPlace | undefined;
  #current: Snapshot | undefined = undefined;
  /** Called when a snapshot has begun or ended. */
  onChange: () => void = () => {};

  constructor(
    core: Core,
    databases: number,
    spillPlace?: SpillPlace,
  ) {
    this.#spillPlace = spillPlace;
    this.#core = core;
    this.#databases = databases;
  }

  /** The one under way. */
  get current(): Snapshot | undefined {
    return this.#current;
  }

  /**
   * Fixes the point in time: now, between commands. There must be none under
   * way. In a cluster it may be of the keys of some slots only. Throws `OutOfMemory`.
   */
  begin(
    format: SnapshotFormat,
    access: SnapshotAccess,
    form: RdbForm = "aikv",
    slots?: readonly number[],
  ): Snapshot {
    if (this.#current !== undefined) {
      throw new Error("a snapshot is already in progress");
    }
    this.#current = new Snapshot(
      this.#core,
      this.#databases,
      format,
      access,
      form,
      slots,
      this.#spillPlace,
      () => {
        this.#current = undefined;
        this.onChange();
      },
    );
    this.onChange();
    return this.#current;
  }
}

/** A snapshot that was given up on purpose. */
export class SnapshotAborted extends Error {
  constructor() {
    super("the snapshot was aborted");
  }
}
