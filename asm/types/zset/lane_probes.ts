/** The probes of the kernels for sorted sets (commands/lane_misses.ts). A wrong guess only costs a read or a throw. */
import { entryIs, valuePtr } from "../../keyspace/entry";
import { pagingProbe } from "../../keyspace/paging_probe";
import { blindProbesBegin } from "../../paged/blind";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { pagedFoundScore, pagedProbeMember, pagedProbeScore } from "./paged";
import { boundParse, boundScore } from "./score";
import { TYPE_ZSET } from "./tag";

/** For one pair of score and member. `scoreIndex` is 0 if that is not the new score. */
function probePair(entry: u32, scoreIndex: u32): void {
  if (frameArgc != 4) return;
  blindProbesBegin();
  pagingProbe(entry, 3, scoreIndex);
}

export function probeAddition(entry: u32): void {
  probePair(entry, 2);
}

export function probeIncrement(entry: u32): void {
  probePair(entry, 0);
}

/** Whether the set is known to have the member at argument 2. */
function hasMember(entry: u32): bool {
  return frameArgc > 2 && entryIs(entry, TYPE_ZSET) && pagedProbeMember(valuePtr(entry), argPtr(2), argLength(2));
}

export function probeMember(entry: u32): void {
  hasMember(entry);
}

export function probeRank(entry: u32): void {
  if (hasMember(entry)) pagedProbeScore(valuePtr(entry), argPtr(2), argLength(2), pagedFoundScore());
}

export function probeLowestScore(entry: u32): void {
  if (frameArgc < 3 || !entryIs(entry, TYPE_ZSET) || !boundParse(argPtr(2), argLength(2))) return;
  if (isFinite<f64>(boundScore())) pagedProbeScore(valuePtr(entry), 0, 0, boundScore());
}
