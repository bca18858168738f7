/**
 * Commands of scripts. The host has written the arguments into the frame of the
 * script; the plainest commands are run on the spot by the kernels of the fast
 * lane, as far as its mode allows (`laneMode`), all others by their handlers.
 * Either way the reply is in the script's output, from which it is read.
 */
import { frameBase, frameReserve, frameSetCount } from "../resp/frame";
import {
  outputClear,
  outputFlags,
  outputLength,
  outputSelected,
  outputStart,
} from "../resp/output";
import { laneRun } from "./lane";
import { laneCommandSet, laneHashForget } from "./lane_common";
import { foundKernel, nameFind } from "./names";
import { scriptMakeRoom } from "./script_memory";
import { scriptEffectsMark } from "./script_run";

/** `scriptCall`: there is no such command. */
export const SCRIPT_UNKNOWN: i32 = -1;
/** `scriptCall`: a kernel ran it: this less its number. */
export const SCRIPT_DONE: i32 = -2;

/** Address of the current frame's pairs, with room for so many; 0 when out of memory. */
export function frameRoom(count: u32): u32 {
  return frameReserve(count) ? frameBase : 0;
}

/** Runs the command of `count` arguments in the frame, or says which it is. */
export function scriptCall(count: u32): i32 {
  frameSetCount(count);
  const output = outputSelected();
  if (outputLength(output) != 0 || outputFlags(output) != 0) {
    outputClear(output);
  }
  // Over its limit, a script is left to the host, which refuses its writes.
  const hasRoom = scriptMakeRoom(scriptEffectsMark());
  const id = nameFind();
  if (id < 0) return SCRIPT_UNKNOWN;
  // It did not come as RESP.
  laneCommandSet(0, 0);
  const kernel = foundKernel;
  const hasRun = kernel != 0 && hasRoom && laneRun(kernel);
  laneHashForget();
  return hasRun ? SCRIPT_DONE - <i32>kernel : id;
}

/** Address of the reply; 0 when it found no memory. */
export function scriptReply(): u32 {
  const output = outputSelected();
  return outputFlags(output) != 0 ? 0 : outputStart(output);
}
