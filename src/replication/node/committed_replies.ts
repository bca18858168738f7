/**
 * Replies of a shard's leader: they leave when everything that they may tell of is
 * committed, and only if no other can lead by then (the rules R10 and R11 of the
 * cluster's protocol). The shard says how far that is.
 */

import type { Config } from "../../config/mod.ts";
import type { Confirmer, TimedConfirmations } from "../../effects/mod.ts";
import type { Server } from "../../server/server.ts";
import type { Replicas, ReplicationStream } from "../protocol/mod.ts";
import { OffsetMarks } from "./offset_marks.ts";

/** Holds replies at the reply gate until the shard has committed their writes. */
export class CommittedReplies {
  readonly #gate: TimedConfirmations;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  readonly #config: Config;
  readonly #marks = new OffsetMarks();
  /** Present while this server leads. */
  #confirmer: Confirmer | undefined = undefined;
  /** Reads may tell of all that there was when it began to lead. */
  #startOffset = 0;
  /** As they were last released. */
  #committedOffset = 0;
  #untilMs = -Infinity;
  /** The same at the latest poll, and the end of the stream then. */
  #polled = { committedOffset: 0, untilMs: -Infinity, offset: 0 };
  #onProgress: (() => void) | undefined = undefined;
  #isReleaseDue = false;

  constructor(
    server: Server,
    stream: ReplicationStream,
    replicas: Replicas,
  ) {
    this.#gate = server.replyGate;
    this.#config = server.config;
    this.#stream = stream;
    this.#replicas = replicas;
  }

  /** From now on replies wait until `release` lets them go. */
  hold(): void {
    if (this.#confirmer !== undefined) return;
    this.#stream.open();
    this.#startOffset = this.#stream.offset;
    this.#committedOffset = 0;
    this.#untilMs = -Infinity;
    this.#gate.limit(-Infinity);
    this.#confirmer = this.#gate.join(() => {});
  }

  /** To be called for each batch, with the offset behind it. */
  note(position: number, offset: number): void {
    if (this.#confirmer === undefined) return;
    this.#marks.add(position, offset);
    if (this.#committedOffset !== Infinity || this.#isReleaseDue) return;
    this.#isReleaseDue = true;
    queueMicrotask(this.#releaseUnreplicated);
  }

  /** The shard releases replies when a replica answers, which `cluster-acknowledge leader` does not wait for. */
  readonly #releaseUnreplicated = (): void => {
    this.#isReleaseDue = false;
    if (this.#committedOffset !== Infinity) return;
    if (this.#config.values.clusterAcknowledge === "leader") {
      this.release(Infinity, Infinity);
    } else {
      // The option has changed: nothing is committed until the shard says so.
      this.#committedOffset = 0;
    }
  };

  /**
   * Replies may tell of everything up to an offset, and of what is executed before a
   * time on the monotonic clock, milliseconds. Not to be called within a turn:
   * clients that are released go on at once.
   */
  release(committedOffset: number, untilMs: number): void {
    if (this.#confirmer === undefined) return;
    this.#committedOffset = committedOffset;
    this.#untilMs = untilMs;
    this.#replicas.groupCommit.noteCommitted(
      committedOffset === Infinity ? undefined : committedOffset,
      this.#gate.count,
    );
    if (this.#onProgress !== undefined) {
      queueMicrotask(this.#onProgress);
      this.#onProgress = undefined;
    }
    if (committedOffset < this.#startOffset) return;
    const position = this.#marks.pass(committedOffset);
    if (position !== undefined) this.#confirmer.confirm(position);
    this.#gate.limit(untilMs);
  }

  /**
   * Whether replies have been stuck since the previous poll: the lease has expired and
   * was not renewed, or nothing was committed of what waited then.
   * @param onProgress if they are stuck, called once after the next release
   */
  pollStall(nowMs: number, onProgress: () => void): boolean {
    const before = this.#polled;
    const committedOffset = this.#committedOffset;
    const untilMs = this.#untilMs;
    this.#polled = { committedOffset, untilMs, offset: this.#stream.offset };
    const isStalled = (nowMs >= untilMs && untilMs <= before.untilMs) ||
      (committedOffset < before.offset &&
        committedOffset === before.committedOffset);
    this.#onProgress = isStalled ? onProgress : undefined;
    return isStalled;
  }

  /** Closes the connections whose replies wait. Their writes may yet be committed (R12). */
  discard(): void {
    if (this.#confirmer === undefined) return;
    this.#gate.discard(this.#confirmer.offset);
  }

  /**
   * Another leads, or may: whoever waits for a reply will not get it, and the
   * connection is closed (R12). A replica's own clients wait for nobody.
   */
  abandon(): void {
    this.#confirmer?.abandon();
    this.#confirmer = undefined;
    this.#marks.clear();
    this.#replicas.groupCommit.noteCommitted(undefined);
    this.#gate.limit(Infinity);
  }
}
