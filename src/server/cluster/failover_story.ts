/**
 * A failover as the log tells it: the master is missed, the others are asked, a replica
 * is elected, it serves; each with the time since the master was last heard.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { ShardNote } from "../../cluster/shard/events.ts";

/** See the top of the file. */
export class FailoverStory {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #log: { notice(text: string): void; warning(text: string): void };
  readonly #onEnd: (milliseconds: number) => void;
  /** It has followed a master, whom it can miss. */
  #hasFollowed = false;
  /** When the master that is missed gave its last sign. */
  #missedMs: number | undefined = undefined;
  /** When this node took the place of a master that it followed; -Infinity if it did not. */
  takenOverMs = -Infinity;

  /** @param onEnd told how long clients had no master, since its last sign */
  constructor(
    clock: Pick<Clock, "monotonicMs">,
    log: { notice(text: string): void; warning(text: string): void },
    onEnd: (milliseconds: number) => void = () => {},
  ) {
    this.#onEnd = onEnd;
    this.#clock = clock;
    this.#log = log;
  }

  note(note: ShardNote): void {
    switch (note.kind) {
      case "leader-lost":
        // A node that has just started misses nobody.
        if (!this.#hasFollowed) return;
        this.#missedMs ??= this.#clock.monotonicMs() - note.silentMs;
        return this.#tell("The master is missed, and the others are asked");
      case "leader-heard":
        this.#missedMs = undefined;
        return;
      case "backs-off":
        return this.#log.notice(
          `Delaying the election by ${note.delayMs} ms: masters that this node replaced recently were still alive`,
        );
      case "stands":
        return this.#tell(`Standing for election in epoch ${note.epoch}`);
      case "awaits":
        return this.#log.notice(
          `All copies in sync are gone. These nodes may have newer data, and are waited for: ${
            note.nodes.join(", ")
          }`,
        );
      case "failover-given-up":
        return this.#log.notice(`The failover is given up: ${note.reason}`);
    }
  }

  /** This node follows a master. */
  noteFollowing(): void {
    this.#hasFollowed = true;
    this.#missedMs = undefined;
  }

  /**
   * This node leads.
   * @param lost nodes whose copies were in sync, and are gone
   */
  noteElected(epoch: number, lost: readonly string[]): void {
    if (lost.length > 0) {
      this.#log.warning(
        `Copies of the shard on these nodes are gone, and writes that only they had with them: ${
          lost.join(", ")
        }`,
      );
    }
    if (this.#hasFollowed) this.takenOverMs = this.#clock.monotonicMs();
    this.#tell(`This node leads its shard in epoch ${epoch}`);
  }

  /** Clients may write again. */
  noteServing(): void {
    if (this.#missedMs === undefined) return;
    this.#tell("Clients are served in the place of the former master");
    this.#onEnd(this.#clock.monotonicMs() - this.#missedMs);
    this.#missedMs = undefined;
  }

  #tell(text: string): void {
    const sinceMs = this.#missedMs;
    const time = sinceMs === undefined
      ? ""
      : `, ${
        Math.round(this.#clock.monotonicMs() - sinceMs)
      } ms after the last sign of the former one`;
    this.#log.notice(`${text}${time}`);
  }
}
