/** The timeout of a blocking command, read before its handler runs. */

import type { Core } from "../core/mod.ts";
import type { CommandEntry } from "./entries.ts";
import { FrameArguments } from "./frame_arguments.ts";
import type { ArgumentView } from "./metadata.ts";

/** The positions of timeouts in seconds. -1 is the last argument. */
const SECONDS_AT: Readonly<Record<string, number>> = {
  blmove: 5,
  blmovem: 5,
  blmpop: 1,
  blpop: -1,
  brpop: -1,
  brpoplpush: 3,
  bzmove: 4,
  bzmpop: 1,
  bzpopmax: -1,
  bzpopmin: -1,
};

/**
 * For how many milliseconds the command in the current frame may wait for keys.
 * Undefined if it does not block, waits for ever, or has an invalid timeout.
 */
export function blockingTimeoutMs(
  core: Core,
  { fullName }: CommandEntry,
): number | undefined {
  const args = new FrameArguments(core, 0);
  const timeoutMs = fullName === "xread" || fullName === "xreadgroup"
    ? blockOption(args)
    : secondsArgument(core, SECONDS_AT[fullName], args.length);
  return timeoutMs !== undefined && timeoutMs > 0 ? timeoutMs : undefined;
}

function secondsArgument(
  { x }: Core,
  position: number | undefined,
  count: number,
): number | undefined {
  if (position === undefined) return undefined;
  const index = position < 0 ? count + position : position;
  if (x.parseF64(x.argPtr(index), x.argLength(index), 0) === 0) {
    return undefined;
  }
  return Math.ceil(x.parsedF64() * 1000);
}

/** The last `BLOCK` before `STREAMS`. A group and its consumer may have any name. */
function blockOption(args: ArgumentView): number | undefined {
  let timeoutMs: number | undefined;
  for (let index = 1; index < args.length - 1; index++) {
    if (args.equals(index, "streams")) break;
    if (args.equals(index, "group")) index += 2;
    else if (args.equals(index, "block")) timeoutMs = args.integer(++index);
  }
  return timeoutMs;
}
