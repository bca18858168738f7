/** A read-only command that serves other clients while it works and while it writes its reply. */

import { ClientError } from "../../base/client_error.ts";
import { runSlice, type Work } from "../../base/work.ts";
import { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { writeLongReply } from "../../framework/long_reply.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";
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
  const read = new SlicedRead(call, work);
  let command: UnfinishedCommand | undefined;
  try {
    let hasMore = read.slice();
    while (hasMore && !call.canBlock) hasMore = read.slice();
    if (hasMore) command = UnfinishedCommand.begin(call);
    else read.reply();
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    call.reply.error(error.message);
  } finally {
    if (command === undefined) read.close();
    else read.resumeLater(command, check);
  }
}

class SlicedRead {
  readonly #call: Call;
  readonly #work: Work<void>;
  /** The reply gathers here, because pushes may be sent meanwhile. 0 if nobody gets it. */
  readonly #output: number;
  readonly #protocol: number;

  constructor(
    { client, entry, services, x }: Call,
    work: (call: Call) => Work<void>,
  ) {
    this.#output = x.outputSelected() && services.keyspace.need(x.outputNew());
    this.#protocol = x.replyProtocol();
    this.#call = new Call(services);
    this.#call.become(client, entry);
    this.#work = work(this.#call);
  }

  /** Returns whether there is more to do. */
  slice(): boolean {
    const call = this.#call;
    const { services: { clock, keyspace: { queries }, turns }, x } = call;
    const [selected, protocol] = [x.outputSelected(), x.replyProtocol()];
    const bytesMax = Math.min(queries.bytesMax, PAUSED_BYTES_MAX);
    const step = (): boolean => !this.#work.next().done;
    let hasMore = true;
    call.nowMs = turns.nowMs;
    x.outputSelect(this.#output);
    x.replySetProtocol(this.#protocol);
    try {
      writeLongReply(call, () => {
        hasMore = runSlice(clock, step);
        while (hasMore && queries.usedBytes > bytesMax) hasMore = step();
      });
      return hasMore;
    } finally {
      x.outputSelect(selected);
      x.replySetProtocol(protocol);
    }
  }

  resumeLater(command: UnfinishedCommand, check: () => void): void {
    const { services } = this.#call;
    const resume = (): void => {
      services.turns.tick();
      const finish = this.#laterSlice(check);
      // A lookup may have removed an expired key.
      services.effects.close();
      services.settleChanges(undefined);
      if (finish === undefined) this.resumeLater(command, check);
      else command.end(finish, () => this.close());
    };
    services.afterWaitingEvents(() => services.whenSettled(resume));
  }

  /** Returns the end of the command, or undefined if the work goes on. */
  #laterSlice(check: () => void): ((call: Call) => void) | undefined {
    const { client, services, x } = this.#call;
    if (client.isClosed) return () => {};
    x.pagedWorkBegin();
    x.setNoTouch(client.isNoTouch ? 1 : 0);
    try {
      if (services.state.isLoading) throw new ClientError(errors.LOADING);
      check();
      return this.slice() ? undefined : () => this.reply();
    } catch (error) {
      if (error instanceof ClientError) {
        return ({ reply }) => reply.error(error.message);
      }
      if (!isFetchFailure(error)) throw error;
      x.pagedAbort();
      // The invoker knows the error text of each failure.
      return () => {
        throw error;
      };
    } finally {
      x.setNoTouch(0);
    }
  }

  reply(): void {
    if (this.#output !== 0) this.#call.x.outputMoveFrom(this.#output);
  }

  close(): void {
    this.#work.return();
    if (this.#output !== 0) this.#call.x.outputFree(this.#output);
  }
}
