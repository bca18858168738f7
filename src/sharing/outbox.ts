/** The events of one session on their way to its member. They leave when the log has their writes. */

import { Queue } from "../base/queue.ts";
import type { Backlog } from "./backlog.ts";
import type { Call } from "./calls.ts";
import { encode } from "./codec.ts";
import type { ErrorWords } from "./errors.ts";
import type { JournalRecord } from "./journal.ts";
import type { Event, Progress } from "./messages.ts";

/** Longer replies are not logged, so a kill leaves their calls in doubt. */
const RECORD_BYTES_MAX = 64 * 1024;

/** The reply gate of the server. */
export interface Gate {
  /** Calls back when all writes so far are safe, or are not going to be. */
  whenCommitted(release: () => void, discard: () => void): void;
  /** Grows whenever some are not. */
  readonly discardCount: number;
  /** Why they are not. */
  discardError(): ErrorWords;
}

interface Sealed {
  progress: Progress;
  readonly bytes: number;
  /** It must not be logged. */
  readonly isSecret: boolean;
  isReleased: boolean;
}

export class Outbox {
  readonly #gate: Gate;
  readonly #backlog: Backlog;
  readonly #send: (progress: Progress) => void;
  #events: Event[] = [];
  #bytes = 0;
  #isSecret = false;
  #mayHaveWritten = false;
  /** That of the gate, at the first of the events. */
  #discardCount = 0;
  readonly #unsent = new Queue<Sealed>();
  #sequence = 0;
  /** The log lacks a record for some write, or has none of this session. */
  #isRecordDue = true;
  #wasComplete = true;

  constructor(
    gate: Gate,
    backlog: Backlog,
    send: (progress: Progress) => void,
  ) {
    this.#gate = gate;
    this.#backlog = backlog;
    this.#send = send;
  }

  get isEmpty(): boolean {
    return this.#events.length === 0 && this.#unsent.isEmpty;
  }

  /** The next write of the log is to have a record, even if it has no effects. */
  get hasNews(): boolean {
    return this.#isRecordDue || !this.#wasComplete;
  }

  add(event: Event, call?: Pick<Call, "mayWrite" | "isSecret">): void {
    if (this.#events.push(event) === 1) {
      this.#discardCount = this.#gate.discardCount;
    }
    const bytes = "bytes" in event ? event.bytes.length : 0;
    this.#bytes += bytes;
    this.#backlog.hold(bytes);
    if (call?.isSecret) this.#isSecret = true;
    if (call?.mayWrite) this.#mayHaveWritten = true;
  }

  /** Makes a message of the events so far. */
  seal(): void {
    if (this.#events.length === 0) return;
    const [sequence, events] = [++this.#sequence, this.#events];
    const progress: Progress = { kind: "progress", sequence, events };
    const sealed = {
      progress,
      bytes: this.#bytes,
      isSecret: this.#isSecret,
      isReleased: false,
    };
    this.#isRecordDue ||= this.#mayHaveWritten;
    [this.#events, this.#bytes] = [[], 0];
    this.#isSecret = this.#mayHaveWritten = false;
    this.#unsent.push(sealed);
    if (this.#discardCount !== this.#gate.discardCount) {
      return this.#discard(sealed);
    }
    this.#gate.whenCommitted(
      () => this.#release(sealed),
      () => this.#discard(sealed),
    );
  }

  #release(sealed: Sealed): void {
    const unsent = this.#unsent;
    sealed.isReleased = true;
    while (unsent.first?.isReleased) {
      const { bytes, progress } = unsent.shift();
      this.#send(progress);
      this.#backlog.release(bytes);
    }
  }

  #discard(sealed: Sealed): void {
    const error = this.#gate.discardError();
    const events = sealed.progress.events.map((event): Event =>
      event.kind === "reply" ? { kind: "failure", of: event.of, error } : event
    );
    sealed.progress = { ...sealed.progress, events };
    this.#release(sealed);
  }

  /**
   * The record for a write of the log, if it needs one. To be called right after `seal`.
   * @param isAnswered every write of the session has its reply among the events
   * @param isFirst the file has no record of this session
   */
  record(
    session: string,
    isAnswered: boolean,
    isFirst: boolean,
  ): JournalRecord | undefined {
    const isSealed = isAnswered && !this.#mayHaveWritten;
    if (isSealed ? !isFirst && !this.hasNews : !isFirst && !this.#wasComplete) {
      return undefined;
    }
    const unsent = [...this.#unsent];
    const bytes = unsent.reduce((sum, one) => sum + one.bytes, 0);
    const isSecret = unsent.some((one) => one.isSecret);
    const logged = bytes <= RECORD_BYTES_MAX && !isSecret ? unsent : [];
    this.#isRecordDue = false;
    this.#wasComplete = isSealed;
    return {
      session,
      first: this.#sequence + 1 - logged.length,
      messages: logged.map(({ progress }) => encode(progress)),
      isComplete: isSealed,
    };
  }
}
