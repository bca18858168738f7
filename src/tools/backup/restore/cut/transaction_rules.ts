/**
 * Ties the records of each cross-shard transaction. A cut with a participant's commit has
 * the decision, and a cut with the decision has every participant's prepared record. A
 * prepared record that is still open at the cut is then applied from its redo log if and
 * only if the cut has the decision. Its slots were locked, so no write depends on its absence.
 */

import type { DecidedRecord } from "../../../../persistence/mod.ts";
import { earliestMs, latestMs } from "../../archive/sightings.ts";
import type { CutRules, Place } from "./closure.ts";
import type { LogWindow } from "./log_window.ts";
import { type Ownership, ownershipOf } from "./migration_rules.ts";
import { OpenRecords } from "./open_records.ts";

/** No cut can be shown to be consistent; the message says why. */
export class NoCut extends Error {}

/** Two times of the program, of which the first is not the later. */
export interface Overlap {
  /** Every floor had been reached by then. */
  readonly floorsMs: number;
  /** Every window has all writes until then. */
  readonly endsMs: number;
}

interface Part {
  readonly anchor: number;
  readonly decider: number;
  readonly prepared: Place;
  committed?: Place;
}

interface Transaction {
  decision?: { readonly record: DecidedRecord; readonly place: Place };
  readonly parts: Part[];
}

/** The transactions that have a record in some windows. */
export class Transactions {
  readonly #windows: readonly LogWindow[];
  readonly #byId = new Map<string, Transaction>();
  readonly #overlap: Overlap;
  readonly #ownership: Ownership;

  constructor(windows: readonly LogWindow[], overlap: Overlap) {
    this.#windows = windows;
    this.#overlap = overlap;
    this.#ownership = ownershipOf(windows);
    windows.forEach((window, log) => this.#collect(window, log));
  }

  #of(id: string): Transaction {
    return this.#byId.getOrInsert(id, { parts: [] });
  }

  #collect({ records, events }: LogWindow, log: number): void {
    const floor = { log, index: -1 };
    for (const { id, anchor, decider } of records.prepared.values()) {
      this.#of(id).parts.push({ anchor, decider, prepared: floor });
    }
    for (const record of records.decided.values()) {
      this.#of(record.id).decision = { record, place: floor };
    }
    for (const [index, { entries }] of events.entries()) {
      const place = { log, index };
      for (const entry of entries) {
        if (entry.kind === "prepared") {
          const { id, anchor, decider } = entry.record;
          this.#of(id).parts.push({ anchor, decider, prepared: place });
        } else if (entry.kind === "decided") {
          this.#of(entry.record.id).decision = { record: entry.record, place };
        } else if (entry.kind === "committed") {
          const part = this.#of(entry.id).parts
            .findLast(({ prepared }) => prepared.log === log);
          if (part !== undefined) part.committed ??= place;
        }
      }
    }
  }

  /** Throws {@linkcode NoCut}. */
  addRules(rules: CutRules): void {
    for (const [id, { decision, parts }] of this.#byId) {
      for (const { committed, decider } of parts) {
        if (committed === undefined) continue;
        if (decision !== undefined) rules.need(committed, decision.place);
        else this.#bound(rules, id, committed, decider);
      }
      if (decision === undefined) continue;
      for (const anchor of decision.record.participants) {
        if (anchor === decision.record.anchor) continue;
        const part = parts.findLast((one) => one.anchor === anchor);
        if (part !== undefined) rules.need(decision.place, part.prepared);
        else this.#bound(rules, id, decision.place, anchor);
      }
    }
  }

  /**
   * Adds the rule for a record whose counterpart, on the shard of `anchor`, is in no
   * window. Either that shard had finished the transaction at its floor, which was after
   * this record, or the counterpart is beyond its window's end, which was before it.
   */
  #bound(rules: CutRules, id: string, place: Place, anchor: number): void {
    if (place.index < 0) return;
    const { events, sightings } = this.#windows[place.log];
    const { end } = events[place.index];
    let isPast = earliestMs(sightings, end) <= this.#overlap.floorsMs;
    let isFuture = latestMs(sightings, end) >= this.#overlap.endsMs;
    if (!isPast && !isFuture) {
      // That shard has left the cluster, or has not joined it yet.
      isPast = this.#ownership.atFloor[anchor] === 0;
      isFuture = this.#ownership.atEnd[anchor] === 0;
    }
    if (isPast === isFuture) {
      throw new NoCut(
        `the archive does not show whether the shard of slot ${anchor} has its part of transaction ${id}`,
      );
    }
    if (isPast) rules.include(place);
    else rules.exclude(place);
  }

  /** The redo logs that complete a shard at a consistent cut. */
  redoAt(cut: readonly number[], log: number): Uint8Array[] {
    const { records, events } = this.#windows[log];
    const open = new OpenRecords(records);
    for (const { entries } of events.slice(0, cut[log])) open.apply(entries);
    return [...open.prepared.values()].filter(({ id }) => {
      const place = this.#byId.get(id)?.decision?.place;
      return place !== undefined && place.index < cut[place.log];
    }).map(({ redo }) => redo);
  }
}
