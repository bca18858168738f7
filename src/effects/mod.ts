/**
 * The one stream of effects: what every write amounts to, as deterministic
 * commands, in the order they happened. Append-only file, write-ahead log,
 * replicas and the like are sinks of it; no command knows them.
 *
 * A batch is what one outermost command, transaction or script did (or a run
 * of plain commands executed in one turn). Its effects are already encoded as
 * RESP, so that a sink copies bytes.
 */

import { type Core, FOR_ALL, FOR_LOGS, FOR_REPLICAS } from "../core/mod.ts";
import { Feed, type SlotEffects } from "./feed.ts";

export { Feed, type SlotEffects };
export type {
  Confirmations,
  Confirmer,
  TimedConfirmations,
} from "./confirmations.ts";

/** An argument of an effect: text, number or bytes, or bytes in the core's memory. */
export type EffectArgument =
  | string
  | number
  | bigint
  | Uint8Array
  | { readonly ptr: number; readonly length: number };

/** For whom an effect is. A message changes no data: only replicas get it. */
export type Audience = "log" | "replicas" | "both";

/** Bits of the core for them. */
const BITS = {
  both: FOR_ALL,
  log: FOR_LOGS,
  replicas: FOR_REPLICAS,
  nobody: FOR_LOGS | FOR_REPLICAS,
} as const;

/** One effect: a command and the database it applies to. */
export interface Effect {
  readonly db: number;
  readonly audience: Audience;
  /** The command as RESP; valid during the call only. */
  readonly resp: Uint8Array<ArrayBuffer>;
}

/**
 * Effects of one outermost command, transaction or script, or of several plain
 * commands of one turn.
 */
export interface EffectBatch {
  /** Position in the stream behind the last effect. */
  readonly offset: number;
  /** Must be applied together or not at all. */
  readonly isTransaction: boolean;
  /** The effects in order; to be read during the call only. */
  effects(): Iterable<Effect>;
  /** Adds the effects for a log, or for replicas, to a feed; false when out of memory. */
  addTo(feed: Feed, audience: Exclude<Audience, "both">): boolean;
  /**
   * Adds those for a log that concern keys of some slots, without what would keep them
   * together. `slots` is the address of a byte a slot in the core, not 0 where it is
   * wanted.
   */
  addSlotsTo(feed: Feed, slots: number): SlotEffects;
}

/** Takes every batch, in order. */
export interface Sink {
  /** Effects for nobody but others are not recorded. */
  readonly audience: Exclude<Audience, "both">;
  /** It takes the effects on keys of some slots: none may concern keys of several. */
  readonly isBySlot?: boolean;
  append(batch: EffectBatch): void;
  /** Effects are lost for lack of memory: what the sink has is not the data. */
  missed(): void;
}

/** The stream. Commands emit into it, the executor closes batches. */
export class Effects {
  /** Whether there is any sink; without one nothing is encoded. */
  isRecording = false;
  /** Copies of an effect that the core's memory holds at once: its log's, and one per sink. */
  copies = 0;
  /** Whether each effect has to be one on keys of one slot. */
  keepsSlotsApart = false;
  /**
   * Position of the stream: bytes of the effects that have been handed to the
   * sinks, without what feeds put around them. It stands at the end of an effect.
   */
  offset = 0;
  readonly #core: Core;
  readonly #batch: Batch;
  /** Replaced when it changes: a sink may leave, or come back, while all are told. */
  #sinks: readonly Sink[] = [];
  /** Whether a sink takes what is for replicas only. */
  #hasReplicas = false;
  #transactionDepth = 0;
  /** A client has kept a write from replicas on purpose, so they are expected to differ. */
  hasLocalWrites = false;
  /** Bits for the audience of what is being recorded. */
  #audience: number = BITS.both;
  #isSuspended = false;
  /** Some effect concerns keys of several slots all the same. */
  #isMixed = false;

  constructor(core: Core) {
    this.#core = core;
    this.#batch = new Batch(core);
  }

  subscribe(sink: Sink): void {
    if (this.#sinks.includes(sink)) return;
    this.#sinks = [...this.#sinks, sink];
    this.#update();
  }

  unsubscribe(sink: Sink): void {
    this.#sinks = this.#sinks.filter((one) => one !== sink);
    this.#update();
  }

  /** While it is suspended nothing is recorded: the sinks know of all that changes. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    this.#update();
  }

  #update(): void {
    this.isRecording = this.#sinks.length > 0 && !this.#isSuspended;
    this.copies = this.isRecording ? this.#sinks.length + 1 : 0;
    this.#hasReplicas = this.#sinks.some(({ audience }) =>
      audience === "replicas"
    );
    this.keepsSlotsApart = this.#sinks.some(({ isBySlot }) => isBySlot);
    this.#core.x.effectsRecord(this.isRecording ? 1 : 0);
  }

  /** End of the effects recorded so far: what to truncate to on a rollback. */
  mark(): number {
    return this.#core.x.effectsLength();
  }

  /** Drops what was recorded behind a mark. */
  truncate(mark: number): void {
    const { x } = this.#core;
    x.effectsTruncate(mark);
    // No batch follows that would give a large buffer back.
    if (mark === 0 && x.effectsFailed() === 0) x.effectsReset();
  }

  /** Records the command in the current argument frame as it came. */
  emitFrame(db: number): void {
    if (this.isRecording) this.#core.x.effectFrame(db);
  }

  /** Records a command. */
  emit(db: number, args: readonly EffectArgument[]): void {
    if (!this.isRecording) return;
    const core = this.#core;
    core.x.effectBegin(db, args.length);
    for (const arg of args) {
      if (arg instanceof Uint8Array) {
        core.x.effectArgument(core.putBytes(arg), arg.length);
      } else if (typeof arg === "object") {
        core.x.effectArgument(arg.ptr, arg.length);
      } else {
        const text = String(arg);
        core.x.effectArgument(core.putText(text), text.length);
      }
    }
    core.x.effectEnd();
  }

  /** The next effect concerns keys of several slots: whoever takes those of some slots misses it. */
  noteMixed(): void {
    this.#isMixed = true;
  }

  /** Effects that `record` emits are for replicas only; without any it is not called. */
  forReplicas(record: () => void): void {
    if (this.#hasReplicas && this.isRecording) this.limit("replicas", record);
  }

  /** Effects that `record` emits are for logs only: replicas are told in another way. */
  forLogs(record: () => void): void {
    if (this.isRecording) this.limit("log", record);
  }

  /** Effects of what `run` does have this audience at most. */
  limit(audience: Audience | "nobody", run: () => void): void {
    const outer = this.#audience;
    this.#address(outer | BITS[audience]);
    try {
      run();
    } finally {
      this.#address(outer);
    }
  }

  #address(bits: number): void {
    this.#audience = bits;
    this.#core.x.effectsFor(bits);
  }

  /** Records a command of the server's own, for everybody: no script can limit that. */
  emitForAll(db: number, args: readonly EffectArgument[]): void {
    const outer = this.#audience;
    if (outer !== BITS.both) this.#address(BITS.both);
    this.emit(db, args);
    if (outer !== BITS.both) this.#address(outer);
  }

  /** `emitForAll` of the DEL, or UNLINK, of a key that has expired or is evicted. */
  emitRemoval(db: number, key: number, length: number, isLazy: boolean): void {
    if (this.isRecording) this.#core.x.effectRemoval(db, key, length, isLazy);
  }

  /** Whether a transaction is open: what is recorded is not complete. */
  get isInTransaction(): boolean {
    return this.#transactionDepth > 0;
  }

  /** Whether effects are recorded that `offset` does not count yet. */
  get hasOpenBatch(): boolean {
    return this.#core.x.effectsCount() !== 0;
  }

  /** From here to `endTransaction` everything belongs to one batch. */
  beginTransaction(): void {
    this.#transactionDepth++;
  }

  endTransaction(): void {
    this.#transactionDepth--;
  }

  /**
   * Hands what was recorded to the sinks; nothing while a transaction is open.
   * `isTransaction` holds if it is more than one effect.
   */
  close(isTransaction = false): void {
    if (!this.isRecording || this.#transactionDepth > 0) return;
    const { x } = this.#core;
    const count = x.effectsCount();
    const hasFailed = x.effectsFailed() !== 0;
    const isMixed = this.#isMixed;
    this.#isMixed = false;
    if (count === 0 && !hasFailed) return;
    if (hasFailed || isMixed) this.#tellMissed(hasFailed);
    this.offset += x.effectsLength() >>> 0;
    const batch = this.#batch;
    batch.offset = this.offset;
    batch.isTransaction = isTransaction && count > 1;
    const sinks = this.#sinks;
    for (let i = 0; i < sinks.length; i++) sinks[i].append(batch);
    x.effectsReset();
  }

  #tellMissed(hasFailed: boolean): void {
    for (const sink of this.#sinks) {
      if (hasFailed || sink.isBySlot) sink.missed();
    }
  }
}

/** By the core's numbers for them, without their lower bits. */
const AUDIENCES = ["both", "log", "replicas"] as const;

/** Effects in the core's log; one object serves all batches. */
class Batch implements EffectBatch {
  offset = 0;
  isTransaction = false;
  readonly #core: Core;
  readonly effects: () => Iterable<Effect>;

  constructor(core: Core) {
    this.#core = core;
    this.effects = () => this.#read();
  }

  addTo(feed: Feed, audience: "log" | "replicas"): boolean {
    return feed.append(this.isTransaction, audience === "replicas");
  }

  addSlotsTo(feed: Feed, slots: number): SlotEffects {
    return feed.appendSlots(slots);
  }

  *#read(): Iterable<Effect> {
    const core = this.#core;
    const { x } = core;
    const count = x.effectsCount();
    for (let i = 0; i < count; i++) {
      const start = x.effectStart(i);
      const resp = core.view(
        x.effectsData() + start,
        x.effectStart(i + 1) - start,
      );
      const audience = AUDIENCES[x.effectAudience(i) >>> 30];
      yield { db: x.effectDb(i), audience, resp };
    }
  }
}
