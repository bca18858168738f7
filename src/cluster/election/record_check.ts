/**
 * Whether the record may be acted on. A store that was wiped or restored from a
 * snapshot can hold a record that lists a stale copy. So a node elects nobody and
 * changes no member on a record that was put back from memory (R26), or after it has
 * been away (R27), until the other nodes have said that they know no newer one.
 */

import type { Here, KnownRecord, Where } from "./messages.ts";
import { compareRecords, type ShardRecord } from "./record.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** A stall of so many times T is long enough for a restore of the store. */
const LONG_STALL = 4;
const RECORD_QUESTION = "/record/";

/** Whether a question is that of a node that doubts the record. */
export function isRecordCheck({ question }: Where | Here): boolean {
  return question.includes(RECORD_QUESTION);
}

/** Confirms a doubtful record with the shard's other nodes (R26, R27). */
export class RecordCheck {
  readonly #state: MemberState;
  readonly #store: RecordClient;
  /** When the node came back from an absence; undefined once the record is checked. */
  #returnedMs: number | undefined;
  /** When the latest long stall of the process ended. */
  #stalledMs = -Infinity;
  /** Mark of the restored record that is known to be the newest. */
  #confirmed: string | undefined = undefined;
  #absenceCount = 0;
  /** Outages of the store that have counted as absences. */
  #outageCount = 0;
  #askedMs = -Infinity;
  /** By node; undefined for a node that knows no record of this shard. */
  readonly #answers = new Map<string, KnownRecord | undefined>();
  /** The newest record that another node has said it knows. */
  #newest: KnownRecord | undefined = undefined;

  constructor(state: MemberState, store: RecordClient) {
    this.#state = state;
    this.#store = store;
    this.#returnedMs = store.known === undefined ? undefined : state.nowMs; // R27a
  }

  /** Whether a newer record than the known one may exist outside the store. */
  get isInDoubt(): boolean {
    const { known } = this.#store;
    if (known === undefined) return false;
    return this.#needsAnswers || this.#state.held.acceptedEpoch > known.epoch ||
      (this.#newest !== undefined && compareRecords(this.#newest, known) > 0);
  }

  get #needsAnswers(): boolean {
    const mark = this.#store.known?.restored;
    return this.#returnedMs !== undefined ||
      (mark !== undefined && mark !== this.#confirmed); // R26
  }

  /** The highest epoch that this node has heard of. */
  get highestEpoch(): number {
    return Math.max(
      this.#store.known?.epoch ?? 0,
      this.#newest?.epoch ?? 0,
      this.#state.held.acceptedEpoch,
    );
  }

  /** This node's answer to the others. */
  get own(): KnownRecord | undefined {
    const { known, hasAsked, askedFor } = this.#store;
    if (known === undefined) return undefined;
    const { epoch, version, restored } = known;
    const { shard } = this.#state.settings;
    return { shard, epoch, version, restored, hasAsked, askedFor };
  }

  /** Nodes whose answer is still needed. */
  get missing(): readonly string[] {
    const { record } = this.#store;
    if (record === undefined || !this.#needsAnswers) return [];
    return this.#neededFor(record).filter((node) =>
      !this.#vouches(node, record)
    );
  }

  /**
   * A newer record begins with a listed node. Only one that asked for a change, and
   * never learned the outcome, can have passed it on without knowing.
   */
  #neededFor(record: ShardRecord): readonly string[] {
    const { node, others } = this.#state.settings;
    const askers = [this.own, ...this.#answers.values()].filter((known) =>
      known?.hasAsked && compareRecords(known, record) === 0
    ); // R27b
    const isOpen = record.restored !== undefined || askers.length > 0;
    const listed = record.inSync.map((one) => one.node);
    const askedFor = askers.flatMap((known) => known?.askedFor ?? []);
    return [...new Set(isOpen ? [...listed, ...others, ...askedFor] : listed)]
      .filter((name) => name !== node);
  }

  #vouches(node: string, record: ShardRecord): boolean {
    if (!this.#answers.has(node)) return false;
    const known = this.#answers.get(node);
    if (known === undefined) return true;
    // Once it has read the mark, nothing of the former store reaches it any more.
    return record.restored === undefined
      ? compareRecords(known, record) <= 0
      : known.restored === record.restored;
  }

  // --------------------------------------------------------------------- events

  /** The process has not run for so long. */
  noteStall(durationMs: number): void {
    if (durationMs < LONG_STALL * this.#store.failoverMs) return;
    this.#stalledMs = this.#state.nowMs;
  }

  /** The connection to the store has ended: during a stall, if that has only just. */
  noteInterruption(): void {
    const { nowMs } = this.#state;
    if (nowMs > this.#stalledMs + this.#store.failoverMs) return;
    this.#noteAbsence(); // R27a
  }

  #noteAbsence(): void {
    this.#returnedMs = this.#state.nowMs;
    this.#absenceCount++;
    this.#answers.clear();
  }

  note(node: string, { question, record }: Here): void {
    const isOurs = record?.shard === this.#state.settings.shard;
    const known = isOurs ? record : undefined;
    if (known && compareRecords(known, this.#newest ?? known) >= 0) {
      this.#newest = known;
    }
    if (question === this.#question) this.#answers.set(node, known);
  }

  /** The record is the newest. A leader knows that while its lease holds. */
  confirm(): void {
    this.#returnedMs = undefined;
    this.#confirmed = this.#store.known?.restored;
  }

  get #question(): string {
    return `${this.#state.run}${RECORD_QUESTION}${this.#absenceCount}`;
  }

  /** To be called after each event: asks until all have answered. */
  proceed(): void {
    const { outageCount } = this.#store;
    if (outageCount > this.#outageCount) this.#noteAbsence(); // R27d
    this.#outageCount = outageCount;
    if (!this.#needsAnswers) return;
    const state = this.#state;
    const { record, currentMs, pauseMs } = this.#store;
    if (record === undefined || currentMs < (this.#returnedMs ?? -Infinity)) {
      return this.#store.read();
    }
    const { missing } = this;
    if (missing.length === 0) return this.confirm();
    if (!state.isPast(this.#askedMs + pauseMs)) return;
    this.#askedMs = state.nowMs;
    const question = this.#question;
    for (const to of missing) state.send(to, { kind: "where", question });
  }
}
