/** One sample on its way into a series and its compactions. */

import type { Call } from "../../../framework/call.ts";
import {
  TS_APPENDED,
  TS_DUPLICATE,
  TS_IGNORED,
  TS_POLICY_LAST,
  TS_POLICY_NONE,
  TS_TOO_OLD,
  TS_UPSERTED,
} from "../../../core/mod.ts";
import { destinationsOf, type Link, notifyEntry, sourceOf } from "../links.ts";
import { policyNumber } from "../settings.ts";
import { defaultSettings } from "./_creation.ts";

/** A series with all that adding to it needs to look up. */
export interface Target {
  readonly entry: number;
  readonly links: readonly Link[];
  /** `IGNORE` does not apply to a compaction. */
  readonly isCompaction: boolean;
}

export function targetOf(call: Call, entry: number): Target {
  const links = destinationsOf(call, entry);
  return { entry, links, isCompaction: sourceOf(call, entry) !== undefined };
}

export class Insertion {
  /** TS_* after `apply`. */
  #result: number = TS_IGNORED;
  /** The destinations that have received a bucket. */
  #written: number[] | undefined = undefined;
  /** The timestamp that is replied: for an ignored sample, that of the last one. */
  #replied: bigint;
  /** The duplicate policy. After `apply`, it is TS_POLICY_NONE only if the series' own was used. */
  policy: number;

  constructor(
    readonly timestamp: bigint,
    readonly value: number,
    policy: number = TS_POLICY_NONE,
  ) {
    this.#replied = timestamp;
    this.policy = policy;
  }

  get hasChanged(): boolean {
    return this.#result === TS_APPENDED || this.#result === TS_UPSERTED;
  }

  /** Adds the sample, within `allOrNone`. */
  apply(call: Call, { entry, links, isCompaction }: Target): void {
    const { x } = call;
    const { timestamp, value } = this;
    const policy = this.policy || x.tsPolicy(entry) ||
      (this.policy = policyNumber(defaultSettings(call).policy));
    const mayIgnore = policy === TS_POLICY_LAST && !isCompaction ? 1 : 0;
    this.#result = x.tsAdd(entry, timestamp, value, policy, mayIgnore);
    if (this.#result === TS_IGNORED) this.#replied = x.tsLastTime(entry);
    if (!this.hasChanged) return;
    const isAppended = this.#result === TS_APPENDED ? 1 : 0;
    for (const { rule, other } of links) {
      if (x.tsCompact(entry, rule, other, timestamp, value, isAppended) !== 0) {
        (this.#written ??= []).push(other);
      }
    }
  }

  /** Reports the changes of `apply`, except for the series' own event, and replies. */
  finish(call: Call, { entry }: Target): void {
    const { db, isReplay, reply, x } = call;
    if (this.hasChanged) x.tsTouchSamples(db, entry);
    for (const destination of this.#written ?? []) {
      x.tsTouchSamples(db, destination);
      if (this.#result === TS_APPENDED) {
        notifyEntry(call, "ts.add:dest", destination);
      }
    }
    // Redis propagates the samples that it has refused, and an error would stop the replay.
    if (this.#result === TS_TOO_OLD && !isReplay) {
      reply.error("ERR TSDB: Timestamp is older than retention");
    } else if (this.#result === TS_DUPLICATE && !isReplay) {
      reply.error(
        "ERR TSDB: Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM",
      );
    } else reply.bigInteger(this.#replied);
  }

  /** Whether the reply is no error. */
  get isAccepted(): boolean {
    return this.hasChanged || this.#result === TS_IGNORED;
  }
}
