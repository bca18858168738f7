/**
 * The keys that a client watches in other shards than that of its first WATCH. Each shard's
 * leader watches them for a proxy client, and a transaction without keys there tells whether they
 * have changed.
 */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import { OutcomeUnknown } from "../transactions/errors.ts";
import type { Upstream } from "./subrequests.ts";
import { type ForwardedRequest, Pipeline } from "./pipeline.ts";
import type { Traits } from "../../framework/traits.ts";

const CHECK = concatenated(
  ["MULTI", "UNWATCH", "EXEC"].map((name) => frameOf([name])),
);
const NULL = "*-1\r\n";
const OK = "+OK\r\n";

/**
 * Whether a proxy client's EXEC is that check. It must not wait for the watched slots,
 * because the transaction that asks has locked them.
 */
export function isWatchCheck(
  queue: readonly { readonly entry: { readonly traits: Traits } }[],
): boolean {
  return queue.length === 1 && queue[0].entry.traits.watch === "ends";
}

/** Adds a request whose reply is short, and resolves to that reply. */
function ask(
  pipeline: Pipeline,
  request: Omit<ForwardedRequest, "sink">,
): Promise<string> {
  return new Promise((resolve) => {
    let reply = "";
    pipeline.add({
      ...request,
      onUnwatched: () => resolve(NULL),
      sink: {
        take: (bytes, isComplete) => {
          reply += fromBytes(bytes);
          if (isComplete) resolve(reply);
        },
        refuse: (text) => resolve(`-${text}\r\n`),
      },
    });
  });
}

/** Ends the watch of an idle pipeline; resolves to whether its keys are unchanged. */
export async function endWatch(pipeline: Pipeline): Promise<boolean> {
  return !pipeline.isWatching || `*1\r\n${OK}` === await ask(pipeline, {
    bytes: CHECK,
    target: 0,
    replyCount: 3,
    isRepeatable: true,
    watch: "ends",
  });
}

/** One client's watches, with a pipeline for each shard. */
export class RemoteWatches {
  readonly #parts: Upstream;
  /** By the leader that was expected. */
  readonly #pipelines = new Map<string | undefined, Pipeline>();
  /** Some keys could not be watched, so they count as changed. */
  #isLost = false;
  #onLost: (error: OutcomeUnknown) => void = () => {};

  constructor(parts: Upstream) {
    this.#parts = parts;
  }

  /** Watches keys; resolves to WATCH's reply. Rejects with `OutcomeUnknown`. */
  async watch(
    keys: readonly { readonly name: string; readonly slot: number }[],
  ): Promise<string> {
    const groups = new Map<string | undefined, typeof keys[number][]>();
    for (const key of keys) {
      const leader = this.#parts.map.leaderOf(key.slot);
      if (!groups.get(leader)?.push(key)) groups.set(leader, [key]);
    }
    const replies = await this.#all(
      [...groups].map(([leader, group]) =>
        ask(this.#pipelineTo(leader), {
          bytes: frameOf(["WATCH", ...group.map(({ name }) => name)]),
          target: group[0].slot,
          others: group.map(({ slot }) => slot),
          replyCount: 1,
          isRepeatable: true,
          watch: "begins",
          whenApart: () => {
            this.#isLost = true;
            return Promise.resolve(toBytes(OK));
          },
        })
      ),
    );
    const error = replies.find((reply) => reply !== OK);
    this.#isLost ||= error !== undefined;
    return error ?? OK;
  }

  /** Ends the watches; resolves to whether all keys are unchanged. */
  async isUnchanged(): Promise<boolean> {
    const checks = [...this.#pipelines.values()].map(endWatch);
    const results = await this.#all(checks).catch(() => [false]);
    return !this.#isLost && !results.includes(false);
  }

  close(): void {
    for (const pipeline of this.#pipelines.values()) pipeline.close();
    this.#pipelines.clear();
  }

  #all<Value>(replies: readonly Promise<Value>[]): Promise<Value[]> {
    return new Promise((resolve, reject) => {
      this.#onLost = reject;
      Promise.all(replies).then(resolve);
    });
  }

  #pipelineTo(leader: string | undefined): Pipeline {
    const pipeline = this.#pipelines.get(leader) ?? new Pipeline({
      ...this.#parts,
      whenRoom: () => undefined,
      onIdle: () => {},
      onLost: () => {
        this.#isLost = true;
        this.#pipelines.delete(leader);
        this.#onLost(new OutcomeUnknown());
      },
    });
    this.#pipelines.set(leader, pipeline);
    return pipeline;
  }
}
