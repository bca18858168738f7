/**
 * Replication as the shard of a cluster directs it. The shard decides whose data this
 * server has, who may read its stream, and when replies may leave; nothing here
 * decides anything by itself.
 *
 * Each leadership has a history of its own, whose name all members know.
 */

import type {
  Direction,
  MasterAddress,
  ReplicationStream,
} from "../protocol/mod.ts";
import type { CommittedReplies } from "./committed_replies.ts";
import type { Follower } from "./follower.ts";

/** The operations with which a shard controls replication. */
export class DirectedReplication {
  readonly #stream: ReplicationStream;
  readonly #follower: Follower;
  readonly #replies: CommittedReplies;

  constructor(
    stream: ReplicationStream,
    follower: Follower,
    replies: CommittedReplies,
  ) {
    this.#stream = stream;
    this.#follower = follower;
    this.#replies = replies;
  }

  /** End of the data in the stream: bytes. */
  get offset(): number {
    return this.#stream.offset;
  }

  /** The end of the stream in which nothing changes the data. */
  get idle(): { readonly from: number; readonly to: number } {
    return { from: this.#stream.idleOffset, to: this.offset };
  }

  /** The loaded data are also those of another offset, because only pings come between. */
  skipIdle(offset: number): void {
    const { idleOffset } = this.#stream;
    this.#stream.restart(offset);
    this.#stream.idleOffset = Math.min(idleOffset, offset);
  }

  /** The stream is there from this offset on. */
  get startOffset(): number {
    return this.#stream.backlog?.start ?? this.offset;
  }

  /** Whether the data are exactly what the stream says up to its offset. */
  get isIntact(): boolean {
    return this.hasPosition && !this.isRepaired;
  }

  /** Whether they have that offset at all, if only with the losses of a repair. */
  get hasPosition(): boolean {
    return this.#follower.position !== undefined;
  }

  /** Whether the data may lack writes from before their offset, until a full sync or `lead`. */
  get isRepaired(): boolean {
    return this.#follower.isRepaired;
  }

  /** The stream stays from the returned offset on, however much that is. */
  set keepFrom(offset: () => number) {
    this.#stream.keepFrom = offset;
  }

  /** Frees the part of the stream that exceeds the backlog and is no longer needed. */
  trim(): void {
    this.#stream.backlog?.trim();
  }

  /** Called when the stream has more. */
  set onGrown(onGrown: () => void) {
    this.#stream.onLonger = onGrown;
  }

  /** Takes nothing, and writes nothing. The address is the one that INFO shows. */
  rest(address: MasterAddress): void {
    this.#replies.abandon();
    this.#follower.rest(address);
  }

  /** Has the server forget all data. It has to be at rest. */
  async empty(): Promise<void> {
    await this.#follower.empty();
    this.restart(0);
  }

  /** The data are at another offset, of a history that nobody else knows. */
  restart(offset: number): void {
    this.#stream.begin();
    this.#stream.restart(offset);
  }

  /** Takes what the direction says, once. It has to be at rest, or to follow. */
  follow(address: MasterAddress, direction: Direction): void {
    this.#follower.followDirected(address, direction);
  }

  /** Applies what was acknowledged on receipt; false while a command of that still runs. */
  applyAcknowledged(): boolean {
    return this.#follower.applyAcknowledged();
  }

  /** Begins a history, in which it writes. Replies wait until they are released. */
  lead(historyId: string): void {
    this.#follower.promote(historyId);
    this.#replies.hold();
  }

  /** Lets replies go, as {@linkcode CommittedReplies.release} says. */
  release(committedOffset: number, untilMs: number): void {
    this.#replies.release(committedOffset, untilMs);
  }
}
