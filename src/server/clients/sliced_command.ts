/** A command that works in time slices, between which other clients are served. */

import type { Call } from "../../framework/call.ts";
import type { Services } from "../../framework/services.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";
import { UnfinishedCommand } from "./unfinished_command.ts";

/** The end of a command, which replies or throws as a handler does. */
export type Ending = (call: Call) => void;

/** The work of such a command. */
export interface SlicedWork {
  /** Works for one time slice. Undefined if there is more to do. */
  slice(): Ending | undefined;
  /** Precedes a slice if others have been served since the last. It may end the command. */
  resume(): Ending | undefined;
  /** Frees what the work holds, however the command has ended. */
  close?(): void;
}

/**
 * Runs the first slice in the command's handler, and parks the client for the others. If the
 * client cannot block, or there is no memory to park it, all of them run at once.
 */
export function runInSlices(call: Call, work: SlicedWork): void {
  const { services } = call;
  const startMs = services.clock.monotonicMs();
  let command: UnfinishedCommand | undefined;
  try {
    let ending = work.slice();
    if (ending === undefined && call.canBlock) {
      command = UnfinishedCommand.tryBegin(call);
    }
    if (command !== undefined) {
      return resumeLater(services, command, work, startMs);
    }
    while (ending === undefined) ending = work.slice();
    ending(call);
  } finally {
    if (command === undefined) work.close?.();
  }
}

/** Follows a slice that began at `lastStartMs`, and has left more to do. */
function resumeLater(
  services: Services,
  command: UnfinishedCommand,
  work: SlicedWork,
  lastStartMs: number,
): void {
  const { clock } = services;
  command.workedMs += clock.monotonicMs() - lastStartMs;
  const resume = (): void => {
    services.turns.tick();
    const startMs = clock.monotonicMs();
    const ending = laterSlice(services, command, work);
    // A lookup may have removed an expired key.
    services.effects.close();
    services.settleChanges(undefined);
    if (ending === undefined) {
      return resumeLater(services, command, work, startMs);
    }
    command.workedMs += clock.monotonicMs() - startMs;
    command.end(ending, () => work.close?.());
  };
  services.afterWaitingEvents(() => services.whenSettled(resume));
}

function laterSlice(
  { core: { x } }: Services,
  { client }: UnfinishedCommand,
  work: SlicedWork,
): Ending | undefined {
  x.pagedWorkBegin();
  x.setNoTouch(client.isNoTouch ? 1 : 0);
  try {
    return work.resume() ?? work.slice();
  } catch (error) {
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
