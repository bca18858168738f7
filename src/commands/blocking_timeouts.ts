/** The timeout of a blocking command, read before its handler runs. */

import { TIMEOUT_POSITIONS } from "../base/timeout_positions.ts";
import type { Core } from "../core/mod.ts";
import type { CommandEntry } from "./entries.ts";
import { FrameArguments } from "./frame_arguments.ts";
import type { ArgumentView } from "./metadata.ts";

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
    : secondsArgument(core, TIMEOUT_POSITIONS.get(fullName), args.length);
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
