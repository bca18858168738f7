/**
 * The gate through which replies leave. A connection that has replies to send
 * waits for the position that the stream of effects has then: its replies may
 * tell of anything before. Whoever keeps effects safe (the disk, replicas)
 * reports how far it is, and the least of these positions lets replies go, in the
 * order in which they came. Nobody else holds replies back.
 *
 * The leader of a shard may answer only until a time, which it prolongs all the
 * while. Replies to what was executed later wait until it is.
 */

import { assert } from "../../base/assert.ts";
import type { Clock } from "../../base/interfaces.ts";
import { Queue } from "../../base/queue.ts";
import type { Confirmer, TimedConfirmations } from "../../effects/mod.ts";
import type { CommitWaits, HeldConnection } from "./connection_parts.ts";
import type { UnflushedReplies } from "./unflushed_replies.ts";

/** So many do not wait for the others whose turns are due, if that can be helped. */
const HURRY_MIN = 256;

/** Holds connections until their replies may leave. */
export class ReplyGate implements TimedConfirmations, CommitWaits {
  /** For those who collect replies before they come here. */
  discardCount = 0;
  /** Position up to which replies may go. */
  #confirmed = Infinity;
  /** Time on the monotonic clock, milliseconds, before which they are executed. */
  #untilMs = Infinity;
  readonly #stream: { readonly offset: number };
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #unflushed: UnflushedReplies;
  readonly #confirmers = new Set<GateConfirmer>();
  /** Connections in the order in which they came, and so of their positions. */
  #held: HeldConnection[] = [];
  /** Connections that may go, while others before them are on their way. */
  readonly #due = new Queue<HeldConnection[]>();
  #isReleasing = false;

  /** @param stream the stream of effects */
  constructor(
    stream: { readonly offset: number },
    clock: Pick<Clock, "monotonicMs">,
    unflushed: UnflushedReplies,
  ) {
    this.#stream = stream;
    this.#clock = clock;
    this.#unflushed = unflushed;
  }

  /** Whether replies may leave at once. */
  get isOpen(): boolean {
    if (this.#stream.offset > this.#confirmed) return false;
    // The clock is looked at where it matters only.
    return this.#isTimed
      ? this.#clock.monotonicMs() < this.#untilMs
      : this.#latestMs === -Infinity;
  }

  /**
   * Whether it matters when something was executed. While nothing is that has to do
   * with data, replies tell of none.
   */
  get #isTimed(): boolean {
    return Number.isFinite(this.#untilMs);
  }

  /** Latest time that anybody waits for. */
  get #latestMs(): number {
    return this.#held.at(-1)?.awaited.ms ?? -Infinity;
  }

  /** Connections that wait. */
  get count(): number {
    return this.#held.length;
  }

  /** Lets a connection wait until everything that has happened is safe. */
  add(connection: HeldConnection): void {
    const { awaited } = connection;
    awaited.offset = this.#stream.offset;
    awaited.ms = this.#isTimed ? this.#clock.monotonicMs() : this.#latestMs;
    this.#held.push(connection);
  }

  whenCommitted(release: () => void, close: () => void): void {
    if (this.isOpen) release();
    else this.add({ awaited: { offset: 0, ms: 0 }, release, close });
  }

  #registerUnflushed(): void {
    if (!this.isOpen) this.#unflushed.register();
  }

  limit(untilMs: number): void {
    // Without a lease the clock is not read, and a stale read would pass unnoticed.
    if (untilMs === -Infinity && this.#isTimed) this.#registerUnflushed();
    this.#untilMs = untilMs;
    this.#release();
  }

  /**
   * To be called between turns: if many wait, whoever can confirm more at once is
   * to do so. Those who are released go on with what they have sent meanwhile.
   */
  hurryIfMany(): void {
    if (this.#held.length < HURRY_MIN) return;
    for (const { hurry } of this.#confirmers) hurry();
  }

  /**
   * Closes the connections that wait for more than a position, or for a later time,
   * and their replies with them: what these tell of is not going to be safe.
   */
  discard(safeOffset: number): void {
    this.discardCount++;
    this.#registerUnflushed();
    const isSafe = ({ awaited }: HeldConnection) =>
      awaited.offset <= safeOffset && this.#isInTime(awaited.ms);
    const held = this.#held;
    this.#held = held.filter(isSafe);
    for (const connection of held) if (!isSafe(connection)) connection.close();
  }

  join(hurry: () => void): Confirmer {
    const confirmer = new GateConfirmer(this, this.#stream.offset, hurry);
    this.#confirmers.add(confirmer);
    this.#confirmed = Math.min(this.#confirmed, confirmer.offset);
    return confirmer;
  }

  /** Called by a confirmer that has got further. */
  advance(offset: number): void {
    if (offset > this.#stream.offset) {
      assert.fail("confirmed what is not in the stream");
    }
    this.#update();
  }

  /** Called by a confirmer that leaves, maybe in the midst of a command. */
  remove(confirmer: GateConfirmer): void {
    this.#confirmers.delete(confirmer);
    queueMicrotask(() => this.#update());
  }

  /** Called by a confirmer that leaves what it has not confirmed unsafe. */
  abandon(confirmer: GateConfirmer): void {
    this.#unflushed.discardOpenBatch();
    this.discard(confirmer.offset);
    this.remove(confirmer);
  }

  #update(): void {
    let least = Infinity;
    for (const { offset } of this.#confirmers) least = Math.min(least, offset);
    this.#confirmed = least;
    this.#release();
  }

  #isFree({ awaited }: HeldConnection): boolean {
    return awaited.offset <= this.#confirmed && this.#isInTime(awaited.ms);
  }

  #isInTime(ms: number): boolean {
    return ms === -Infinity || ms < this.#untilMs;
  }

  #release(): void {
    const held = this.#held;
    if (held.length === 0) return;
    if (this.#isFree(held[held.length - 1])) {
      this.#held = [];
      this.#due.push(held);
    } else {
      const count = held.findIndex((one) => !this.#isFree(one));
      if (count === 0) return;
      this.#due.push(held.splice(0, count));
    }
    // A released connection may execute more, and so get here again.
    if (this.#isReleasing) return;
    this.#isReleasing = true;
    while (!this.#due.isEmpty) {
      for (const connection of this.#due.shift()) connection.release();
    }
    this.#isReleasing = false;
  }
}

/** One whose positions count. */
class GateConfirmer implements Confirmer {
  offset: number;
  readonly hurry: () => void;
  readonly #gate: ReplyGate;

  constructor(gate: ReplyGate, offset: number, hurry: () => void) {
    this.#gate = gate;
    this.offset = offset;
    this.hurry = hurry;
  }

  confirm(offset: number): void {
    if (offset === this.offset) return;
    if (offset < this.offset) assert.fail("a confirmed position went back");
    this.offset = offset;
    this.#gate.advance(offset);
  }

  leave(): void {
    this.#gate.remove(this);
  }

  abandon(): void {
    this.#gate.abandon(this);
  }
}
