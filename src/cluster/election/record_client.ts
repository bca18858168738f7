/**
 * The exchange with the store: what the record is, and the change that this member has
 * asked for. No answer is not a refusal (R13a): a request stands until there is a newer
 * record, and is repeated unchanged. A store that has an older record than this member
 * is given the newer one back (R25).
 */

import { assert } from "../../base/assert.ts";
import { minInSyncOf } from "./min_in_sync.ts";
import {
  compareRecords,
  isListed,
  type RecordMemory,
  recordText,
  type ShardRecord,
  type ShardState,
} from "./record.ts";
import type { MemberState } from "./state.ts";

/** A change that may be made at any time, or has been. */
export interface RecordRequest {
  readonly next: ShardState;
}

/**
 * Time without an answer of the store in which it may have been restored (R27d): this,
 * or so many times T if that is longer. An election in etcd takes far less.
 */
const RESTORE_MS = 10_000;
const RESTORE_TIMEOUTS = 20;
/** A watch is silent when it is cut off, so the store is read so often in that time. */
const POLLS = 5;

/** Reads the shard's record, and retries this member's compare-and-swap of it. */
export class RecordClient {
  readonly #state: MemberState;
  #record: ShardRecord | undefined = undefined;
  #request: RecordRequest | undefined = undefined;
  /** When to repeat it; undefined while an answer is on its way. */
  #repeatMs: number | undefined = undefined;
  #readMs = -Infinity;
  #heardMs = -Infinity;
  /** Since when something has been asked without any answer. */
  #unansweredMs: number | undefined = undefined;
  #known: ShardState | undefined;
  /** Present if it has asked for a change that gives these nodes a say (R27b). */
  #askedFor: readonly string[] | undefined;
  #currentMs = -Infinity;
  /** The store has an older record than the known one, or none, or may have. */
  #mayBeBehind = false;
  #restoreCount = 0;
  #outageCount = 0;

  /** @param memory what an earlier process of the node knew */
  constructor(state: MemberState, memory: RecordMemory | undefined) {
    this.#state = state;
    this.#known = memory?.record;
    this.#askedFor = memory?.hasAsked ? memory.askedFor ?? [] : undefined;
  }

  /** The newest record, also if only an earlier process has read it. */
  get known(): ShardState | undefined {
    return this.#known;
  }

  /** See {@linkcode RecordMemory.hasAsked}. */
  get hasAsked(): boolean {
    return this.#askedFor !== undefined;
  }

  /** See {@linkcode RecordMemory.askedFor}. */
  get askedFor(): readonly string[] | undefined {
    return this.#askedFor;
  }

  /** When the store last had the newest record that is known. */
  get currentMs(): number {
    return this.#currentMs;
  }

  /** The newest that this process has read. */
  get record(): ShardRecord | undefined {
    return this.#record;
  }

  get request(): RecordRequest | undefined {
    return this.#request;
  }

  /** When it was last heard from. */
  get heardMs(): number {
    return this.#heardMs;
  }

  /** How often it has answered after an outage long enough for a restore (R27d). */
  get outageCount(): number {
    return this.#outageCount;
  }

  get #restoreMs(): number {
    return Math.max(RESTORE_MS, RESTORE_TIMEOUTS * this.failoverMs);
  }

  /** T. While a change of it is under way, the shorter one. */
  get failoverMs(): number {
    const { failoverMs } = this.#record ?? this.#state.settings;
    return Math.min(failoverMs, this.#request?.next.failoverMs ?? Infinity);
  }

  /** The number of copies that a write needs. */
  get minInSync(): number {
    return minInSyncOf(this.#state.settings, this.#known);
  }

  /** Between heartbeats, and between attempts at anything. */
  get pauseMs(): number {
    return this.failoverMs / 5;
  }

  /** Whether it has not answered for so long, although it was asked. */
  isSilent(ms: number): boolean {
    return this.#unansweredMs !== undefined &&
      this.#state.isPast(this.#unansweredMs + ms);
  }

  ask(next: ShardState): void {
    assert(this.#request === undefined, "two requests at a time"); // R13a
    assert(this.#record !== undefined, "a change of an unknown record");
    const record = this.#record;
    const isElection = next.epoch !== record.epoch;
    const version = (record.version ?? 0) + 1;
    const journal = next.journal ?? record.journal; // R29
    const { recovery } = record;
    this.#request = {
      next: {
        ...recovery !== undefined && { recovery },
        ...next,
        ...!isElection && { version },
        ...journal !== undefined && { journal },
      },
    };
    const involvesOthers = next.inSync.some(({ node, copy }) =>
      node !== this.#state.settings.node &&
      (isElection || !isListed(record.inSync, copy))
    );
    if (involvesOthers) {
      const nodes = next.inSync.map(({ node }) => node);
      this.#remember(record, [...new Set([...this.#askedFor ?? [], ...nodes])]); // R27b
    }
    if (this.#isInTouch) this.#swap(this.#request);
    else this.#repeatMs = this.#state.nowMs;
  }

  /** Whether a request would arrive, or be given up, before a restore could end (R27d). */
  get #isInTouch(): boolean {
    return this.#state.nowMs < this.#heardMs + this.#restoreMs / 2;
  }

  #remember(record: ShardState, askedFor: readonly string[] | undefined): void {
    this.#known = record;
    this.#askedFor = askedFor;
    const { hasAsked } = this;
    const memory = { record, hasAsked, ...hasAsked && { askedFor } };
    this.#state.act({ kind: "remember", memory });
  }

  #swap({ next }: RecordRequest): void {
    const base = this.#record!;
    this.#repeatMs = undefined;
    this.#unansweredMs ??= this.#state.nowMs;
    this.#state.act({ kind: "swap", revision: base.revision, base, next });
  }

  /** Reads the record, unless that was done just now. */
  read(): void {
    const { nowMs } = this.#state;
    if (!this.#state.isPast(this.#readMs + this.pauseMs)) return;
    this.#readMs = nowMs;
    this.#unansweredMs ??= nowMs;
    this.#state.act({ kind: "read" });
  }

  #noteHeard(): void {
    const state = this.#state;
    // A stall of this process is no outage: R27a covers that.
    const isBack = this.#record !== undefined &&
      state.nowMs >= this.#heardMs + this.#restoreMs &&
      state.hasListened(this.#unansweredMs ?? state.nowMs, this.failoverMs);
    if (isBack) this.#outageCount++;
    this.#heardMs = state.nowMs;
    this.#unansweredMs = undefined;
  }

  /** Returns whether it is news. */
  learn(record: ShardRecord): boolean {
    this.#noteHeard();
    const age = this.#ageOf(record);
    if (age === "older") {
      this.restore(record); // R25
      return false;
    }
    this.#mayBeBehind = false;
    this.#currentMs = this.#state.nowMs;
    if (age === "known") return false;
    this.#record = record;
    // Whatever was asked for has been done, or never will be. A record that was put
    // back does not say so: the store may have done it, and lost that (R28).
    if (age === "newer") this.settle();
    else this.#repeatMs = this.#state.nowMs;
    this.#remember(record, age === "newer" ? undefined : this.#askedFor);
    return true;
  }

  /** A record beside the known one. `same`: the same, found in another place. */
  #ageOf(seen: ShardRecord): "older" | "known" | "same" | "newer" {
    const known = this.#known;
    const order = known === undefined ? 1 : compareRecords(seen, known);
    if (known === undefined || order !== 0) {
      return order > 0 ? "newer" : "older";
    }
    const isSame = isSameState(seen, known);
    const revision = this.#record?.revision;
    if (isSame && seen.restored === known.restored) {
      if (seen.revision === revision) return "known";
      if (revision === undefined) return "same";
    }
    if (seen.restored !== undefined) {
      // Where changes are not counted, the leader's node knows the last one.
      const knowsBetter = !isSame &&
        known.leader?.node === this.#state.settings.node;
      return knowsBetter ? "older" : "same";
    }
    if (isSame && known.restored !== undefined) return "older";
    return seen.revision > (revision ?? 0) ? "newer" : "older";
  }

  /**
   * Puts the known record in the place of an older one, or of none. If that was only
   * heard of late, the store refuses.
   */
  restore(base: ShardRecord | undefined): void {
    this.#noteHeard();
    if (this.#known === undefined) return;
    this.#mayBeBehind = true;
    const restored = `${this.#state.run}/${++this.#restoreCount}`;
    const next = { ...this.#known, restored };
    this.#state.act({ kind: "restore", base, next });
  }

  /** The request's outcome is known: there is a newer record. */
  settle(): void {
    this.#request = undefined;
  }

  /** The request has not been done, or nobody knows. */
  fail(outcome: "refused" | "unknown"): void {
    if (outcome === "refused") this.#noteHeard();
    if (this.#request === undefined) return;
    this.#repeatMs = this.#state.nowMs + this.pauseMs;
    // A refusal may be that of a repetition: only the record tells.
    if (outcome === "refused") this.#readNow();
  }

  /** Reads until the store has shown that it still has the known record. */
  verify(): void {
    this.#mayBeBehind = true;
    // The answer to a request may have been lost with the connection.
    this.#repeatMs ??= this.#state.nowMs + this.pauseMs;
    this.#readNow();
  }

  #readNow(): void {
    this.#readMs = -Infinity;
    this.read();
  }

  /**
   * Reads the record, and repeats the request, if it is time.
   *
   * @param isInDoubt the record may not be acted on
   */
  check(isInDoubt: boolean): void {
    const pollMs = Math.max(this.#heardMs, this.#readMs) +
      this.#restoreMs / POLLS;
    if (this.#mayBeBehind || this.#state.nowMs >= pollMs) this.read();
    if (isInDoubt) return;
    if (this.#request === undefined || this.#repeatMs === undefined) return;
    if (!this.#state.isPast(this.#repeatMs)) return;
    if (!this.#isInTouch) return this.read();
    this.#swap(this.#request);
    this.#readNow();
  }
}

function isSameState(one: ShardState, other: ShardState): boolean {
  // An earlier release remembers a record without the last two.
  const ignored = {
    restored: undefined,
    recovery: undefined,
    awaitsCopy: undefined,
  };
  return recordText({ ...one, ...ignored }) ===
    recordText({ ...other, ...ignored });
}
