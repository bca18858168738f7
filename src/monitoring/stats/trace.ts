/**
 * Slow commands and work in the background, for whoever traces them. Nothing is
 * noted, and next to nothing done, while nobody does.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { LoggedArguments } from "./command_log.ts";

/** Work in the background that is traced. */
export type TracedWork =
  | "snapshot"
  | "aof rewrite"
  | "compaction"
  | "full sync"
  | "failover";

/** A command that took long enough for the slow log. */
export interface SlowCommand {
  /** In lower case, such as `config|set`. */
  readonly name: string;
  readonly db: number;
  readonly milliseconds: number;
  /** First word of the error that it replied, if it did. */
  readonly errorCode: string | undefined;
  /** As the slow log shows them. To be read at once. */
  arguments(): LoggedArguments;
}

/** Somebody who wants to know. Called when it has ended. */
export interface Tracer {
  noteCommand(command: SlowCommand): void;
  /** `error` is the reason for which it failed. */
  noteWork(name: TracedWork, milliseconds: number, error: unknown): void;
}

export class Trace {
  tracer: Tracer | undefined = undefined;
  readonly #clock: Pick<Clock, "monotonicMs">;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Notes work that begins now, when it is done. */
  follow(name: TracedWork, done: Promise<unknown>): void {
    const { tracer } = this;
    if (tracer === undefined) return;
    const startMs = this.#clock.monotonicMs();
    const note = (error: unknown) =>
      tracer.noteWork(name, this.#clock.monotonicMs() - startMs, error);
    done.then(() => note(undefined), note);
  }
}
