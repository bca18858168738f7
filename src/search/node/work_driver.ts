/** The slices of a long computation of search: its preparation, its time limit and its errors. */

import { SLICE_MS } from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type {
  Ending,
  SlicedWork,
} from "../../server/clients/sliced_command.ts";
import type { Work } from "../../base/work.ts";
import { checkComplete, checkNoFailure } from "./completeness.ts";
import type { Services } from "../../framework/services.ts";
import type { LiveIndex } from "./live_index.ts";
import { ClientError, withClientErrors } from "../../base/client_error.ts";

/** How long a query that may return partial results waits for a backfill. */
const BACKFILL_WAIT_MS = 100;
export const TIMED_OUT = "Timeout limit was reached";
const TIMEOUT_ERROR = `SEARCH_TIMEOUT ${TIMED_OUT}`;
const DROPPED = "The index was dropped before the query could be executed";

/** The limits and the end of a computation. Its callbacks get another call if it has yielded. */
export interface WorkOptions<Result> {
  /** 0 for no limit. */
  readonly timeoutMs: number;
  /** For a shard's part of a query: the first argument that `askShards` has sent. */
  readonly scope?: string | undefined;
  /** Replies. */
  onDone(call: Call, result: Result): void;
  /** Replies in place of the timeout error, after the work has been ended with `return`. */
  onTimeout?(call: Call): void;
  /** The work neither waits for a backfill, nor fails for keys that the index lacks. */
  readonly takesIndexAsIs?: true;
  /** If present, the work waits only a moment for a backfill, and this is called if that goes on. */
  readonly onUnbuilt?: (() => void) | undefined;
}

/** One command's computation. */
export class WorkDriver<Result> implements SlicedWork {
  readonly #client: Client;
  readonly #server: Services;
  readonly #index: LiveIndex;
  readonly #work: Work<Result>;
  readonly #options: WorkOptions<Result>;
  readonly #deadlineMs: number;
  /** Brings the index up to date before the work starts. */
  #preparation: Work<void> | undefined;

  constructor(
    { client, services: server }: Call,
    index: LiveIndex,
    work: Work<Result>,
    options: WorkOptions<Result>,
    /** Runs before each slice, and returns an error if the work must end. */
    readonly check: (() => string | undefined) | undefined,
  ) {
    this.#client = client;
    this.#server = server;
    this.#index = index;
    this.#work = work;
    this.#options = options;
    const { timeoutMs } = options;
    this.#deadlineMs = server.clock.monotonicMs() + (timeoutMs || Infinity);
    this.#preparation = index.isCurrent || options.takesIndexAsIs
      ? undefined
      : this.#prepare();
  }

  *#prepare(): Work<void> {
    const index = this.#index;
    const { onUnbuilt } = this.#options;
    if (onUnbuilt === undefined) {
      // A rebuild may begin while `expire` yields.
      do {
        yield* index.backfill(Infinity);
        checkComplete(index);
        yield* index.expire();
      } while (!index.progress.isComplete);
      return;
    }
    const nowMs = this.#server.clock.monotonicMs();
    const waitMs = Math.min(BACKFILL_WAIT_MS, (this.#deadlineMs - nowMs) / 2);
    yield* index.backfill(nowMs + waitMs);
    yield* index.expire();
    if (!index.progress.isComplete) onUnbuilt();
  }

  resume(): Ending | undefined {
    const { observers, state } = this.#server;
    if (this.#index.isDropped || state.isLoading || this.#client.isClosed) {
      return this.#fail(DROPPED);
    }
    observers.drain();
    return undefined;
  }

  slice(): Ending | undefined {
    const ending = this.#slice();
    return ending && withClientErrors(ending);
  }

  #slice(): Ending | undefined {
    const { clock } = this.#server;
    const options = this.#options;
    const sliceEndMs = clock.monotonicMs() + SLICE_MS;
    const problem = this.check?.();
    if (problem !== undefined) return this.#fail(problem);
    try {
      for (;;) {
        if (this.#preparation?.next().done !== false) {
          this.#preparation = undefined;
          if (!options.takesIndexAsIs) checkNoFailure(this.#index);
          const step = this.#work.next();
          if (step.done) return (call) => options.onDone(call, step.value);
        }
        const nowMs = clock.monotonicMs();
        if (nowMs >= this.#deadlineMs) return this.#timeOut();
        if (nowMs >= sliceEndMs) return undefined;
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return () => {
        throw error;
      };
    }
  }

  #timeOut(): Ending {
    checkNoFailure(this.#index);
    const { fraction } = this.#index.progress;
    if (fraction < 1 && this.#options.onUnbuilt === undefined) {
      const percent = Math.floor(fraction * 100);
      return this.#fail(`${TIMEOUT_ERROR}: the index is ${percent}% built`);
    }
    const failure = this.#fail(TIMEOUT_ERROR);
    return this.#options.onTimeout?.bind(this.#options) ?? failure;
  }

  #fail(text: string): Ending {
    this.close();
    return (call) => call.reply.error(text);
  }

  close(): void {
    this.#preparation?.return();
    this.#work.return(undefined as Result);
  }
}
