/**
 * Commands that are run elsewhere as parts of another, all at the same time. Their
 * replies are gathered here, so they may not be longer together than a bound.
 */

import { concatenated } from "../../base/byte_string.ts";
import { GATHERED_BYTES_MAX } from "../../base/limits.ts";
import { frameOf, type Part } from "../../base/resp/encoder.ts";
import { OutcomeUnknown } from "../transactions/errors.ts";
import { errorReply } from "./joined_replies.ts";
import {
  type ForwardedRequest,
  Pipeline,
  type PipelineParts,
} from "./pipeline.ts";
import { type CopyBudget, NO_ROOM, ReplyClaim } from "./copy_budget.ts";

/** The way of one client's commands to other nodes: a pipeline's dependencies without its callbacks. */
export type Upstream = Omit<
  PipelineParts,
  "whenRoom" | "onIdle" | "onLost"
>;

const TOO_LONG = "ERR The replies of the shards are too large to merge";

/** Runs commands at other nodes for one client, and buffers each reply. */
export class Subrequests {
  readonly #parts: Upstream;
  readonly #isRepeatable: boolean;
  readonly #pipelines = new Set<Pipeline>();
  readonly #claim: ReplyClaim;
  #gatheredBytes = 0;

  constructor(parts: Upstream, isRepeatable: boolean, room: CopyBudget) {
    this.#claim = new ReplyClaim(room);
    this.#parts = parts;
    this.#isRepeatable = isRepeatable;
  }

  /**
   * Runs a command at a node, or where a slot is. Resolves to its reply, which is an
   * error if nobody has run it. Rejects with {@linkcode OutcomeUnknown}.
   */
  run(
    target: ForwardedRequest["target"],
    command: readonly Part[],
  ): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const pieces: Uint8Array[] = [];
      const end = (reply: Uint8Array) => {
        this.#remove(pipeline);
        resolve(reply);
      };
      const pipeline = new Pipeline({
        ...this.#parts,
        whenRoom: () => undefined,
        onIdle: () => {},
        onLost: () => {
          this.#remove(pipeline);
          reject(new OutcomeUnknown());
        },
      });
      this.#pipelines.add(pipeline);
      pipeline.add({
        bytes: frameOf(command),
        target,
        replyCount: 1,
        isRepeatable: this.#isRepeatable,
        sink: {
          take: (bytes, isComplete) => {
            this.#gatheredBytes += bytes.length;
            const isTooLong = this.#gatheredBytes > GATHERED_BYTES_MAX;
            if (isTooLong || this.#claim.take(bytes.length) !== "granted") {
              pipeline.close();
              end(errorReply(isTooLong ? TOO_LONG : NO_ROOM));
              return;
            }
            pieces.push(bytes.slice());
            if (isComplete) end(concatenated(pieces));
          },
          refuse: (text) => end(errorReply(text)),
        },
      });
    });
  }

  #remove(pipeline: Pipeline): void {
    this.#pipelines.delete(pipeline);
    if (this.#pipelines.size === 0) this.#claim.release();
  }

  /** Nobody waits for the replies any more. */
  close(): void {
    for (const pipeline of this.#pipelines) pipeline.close();
    this.#pipelines.clear();
    this.#claim.release();
  }
}
