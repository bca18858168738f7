/** A read-only command that serves other clients while it works and while it writes its reply. */

import { ClientError } from "../../base/client_error.ts";
import { runSlice, type Work } from "../../base/work.ts";
import { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { writeLongReply } from "../../framework/long_reply.ts";
import { isFetchFailure, OutOfMemory } from "../../keyspace/mod.ts";
import { UnfinishedCommand } from "./unfinished_command.ts";

/** The memory that queries may hold together before one of them is finished without a pause. */
const PAUSED_BYTES_MAX = 512 * 1024 * 1024;

/**
 * Runs work that replies through the call which it is given, and which has no arguments. A client
 * that cannot be blocked gets it all at once. If the work or `check`, which precedes each later
 * slice, throws `ClientError` or a failure of a fetch, that error replaces the reply so far.
 */
export function readInSlices(
  call: Call,
  work: (call: Call) => Work<void>,
  check: () => void = () => {},
): void {
  const read = new SlicedRead(call, work, check);
  let hasMore = read.slice();
  while (hasMore && !call.canBlock) hasMore = read.slice();
  if (!hasMore) return read.reply(call);
  const command = UnfinishedCommand.begin(call);
  if (command === undefined) read.close();
  else read.resumeLater(command);
}

class SlicedRead {
  readonly #call: Call;
  readonly #work: Work<void>;
  readonly #check: () => void;
  /** The reply gathers here, because pushes may be sent meanwhile. 0 if nobody gets it. */
  readonly #output: number;
  readonly #protocol: number;
  #error: string | undefined = undefined;

  constructor(
    { client, entry, services, x }: Call,
    work: (call: Call) => Work<void>,
    check: () => void,
  ) {
    this.#output = x.outputSelected() && services.keyspace.need(x.outputNew());
    this.#protocol = x.replyProtocol();
    this.#call = new Call(services);
    this.#call.become(client, entry);
    this.#work = work(this.#call);
    this.#check = check;
  }

  /** Returns whether there is more to do. */
  slice(check?: () => void): boolean {
    const call = this.#call;
    const { services: { clock, keyspace: { queries }, turns }, x } = call;
    const [selected, protocol] = [x.outputSelected(), x.replyProtocol()];
    const step = (): boolean => !this.#work.next().done;
    let hasMore = false;
    call.nowMs = turns.nowMs;
    x.outputSelect(this.#output);
    x.replySetProtocol(this.#protocol);
    x.pagedWorkBegin();
    try {
      check?.();
      writeLongReply(call, () => {
        const bytesMax = Math.min(queries.bytesMax, PAUSED_BYTES_MAX);
        do hasMore = runSlice(clock, step); while (
          hasMore && queries.usedBytes > bytesMax
        );
      });
      return hasMore;
    } catch (error) {
      if (isFetchFailure(error)) x.pagedAbort();
      else if (!(error instanceof ClientError)) throw error;
      this.#error = error instanceof OutOfMemory
        ? errors.OUT_OF_MEMORY
        : error.message;
      return false;
    } finally {
      x.outputSelect(selected);
      x.replySetProtocol(protocol);
    }
  }

  resumeLater(command: UnfinishedCommand): void {
    const { client, services } = this.#call;
    const resume = (): void => {
      services.turns.tick();
      const hasMore = !client.isClosed && this.slice(this.#checkAgain);
      // A lookup may have removed an expired key.
      services.effects.close();
      services.settleChanges(undefined);
      if (hasMore) this.resumeLater(command);
      else command.end((call) => this.reply(call));
    };
    services.afterWaitingEvents(() => services.whenSettled(resume));
  }

  readonly #checkAgain = (): void => {
    if (this.#call.services.state.isLoading) {
      throw new ClientError(errors.LOADING);
    }
    this.#check();
  };

  reply({ reply, x }: Call): void {
    if (this.#error !== undefined) reply.error(this.#error);
    else if (this.#output !== 0) x.outputMoveFrom(this.#output);
    this.close();
  }

  close(): void {
    this.#work.return();
    if (this.#output !== 0) this.#call.x.outputFree(this.#output);
  }
}
