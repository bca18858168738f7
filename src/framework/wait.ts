/**
 * The one way in which a client waits. Whatever stops it parks it with a `Wait`, and
 * unparks it with the same value. A parked client executes nothing.
 */

import { assert } from "../base/assert.ts";
import { TIMER_MS_MAX } from "../base/limits.ts";
import type { SetTimer } from "../base/platform.ts";

/** The value of `wait=` in CLIENT LIST. */
export type WaitReason =
  | "disk"
  | "forwarding"
  | "keys"
  | "lock"
  | "memory"
  | "migrate"
  | "pause"
  | "replicas"
  | "script"
  | "shutdown"
  | "slot-migration"
  | "snapshot"
  | "work";

/** The time limit of a wait, on a clock of its own choice. */
export interface Deadline {
  /** Infinity if there is no limit. */
  leftMs(): number;
  /** Ends the wait, or moves the deadline. */
  expire(): void;
}

interface AnyWait {
  readonly reason: WaitReason;
  readonly deadline?: Deadline;
}

/** The client's next command has not begun. It passes all checks after the wait. */
export interface Postponed extends AnyWait {
  readonly state: "postponed";
  /** The client has disconnected. */
  cancel?(): void;
}

/** The command waits for other clients or servers, as BLPOP and WAIT do. */
export interface Blocked extends AnyWait {
  readonly state: "blocked";
  /** The saved arguments of the command and its deadline in Unix time, if it waits on this server. */
  readonly frame?: number;
  readonly untilMs?: number;
  /**
   * Ends the wait as its timeout would, or with an UNBLOCKED error.
   * @param text an error in place of the usual one
   */
  unblock(cause: "timeout" | "error" | "demotion", text?: string): void;
  /** The client has disconnected. */
  cancel?(): void;
}

/** The server is working on the command, and finishes it even if the client disconnects. */
export interface Working extends AnyWait {
  readonly state: "working";
}

/** The state of a parked client. */
export type Wait = Postponed | Blocked | Working;

/** Owns the wait state of a client, and the timer of its deadline. */
export abstract class Parkable {
  abstract readonly isClosed: boolean;
  abstract readonly port: { resume(): void };
  #wait: Wait | undefined = undefined;
  readonly #setTimer: SetTimer;
  #cancelTimer: (() => void) | undefined = undefined;
  /** The delay with which that timer was set. */
  #timerMs = Infinity;

  constructor(setTimer: SetTimer) {
    this.#setTimer = setTimer;
  }

  /** Undefined while the client may execute commands. */
  get wait(): Wait | undefined {
    return this.#wait;
  }

  /** Whether a command has begun, and has yet to reply. */
  get isBlocked(): boolean {
    return this.#wait !== undefined && this.#wait.state !== "postponed";
  }

  /**
   * Returns `wait`, for `unpark` or `resume`.
   * @param leftMs that of its deadline, if the caller knows it without reading a clock
   */
  park<Kind extends Wait>(wait: Kind, leftMs?: number): Kind {
    if (this.#wait !== undefined) assert.fail("a client is parked twice");
    this.#wait = wait;
    this.armDeadline(leftMs);
    return wait;
  }

  /** Ends a wait. The caller may write a reply, and then calls `port.resume`. */
  unpark(wait: Wait): void {
    if (wait !== this.#wait && !this.isClosed) assert.fail("a wait ends twice");
    this.#wait = undefined;
    if (this.isClosed) this.#clearTimer();
  }

  /** Ends a wait, and executes the client's next commands. Not within another's turn. */
  resume(wait: Wait): void {
    this.unpark(wait);
    this.port.resume();
  }

  /** `resume`, with the commands executed after the current turn. */
  resumeSoon(wait: Wait): void {
    this.unpark(wait);
    queueMicrotask(() => this.port.resume());
  }

  /** The client has disconnected. */
  cancelWait(): void {
    const wait = this.#wait;
    if (wait?.state === "working") return;
    this.#clearTimer();
    if (wait === undefined) return;
    this.unpark(wait);
    wait.cancel?.();
  }

  /**
   * Has a timer fire by the deadline. To be called again when a clock has jumped. A timer costs
   * several commands, so one that is left from an earlier wait is kept if it is early enough.
   */
  armDeadline(
    leftMs: number = this.#wait?.deadline?.leftMs() ?? Infinity,
  ): void {
    if (leftMs >= this.#timerMs) return;
    this.#clearTimer();
    this.#timerMs = Math.min(Math.max(0, leftMs), TIMER_MS_MAX);
    this.#cancelTimer = this.#setTimer(() => {
      this.#clearTimer();
      const deadline = this.#wait?.deadline;
      if (deadline !== undefined && deadline.leftMs() <= 0) deadline.expire();
      this.armDeadline();
    }, this.#timerMs);
  }

  #clearTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#timerMs = Infinity;
  }
}

/** Something that a postponed command waits for. */
export interface Obstacle {
  /** Parks the client, and resumes it when its command is worth another try. */
  add(client: Parkable): void;
}

/** Clients that are all resumed together. */
export class WaitQueue implements Obstacle {
  readonly #reason: WaitReason;
  readonly #waits = new Map<Parkable, Wait>();

  constructor(reason: WaitReason) {
    this.#reason = reason;
  }

  get size(): number {
    return this.#waits.size;
  }

  add(client: Parkable): void {
    const cancel = (): void => void this.#waits.delete(client);
    const reason = this.#reason;
    this.#waits.set(
      client,
      client.park({ state: "postponed", reason, cancel }),
    );
  }

  /** Each tries its command again, in a turn of its own. */
  resumeAll(): void {
    for (const [client, wait] of this.#waits) client.resumeSoon(wait);
    this.#waits.clear();
  }
}

/** An obstacle that ends with a promise. */
export function until(reason: WaitReason, end: Promise<unknown>): Obstacle {
  return {
    add(client: Parkable): void {
      const wait = client.park({ state: "postponed", reason });
      end.then(() => client.resume(wait));
    },
  };
}
