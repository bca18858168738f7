/**
 * Commands that are run elsewhere as parts of another, all at the same time. Their
 * replies are gathered here, so they may not be longer together than a bound.
 */

import { concatenated } from "../../base/byte_string.ts";
import { GATHERED_BYTES_MAX } from "../../base/limits.ts";
import { frameOf, type Part } from "../../base/resp/encoder.ts";
import { OutcomeUnknown } from "../transactions/errors.ts";
import type { ClusterMap } from "./cluster_map.ts";
import { NO_ROOM, type ReplyClaim } from "./copy_budget.ts";
import { errorReply } from "./joined_replies.ts";
import { ForwardedRequest, Pipeline, type Upstream } from "./pipeline.ts";

const TOO_LONG = "ERR The replies of the shards are too large to merge";

/** The cluster, for a command that needs all of it. */
export interface Shards {
  readonly map: ClusterMap;
  /** Runs a command at a node, or where a slot is. Rejects with {@linkcode OutcomeUnknown}. */
  run(target: number | string, command: readonly Part[]): Promise<Uint8Array>;
}

/** Runs commands at other nodes for one client, and buffers each reply. */
export class Subrequests {
  readonly #pipelines = new Set<Pipeline>();
  #gatheredBytes = 0;

  constructor(
    readonly upstream: Upstream,
    readonly isRepeatable: boolean,
    readonly claim: ReplyClaim,
  ) {}

  readonly run: Shards["run"] = (target, command) => {
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const onLost = (): void => reject(new OutcomeUnknown());
    const pipeline = new Pipeline(this.upstream, { onLost });
    const pieces: Uint8Array[] = [];
    const sink = (bytes: Uint8Array, isComplete: boolean): void => {
      this.#gatheredBytes += bytes.length;
      const isTooLong = this.#gatheredBytes > GATHERED_BYTES_MAX;
      if (isTooLong || this.claim.take(bytes.length) !== "granted") {
        pipeline.close();
        return resolve(errorReply(isTooLong ? TOO_LONG : NO_ROOM));
      }
      pieces.push(bytes.slice());
      if (isComplete) resolve(concatenated(pieces));
    };
    this.#pipelines.add(pipeline);
    const { isRepeatable } = this;
    const bytes = frameOf(command);
    pipeline.add(new ForwardedRequest(bytes, target, isRepeatable, { sink }));
    return promise.finally(() => {
      this.#pipelines.delete(pipeline);
      if (this.#pipelines.size === 0) this.claim.release();
    });
  };

  /** Nobody waits for the replies any more. */
  close(): void {
    for (const pipeline of this.#pipelines) pipeline.close();
    this.#pipelines.clear();
    this.claim.release();
  }
}
