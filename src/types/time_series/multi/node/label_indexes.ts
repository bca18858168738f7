/**
 * The label indexes of a running server, one for each database that has been queried.
 * An index is a key observer (decision 0060). It subscribes at the first query, so a
 * server that never gets one does no work for it.
 */

import { ClientError } from "../../../../base/client_error.ts";
import { SLICE_MS } from "../../../../base/limits.ts";
import { filtered, sorted, type Work } from "../../../../base/work.ts";
import type { Call } from "../../../../framework/call.ts";
import type { KeySubscription } from "../../../../framework/services.ts";
import { TYPE_TIME_SERIES } from "../../../../core/mod.ts";
import { readInSlices } from "../../../../server/clients/sliced_read.ts";
import * as errors from "../../../../framework/errors.ts";
import { labelsOf } from "../../settings.ts";
import type { Matcher } from "../filter.ts";
import { byKey, type IndexedSeries, type LabelIndex } from "../finder.ts";
import type { Server } from "../../../../server/server.ts";

const INCOMPLETE =
  "ERR TSDB: the label index is incomplete, because keys could not be read or memory is short";

/** The shards of a cluster, as queries by labels use them (decision 0080). */
export interface SeriesShards {
  /** Whether other nodes have some of the keys. */
  readonly areNeeded: boolean;
  /** Sends `name`, a scope and `args` to every shard. `onDone` replies. Throws `ClientError`. */
  gather(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: Uint8Array[]) => void,
  ): void;
  /** Returns a test that gives an error unless this shard has exactly the slots of a scope. */
  checker(
    db: number,
    scope: string | undefined,
  ): (() => string | undefined) | undefined;
  /** Tests whether this shard serves a key; undefined if it serves all that it has. */
  keyFilter(db: number): ((key: string) => boolean) | undefined;
}

interface ObservedIndex {
  readonly index: LabelIndex;
  readonly subscription: KeySubscription;
}

/** Answers label queries from indexes that follow the keys. */
export class LabelIndexes {
  /** The cluster sets it when the server joins one. */
  shards: SeriesShards | undefined = undefined;
  /** Search sets these two, because it has the engine. The first throws `CodeUnavailable`. */
  loadCode!: () => void;
  newIndex!: (subscription: KeySubscription) => LabelIndex;
  readonly #server: Server;
  readonly #byDatabase = new Map<number, ObservedIndex>();

  constructor(server: Server) {
    this.#server = server;
  }

  /**
   * Passes the matching series of the client's database, ordered by key, to `onFound`,
   * which replies. Other clients are served meanwhile. `scope` names the slots that this
   * shard must have. Throws `ClientError`.
   */
  find(
    call: Call,
    filter: readonly Matcher[],
    scope: string | undefined,
    onFound: (call: Call, found: IndexedSeries[]) => Work<void>,
  ): void {
    const check = this.shards?.checker(call.db, scope);
    const problem = check?.();
    if (problem !== undefined) throw new ClientError(problem);
    const found = this.#find(call.db, filter);
    readInSlices(call, function* (later) {
      yield* onFound(later, yield* found);
    }, check);
  }

  *#find(db: number, filter: readonly Matcher[]): Work<IndexedSeries[]> {
    const { index, subscription } = this.#indexOf(db);
    let matches: IndexedSeries[] | undefined;
    while (matches === undefined) {
      while (this.#buildSlice(subscription)) yield;
      if (!subscription.finishBackfill()) {
        const { isLoading } = this.#server.state;
        throw new ClientError(isLoading ? errors.LOADING : INCOMPLETE);
      }
      matches = yield* index.find(filter);
    }
    const isServed = this.shards?.keyFilter(db);
    const found = yield* sorted(matches, byKey);
    if (isServed === undefined) return found;
    return yield* filtered(found, ({ key }) => isServed(key));
  }

  /** Throws `OutOfMemory` and `CodeUnavailable`. */
  #indexOf(db: number): ObservedIndex {
    const known = this.#byDatabase.get(db);
    if (known !== undefined) return known;
    this.loadCode();
    const { core, observers } = this.#server;
    // No key is reported before the next drain, and by then the index exists.
    const subscription = observers.subscribe(
      `the labels of time series in database ${db}`,
      { db, prefixes: [""], types: [TYPE_TIME_SERIES], skipsElements: true },
      {
        changed: (key, entry) =>
          entry === 0 ? index.set(key, [], false) : index.set(
            key,
            labelsOf(core, entry),
            core.x.expiryOf(entry) >= 0n,
          ),
        reset: () => index.clear(),
      },
    );
    const index: LabelIndex = this.newIndex(subscription);
    this.#byDatabase.set(db, { index, subscription });
    return { index, subscription };
  }

  /** Runs the backfill for one time slice; true if there is more. */
  #buildSlice(subscription: KeySubscription): boolean {
    const { clock, observers } = this.#server;
    observers.drain();
    if (subscription.progress.isComplete) return false;
    const endMs = clock.monotonicMs() + SLICE_MS;
    return subscription.advance(() => clock.monotonicMs() >= endMs);
  }
}
