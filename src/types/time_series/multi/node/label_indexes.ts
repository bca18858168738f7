/**
 * The label indexes of a running server, one for each database that has been queried.
 * An index is a key observer (decision 0060). It subscribes at the first query, so a
 * server that never gets one does no work for it.
 */

import {
  ClientError,
  withClientErrors,
} from "../../../../base/client_error.ts";
import type { Clock } from "../../../../base/interfaces.ts";
import { SLICE_MS } from "../../../../base/limits.ts";
import {
  ShardQueries,
  type ShardsNode,
  type ShardsParts,
} from "../../../../cluster/node/shard_queries.ts";
import type { Call } from "../../../../framework/call.ts";
import type {
  KeySubscription,
  ObserverControl,
} from "../../../../framework/services.ts";
import { TYPE_TIME_SERIES } from "../../../../core/mod.ts";
import { UnfinishedCommand } from "../../../../server/clients/unfinished_command.ts";
import { labelsOf } from "../../settings.ts";
import type { Matcher } from "../filter.ts";
import type { IndexedSeries, SeriesFinder } from "../finder.ts";
import { LabelIndex } from "../label_index.ts";

const INCOMPLETE =
  "ERR TSDB: the label index is incomplete, because keys could not be read or memory is short";
const LOADING = "LOADING Redis is loading the dataset in memory";

/** Parts of the server that the indexes use. */
export interface LabelIndexesParts extends ShardsParts {
  readonly clock: Clock;
  readonly observers: ObserverControl;
  readonly heapRoom: { take(bytes: number): boolean };
  readonly persistence: { readonly isLoading: boolean };
  readonly scripting: { readonly isBusy: boolean };
  afterWaitingEvents(callback: () => void): void;
}

interface ObservedIndex {
  readonly index: LabelIndex;
  readonly subscription: KeySubscription;
}

/** Answers label queries from indexes that follow the keys. */
export class LabelIndexes implements SeriesFinder<Call> {
  readonly #parts: LabelIndexesParts;
  readonly #byDatabase = new Map<number, ObservedIndex>();
  /** Present in a node of a cluster. */
  #shards: ShardQueries | undefined = undefined;

  constructor(parts: LabelIndexesParts) {
    this.#parts = parts;
  }

  /** From now on queries cover all shards. The arguments are parts of the cluster node. */
  joinCluster(
    view: ShardsNode["view"],
    forwarding: ShardsNode["forwarding"],
    shard: ShardsNode["shard"],
  ): void {
    this.#shards = new ShardQueries(this.#parts, { view, forwarding, shard });
  }

  get spansShards(): boolean {
    return this.#shards?.areNeeded === true;
  }

  askShards(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: Uint8Array[]) => void,
  ): void {
    const shards = this.#shards!;
    const { client } = call;
    shards.finishLater(call, () => shards.ask(client, name, args), onDone);
  }

  find(
    call: Call,
    filter: readonly Matcher[],
    scope: string | undefined,
    onFound: (call: Call, found: IndexedSeries[]) => void,
  ): void {
    const { db } = call;
    const { index, subscription } = this.#indexOf(db);
    const answer = (call: Call): void => {
      const problem = this.#shards?.checker(db, scope)?.();
      if (problem !== undefined) throw new ClientError(problem);
      if (!subscription.finishBackfill()) {
        throw new ClientError(
          this.#parts.persistence.isLoading ? LOADING : INCOMPLETE,
        );
      }
      const found = index.find(filter);
      const isServed = this.#shards?.keyFilter(db);
      onFound(
        call,
        isServed ? found.filter(({ key }) => isServed(key)) : found,
      );
    };
    if (!call.canBlock || !this.#buildSlice(subscription)) return answer(call);
    const command = UnfinishedCommand.begin(call);
    if (command !== undefined) this.#buildLater(subscription, command, answer);
  }

  /** Throws `OutOfMemory`. */
  #indexOf(db: number): ObservedIndex {
    const known = this.#byDatabase.get(db);
    if (known !== undefined) return known;
    const { core, heapRoom, observers } = this.#parts;
    const index = new LabelIndex((bytes) => heapRoom.take(bytes));
    const subscription = observers.subscribe(
      `the labels of time series in database ${db}`,
      { db, prefixes: [""], types: [TYPE_TIME_SERIES], skipsElements: true },
      {
        changed: (key, entry) => {
          if (entry === 0) index.delete(key);
          else {index.set(
              key,
              labelsOf(core, entry),
              core.x.expiryOf(entry) >= 0n,
            );}
        },
        reset: () => index.clear(),
      },
    );
    this.#byDatabase.set(db, { index, subscription });
    return { index, subscription };
  }

  /** Runs the backfill for one time slice; true if there is more. */
  #buildSlice(subscription: KeySubscription): boolean {
    const { clock, observers } = this.#parts;
    observers.drain();
    if (subscription.progress.isComplete) return false;
    const endMs = clock.monotonicMs() + SLICE_MS;
    return subscription.advance(() => clock.monotonicMs() >= endMs);
  }

  /** Continues the backfill between other clients' commands, and then answers. */
  #buildLater(
    subscription: KeySubscription,
    command: UnfinishedCommand,
    answer: (call: Call) => void,
  ): void {
    const parts = this.#parts;
    const again = (): void => this.#buildLater(subscription, command, answer);
    parts.afterWaitingEvents(() => {
      // The writes of a suspended script may yet be rolled back.
      if (parts.scripting.isBusy) return again();
      if (command.client.isClosed) return command.end(parts, () => {});
      parts.turns.tick();
      if (this.#buildSlice(subscription)) again();
      else command.end(parts, withClientErrors(answer));
    });
  }
}
