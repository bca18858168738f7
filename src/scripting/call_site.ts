/** The interpreter's facts about a script's call of a command. */

import type { CallSite } from "./context.ts";
import {
  CIST_YPCALL,
  isYieldable,
  type LuaState,
  sourceAt,
} from "./lua/mod.ts";

/** The site of the `redis.call` or `redis.pcall` that is running. */
export function callSiteOf(state: LuaState, isRaising: boolean): CallSite {
  const canWait = isYieldable(state);
  return {
    isRaising,
    canWait,
    isResultIgnored: state.ci.nresults === 0 &&
      (!isRaising || (canWait && !isProtected(state))),
    place: () => {
      const { chunkName = "=[C]", line = -1 } = sourceAt(state, 1) ?? {};
      return `${chunkName}:${line}`;
    },
  };
}

/** Whether `pcall` or a coroutine would catch an error. The script's own body is a `pcall` too. */
function isProtected(state: LuaState): boolean {
  let count = 0;
  for (let { ci } = state; ci !== state.base_ci; ci = ci.previous) {
    if ((ci.callstatus & CIST_YPCALL) !== 0) count++;
  }
  return count > 1 || state.resumer !== null;
}
