/** Slots on their way to this shard, as the leader of the target sees it. */

import { type Attempt, isSame } from "./messages.ts";
import type { MoveState } from "./state.ts";

/** Something of the source's log that stands in this leader's log, too. */
interface Received {
  readonly position: number;
  /** Where it ends in this leader's log. */
  readonly offset: number;
}

/** The state machine of one slot migration at its target. */
export class IncomingMove {
  readonly attempt: Attempt;
  readonly slots: readonly number[];
  readonly #state: MoveState;
  readonly #from: string;
  #received: Received[] = [];
  #position = -1;
  #toldMs: number;
  /**
   * Nothing more comes, and the source cannot give the slots away with this attempt:
   * if it has not done so already, the data can go. So many readings had come then.
   */
  #endCount: number | undefined = undefined;

  constructor(
    attempt: Attempt,
    slots: readonly number[],
    from: string,
    state: MoveState,
  ) {
    this.attempt = attempt;
    this.slots = slots;
    this.#from = from;
    this.#state = state;
    this.#toldMs = state.nowMs;
    state.act({ kind: "take", attempt, slots });
    const { epoch } = state.settings;
    state.send(from, { kind: "accept", attempt, epoch });
  }

  isOf(attempt: Attempt): boolean {
    return isSame(this.attempt, attempt);
  }

  hasAny(slots: readonly number[]): boolean {
    const wanted = new Set(slots);
    return this.slots.some((slot) => wanted.has(slot));
  }

  receive(position: number): void {
    const { offset } = this.#state;
    this.#received.push({ position, offset });
  }

  /** The attempt has come to nothing, unless the slots are here already. */
  end(): void {
    if (this.#endCount !== undefined) return;
    this.#endCount = this.#state.readCount;
    this.#state.read();
  }

  /** Returns whether the data can go. */
  proceed(): boolean {
    const { committedOffset, readCount, settings } = this.#state;
    if (this.#endCount !== undefined) {
      // Had the slots been given, the table would say so by now.
      if (readCount > this.#endCount) return true;
      if (this.#state.isPast(this.#toldMs + settings.retryMs)) {
        this.#toldMs = this.#state.nowMs;
        this.#state.read();
      }
      this.#state.isPast(this.#toldMs + settings.retryMs);
      return false;
    }
    const missing = this.#received.findIndex(({ offset }) =>
      offset > committedOffset
    );
    const count = missing < 0 ? this.#received.length : missing;
    const latest = this.#received[count - 1]?.position ?? this.#position;
    this.#received.splice(0, count);
    // Said again now and then: the source says so if it knows nothing of this.
    const isDue = this.#state.isPast(this.#toldMs + settings.retryMs);
    if (latest > this.#position || isDue) this.#tell(latest);
    this.#state.isPast(this.#toldMs + settings.retryMs);
    return false;
  }

  #tell(position: number): void {
    const { epoch } = this.#state.settings;
    this.#position = position;
    this.#toldMs = this.#state.nowMs;
    const { attempt } = this;
    this.#state.send(this.#from, { kind: "have", attempt, epoch, position }); // S2
  }
}
