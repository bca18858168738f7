/** A read-only command that serves other clients while it works and while it writes its reply. */

import { ClientError } from "../../base/client_error.ts";
import { runSlice, type Work } from "../../base/work.ts";
import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { writeLongReply } from "../../framework/long_reply.ts";
import { type Ending, runInSlices, type SlicedWork } from "./sliced_command.ts";

/** The memory that queries may hold together before one of them is finished without a pause. */
const PAUSED_BYTES_MAX = 512 * 1024 * 1024;

/**
 * Runs work that replies through the call which it is given, and which has no arguments. A client
 * that cannot be blocked gets it all at once. If the work throws `ClientError` or a failure of a
 * fetch, or `check` returns an error before a later slice, that error replaces the reply so far.
 */
export function readInSlices(
  call: Call,
  work: (call: Call) => Work<void>,
  check?: () => string | undefined,
): void {
  runInSlices(call, new SlicedRead(call, work, check));
}

function failure(text: string): Ending {
  return ({ reply }) => reply.error(text);
}

class SlicedRead implements SlicedWork {
  readonly #call: Call;
  readonly #work: Work<void>;
  /** The reply gathers here, because pushes may be sent meanwhile. 0 if nobody gets it. */
  readonly #output: number;
  readonly #protocol: number;
  readonly #check: (() => string | undefined) | undefined;

  constructor(
    { client, entry, services, x }: Call,
    work: (call: Call) => Work<void>,
    check: (() => string | undefined) | undefined,
  ) {
    this.#check = check;
    this.#output = x.outputSelected() && services.keyspace.need(x.outputNew());
    this.#protocol = x.replyProtocol();
    this.#call = new Call(services);
    this.#call.become(client, entry);
    this.#work = work(this.#call);
  }

  slice(): Ending | undefined {
    const call = this.#call;
    const { services: { clock, keyspace: { queries }, turns }, x } = call;
    const [selected, protocol] = [x.outputSelected(), x.replyProtocol()];
    const bytesMax = Math.min(queries.bytesMax, PAUSED_BYTES_MAX);
    const step = (): boolean => !this.#work.next().done;
    let hasMore = true;
    call.nowMs = turns.nowMs;
    x.outputSelect(this.#output);
    x.replySetProtocol(this.#protocol);
    const start = x.outputBound(0);
    let ending: Ending | undefined;
    let isTooLarge: boolean;
    try {
      writeLongReply(call, () => {
        hasMore = runSlice(clock, step);
        while (hasMore && queries.usedBytes > bytesMax) hasMore = step();
      });
      if (!hasMore) ending = () => this.#reply();
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      ending = failure(error.message);
    } finally {
      isTooLarge = x.outputUnbound(this.#output, start) !== 0;
      x.outputSelect(selected);
      x.replySetProtocol(protocol);
    }
    return isTooLarge || this.#isCrowdedOut()
      ? failure(errors.REPLY_TOO_LARGE)
      : ending;
  }

  /** Whether the reply has become long while others have overdrawn the budget. Reads that began together cannot wait for each other. */
  #isCrowdedOut(): boolean {
    const { services: { transient }, x } = this.#call;
    if (x.outputLength(this.#output) >>> 0 < LONG_BUFFER_BYTES) return false;
    const ownBytes = x.outputCapacity(this.#output) >>> 0;
    return transient.usedBytes - ownBytes >=
      transient.sharedBytesMax + transient.bytesMax;
  }

  resume(): Ending | undefined {
    const { client, services } = this.#call;
    if (client.isClosed) return () => {};
    const problem = services.state.isLoading ? errors.LOADING : this.#check?.();
    return problem === undefined ? undefined : failure(problem);
  }

  #reply(): void {
    if (this.#output !== 0) this.#call.x.outputMoveFrom(this.#output);
  }

  close(): void {
    this.#work.return();
    if (this.#output !== 0) this.#call.x.outputFree(this.#output);
  }
}
