/**
 * The way to one node for one purpose: a link that is made when there is something
 * to say, and made anew when it was lost. Messages that are sent meanwhile wait for
 * it, and are lost if it cannot be made: nothing that goes this way is owed.
 */

import { Backoff } from "../../base/backoff.ts";
import type { Clock } from "../../base/interfaces.ts";
import { LINK_WAITING_BYTES_MAX } from "../../base/limits.ts";
import type { Part } from "../../base/resp/encoder.ts";
import type { Link } from "./link.ts";

/** After a failure nobody is called for so long, the longer the more often it has failed. */
const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 1000;
/** A link that was cut on demand is away for so long, as in Redis. */
const CUT_MS = 100;

/** Dependencies of {@linkcode Outgoing}. */
export interface OutgoingParts {
  readonly clock: Clock;
  /** Makes a link; rejects if that cannot be, or is not wanted any more. */
  connect(signal: AbortSignal): Promise<Link>;
  /** A link is there, and nothing has been sent on it. */
  onLink(link: Link): void;
  onFailure(reason: string): void;
}

/** An outgoing connection that reconnects with exponential backoff. */
export class Outgoing {
  link: Link | undefined = undefined;
  /** Why there is none, if that is known. */
  problem: string | undefined = undefined;
  /** When it was last begun to make a link in the place of another, in Unix time; or 0. */
  renewedMs = 0;
  readonly #parts: OutgoingParts;
  /** The attempt to make a link that is under way. */
  #attempt: AbortController | undefined = undefined;
  #isClosed = false;
  /** There was a link, which is lost. */
  #hasLost = false;
  #waiting: (readonly Part[])[] = [];
  #waitingBytes = 0;
  readonly #callers: PromiseWithResolvers<Link>[] = [];
  readonly #retries = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX, RETRY_MS_MIN);
  #retryAtMs = -Infinity;

  constructor(parts: OutgoingParts) {
    this.#parts = parts;
  }

  /** Bytes that the system has not taken. */
  get waitingBytes(): number {
    return this.#waitingBytes + (this.link?.waitingBytes ?? 0);
  }

  /** Sends a message, now or soon; false if it is lost for certain. */
  send(...parts: readonly Part[]): boolean {
    if (!this.call() || this.waitingBytes > LINK_WAITING_BYTES_MAX) {
      return false;
    }
    if (this.link !== undefined) this.link.send(...parts);
    else {
      this.#waiting.push(parts);
      for (const { length } of parts) this.#waitingBytes += length;
    }
    return true;
  }

  /** Has a link made if there is none; false if it is too early to try again. */
  call(): boolean {
    if (this.link !== undefined || this.#attempt !== undefined) return true;
    const isEarly = this.#parts.clock.monotonicMs() < this.#retryAtMs;
    if (this.#isClosed || isEarly) return false;
    if (this.#hasLost) this.renewedMs = this.#parts.clock.nowMs();
    this.#hasLost = false;
    const attempt = new AbortController();
    this.#attempt = attempt;
    this.#parts.connect(attempt.signal).then(
      (link) => {
        if (this.#attempt === attempt) this.#begin(link);
        else link.close();
      },
      (error) => {
        if (this.#attempt !== attempt) return;
        this.lose(error instanceof Error ? error.message : String(error));
      },
    );
    return true;
  }

  /** The node is known to run: nobody waits for another attempt, if one is due at all. */
  hurry(): void {
    this.#retryAtMs = -Infinity;
    this.call();
  }

  /** The link, as soon as there is one. Rejects if there is none to be had for now. */
  reach(): Promise<Link> {
    if (this.link !== undefined) return Promise.resolve(this.link);
    if (!this.call()) {
      return Promise.reject(
        new Error(this.problem ?? "the cluster bus connection is closed"),
      );
    }
    const caller = Promise.withResolvers<Link>();
    this.#callers.push(caller);
    return caller.promise;
  }

  #begin(link: Link): void {
    this.#attempt = undefined;
    this.link = link;
    this.problem = undefined;
    this.#parts.onLink(link);
    const waiting = this.#waiting;
    this.#forgetWaiting();
    for (const parts of waiting) link.send(...parts);
    link.start();
    for (const { resolve } of this.#callers.splice(0)) resolve(link);
  }

  #forgetWaiting(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  /** The link is gone, or was not to be had. */
  lose(reason: string): void {
    const nowMs = this.#parts.clock.monotonicMs();
    const sinceMs = this.link?.sinceMs ?? nowMs;
    if (nowMs - sinceMs > RETRY_MS_MAX) {
      // It did well until now, and may be there again at once.
      this.#retries.reset();
      this.#retryAtMs = nowMs;
    } else this.#retryAtMs = nowMs + this.#retries.fail();
    this.#hasLost ||= this.link !== undefined;
    this.#giveUp(reason);
    if (!this.#isClosed) this.#parts.onFailure(reason);
  }

  #giveUp(reason: string): void {
    this.link = undefined;
    this.#attempt?.abort();
    this.#attempt = undefined;
    this.problem = reason;
    this.#forgetWaiting();
    for (const { reject } of this.#callers.splice(0)) reject(new Error(reason));
  }

  /** Closes the link, or gives up the one that is being made, and makes another at once. */
  renew(reason: string): void {
    if (this.link !== undefined) this.link.lose(reason);
    else if (this.#attempt !== undefined) this.lose(reason);
    this.#hasLost = true;
    this.hurry();
  }

  /** Breaks the link, and makes no other for a moment, in which messages are lost. */
  cut(reason: string): void {
    this.link?.lose(reason);
    this.#retryAtMs = this.#parts.clock.monotonicMs() + CUT_MS;
  }

  /** No more links are made. */
  close(): void {
    this.#isClosed = true;
    this.link?.close();
    this.#giveUp("the cluster bus connection is closed");
  }
}
