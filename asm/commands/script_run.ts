/**
 * Beginning and end of a script: its own frame for arguments, its own output, and what
 * is remembered in case it has to be taken back. Small scripts are called as often as
 * small commands, so each of these is one call from the host.
 */
import { effectsLength } from "../keyspace/effects_log";
import { hits, lookupsSet, misses } from "../keyspace/keyspace";
import { dirty, dirtyAdd } from "../keyspace/touched";
import { undoBegin } from "../keyspace/undo";
import { frameBase, framePop, framePush } from "../resp/frame";
import { outputClear, outputSelect } from "../resp/output";
import { replySetProtocol } from "../resp/reply";
import { laneMode } from "./lane_gate";
import { scriptMemoryBegin } from "./script_memory";

/** Figures when the script began. */
let dirtyBefore: f64 = 0;
let hitsBefore: f64 = 0;
let missesBefore: f64 = 0;
let effectsBefore: u32 = 0;

/**
 * A script begins, in a frame of its own. False: commands are nested too deeply, or
 * there is no memory.
 */
export function scriptBegin(isLogged: bool): bool {
  if (!framePush()) return false;
  scriptMark(isLogged);
  return true;
}

/** Remembers the figures as they are; `isLogged`: changes can be undone from here on. */
export function scriptMark(isLogged: bool): void {
  dirtyBefore = dirty;
  hitsBefore = hits;
  missesBefore = misses;
  effectsBefore = effectsLength();
  if (!isLogged) return;
  undoBegin();
  scriptMemoryBegin();
}

/** Bytes of the log of effects when the script began. */
export function scriptEffectsMark(): u32 {
  return effectsBefore;
}

/** The script has changed nothing. */
export function scriptDirtyRestore(): void {
  dirtyAdd(dirtyBefore - dirty);
}

/** The script has looked for no keys. */
export function scriptLookupsRestore(): void {
  lookupsSet(hitsBefore, missesBefore);
}

/**
 * The script's commands are next. Returns the address of the frame's pairs, with room
 * for `FRAME_ARGS_MIN`.
 */
export function scriptEnter(
  output: u32,
  protocol: u32,
  database: u32,
  mode: u32,
): u32 {
  outputSelect(output);
  replySetProtocol(protocol);
  laneMode(database, mode);
  return frameBase;
}

/** Back from the script's frame and output to those of its client. */
export function scriptLeave(
  own: u32,
  output: u32,
  protocol: u32,
): void {
  outputClear(own);
  framePop();
  outputSelect(output);
  replySetProtocol(protocol);
}
