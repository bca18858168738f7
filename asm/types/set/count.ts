/**
 * How many members unions and differences have, without the members. The host
 * names the sets as for algebra.ts. Counting ends at `limit`; 0 is none. Numbers
 * are -1 when out of memory.
 */
import { undoResume, undoSuspend } from "../../keyspace/undo";
import {
  cardinality,
  countUnion,
  elementIndex,
  elementValue,
  lookAt,
  union,
  unionClear,
} from "../../structures/hyperloglog";
import {
  beginDifference,
  buildDifference,
  buildUnion,
  count,
  has,
  LOOKED_UP_MAX,
  nextInFirstOnly,
  operand,
  shouldLookUp,
  sortOperands,
} from "./algebra";
import { eachNext, liveCount, setEachBegin } from "./each";
import {
  memberCount,
  viewAsText,
  viewLength,
  viewPtr,
  workEncoding,
  workPtr,
} from "./member";
import { buildFree } from "./build";

const NO_MEMORY: f64 = -1;

// @ts-ignore: decorator
@inline
function within(members: f64, limit: f64): f64 {
  return limit != 0 && members > limit ? limit : members;
}

/** Members of the union. */
export function setUnionCount(limit: f64): f64 {
  if (count <= LOOKED_UP_MAX) return countByLookUps(limit);
  const wasOpen = undoSuspend();
  const members = buildUnion(limit) ? <f64>memberCount(workEncoding, workPtr) : NO_MEMORY;
  buildFree();
  undoResume(wasOpen);
  return members;
}

/** Members that no operand in front of their own has; the largest comes first. */
function countByLookUps(limit: f64): f64 {
  sortOperands(0, true);
  let members = operand(0) == 0 ? 0 : <f64>liveCount(operand(0));
  for (let i: u32 = 1; i < count && operand(i) != 0; i++) {
    setEachBegin(operand(i));
    while (eachNext()) {
      if (limit != 0 && members >= limit) return limit;
      let before: u32 = 0;
      while (before < i && !has(operand(before))) before++;
      if (before == i) members++;
    }
  }
  return within(members, limit);
}

/** About as many as the union has, by a HyperLogLog: as PFCOUNT would tell. */
export function setUnionEstimate(limit: f64): f64 {
  unionClear();
  for (let i: u32 = 0; i < count; i++) {
    if (operand(i) == 0) continue;
    setEachBegin(operand(i));
    while (eachNext()) {
      viewAsText();
      lookAt(viewPtr, viewLength);
      const register = union + elementIndex;
      if (<u32>load<u8>(register) < elementValue) {
        store<u8>(register, <u8>elementValue);
      }
    }
  }
  countUnion();
  return within(<f64>cardinality, limit);
}

/** Members that only the first operand has. */
export function setDiffCount(limit: f64): f64 {
  if (operand(0) == 0) return 0;
  if (shouldLookUp()) {
    let members: f64 = 0;
    beginDifference();
    while (nextInFirstOnly()) {
      members++;
      if (members == limit) break;
    }
    return members;
  }
  const wasOpen = undoSuspend();
  const members = buildDifference()
    ? <f64>memberCount(workEncoding, workPtr)
    : NO_MEMORY;
  buildFree();
  undoResume(wasOpen);
  return within(members, limit);
}
