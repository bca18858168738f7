/** How far one cluster has come with being like another, for people, and whether it is. */

import { count, duration, megabytes } from "../../common/words.ts";
import { lagText, replicatingText, Samples } from "../samples.ts";

/** Metrics of a shard of the source and its follower at one time. */
export interface ShardMetrics {
  /** Address of its master. */
  readonly name: string;
  readonly keys: number;
  /** Those of them that the target has, about. */
  readonly doneKeys: number;
  /** Whether it has had all. */
  readonly isCopied: boolean;
  /** End of the master's stream, and how much of it the target has. */
  readonly streamOffset: number;
  readonly confirmedOffset: number;
  /** Bytes of keys that were copied. */
  readonly copiedBytes: number;
  /** The reason why it is not followed at the moment. */
  readonly problem: string | undefined;
}

/** Where things stand. */
export interface ClusterSyncStatus {
  readonly phase: "copying" | "following";
  /** One line for all, and one a shard. */
  readonly lines: readonly string[];
  /** Little enough is missing, and has been for a while, that a switch takes a moment. */
  readonly isInSync: boolean;
}

interface Sample {
  readonly nowMs: number;
  readonly copiedBytes: number;
  readonly confirmedBytes: number;
  readonly doneKeys: number;
  /** Ends of the streams by the names of the shards. */
  readonly offsets: ReadonlyMap<string, number>;
}

/** More shards are not shown one by one, but for those that are behind. */
const SHARDS_SHOWN_MAX = 8;

/** Derives the lag and the rates of a cluster's migration from samples. */
export class ClusterProgress {
  readonly #samples = new Samples<Sample>();

  /** Takes the metrics of all shards at a time; `isSettled`: no slots are on the move. */
  add(
    nowMs: number,
    shards: readonly ShardMetrics[],
    isSettled: boolean,
  ): ClusterSyncStatus {
    const sum = (value: (shard: ShardMetrics) => number) =>
      shards.reduce((total, shard) => total + value(shard), 0);
    this.#samples.add({
      nowMs,
      copiedBytes: sum(({ copiedBytes }) => copiedBytes),
      confirmedBytes: sum(({ confirmedOffset }) => confirmedOffset),
      doneKeys: sum(({ doneKeys }) => doneKeys),
      offsets: new Map(
        shards.map(({ name, streamOffset }) => [name, streamOffset]),
      ),
    });
    const isCopying = shards.some(({ isCopied }) => !isCopied);
    const lagsMs = shards.map((shard) => this.#lagMs(shard));
    const isHealthy = shards.length > 0 && isSettled && !isCopying &&
      shards.every(({ problem }) => problem === undefined);
    const lagMs = Math.max(0, ...lagsMs);
    const keys = sum((shard) => shard.keys);
    const first = isCopying ? this.#copyingText(keys) : replicatingText(
      keys,
      lagText(sum(lagBytesOf), lagMs),
      this.#samples.rate((sample) => sample.confirmedBytes),
    );
    const lines = shards.map((shard, index) => shardText(shard, lagsMs[index]));
    const isShort = shards.length <= SHARDS_SHOWN_MAX;
    return {
      phase: isCopying ? "copying" : "following",
      lines: [
        isSettled ? first : `${first}; slot migration in progress`,
        ...lines.filter((_, index) =>
          isShort || lagsMs[index] > 0 || !shards[index].isCopied
        ).slice(0, SHARDS_SHOWN_MAX),
      ],
      isInSync: this.#samples.noteLag(isHealthy ? lagMs : Infinity),
    };
  }

  /** Age of the latest moment of which the target has all of a shard. */
  #lagMs(shard: ShardMetrics): number {
    if (lagBytesOf(shard) === 0) return 0;
    return this.#samples.ageMs(({ offsets }) =>
      (offsets.get(shard.name) ?? Infinity) <= shard.confirmedOffset
    );
  }

  /** `Copying: 339,969 of 550,668 keys (61%), 43.0 MB, 8.7 MB/s, 4 s left` */
  #copyingText(keys: number): string {
    const { doneKeys, copiedBytes } = this.#samples.last;
    const done = Math.min(keys, Math.floor(doneKeys));
    const percent = percentOf(done, keys);
    const keysRate = this.#samples.rate((sample) => sample.doneKeys);
    const left = keysRate > 0
      ? `, ${duration((keys - done) / keysRate)} left`
      : "";
    return `Copying: ${done.toLocaleString("en-US")} of ${
      count(keys, "key")
    } (${percent}%), ${megabytes(copiedBytes)}, ${
      megabytes(this.#samples.rate((sample) => sample.copiedBytes))
    }/s${left}`;
  }
}

function lagBytesOf({ streamOffset, confirmedOffset }: ShardMetrics): number {
  return Math.max(0, streamOffset - confirmedOffset);
}

function shardText(shard: ShardMetrics, lagMs: number): string {
  const { name, keys, doneKeys, isCopied, problem } = shard;
  if (problem !== undefined) return `  ${name}: ${problem}`;
  return isCopied
    ? `  ${name}: ${lagText(lagBytesOf(shard), lagMs)}`
    : `  ${name}: ${percentOf(doneKeys, keys)}%`;
}

function percentOf(part: number, whole: number): number {
  return whole === 0 ? 100 : Math.min(100, Math.floor(100 * part / whole));
}
