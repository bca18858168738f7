/** Defragmentation of Bloom filters (types/table.ts). The cursor's position is a sub-filter. */
import { DefragCursor, relocateAt, workIsOver } from "../../base/relocation";
import { Filter, SubFilter } from "./layout";

export function filterDefrag(_encoding: u32, value: u32, cursor: DefragCursor): bool {
  let holder = value + <u32>offsetof<Filter>("oldest");
  for (let index: u32 = 0; load<u32>(holder) != 0; index++) {
    if (index == cursor.position) {
      const sub = changetype<SubFilter>(relocateAt(holder));
      if (!sub.next) changetype<Filter>(value).newest = sub;
      cursor.position++;
      if (workIsOver()) return true;
    }
    holder = load<u32>(holder) + <u32>offsetof<SubFilter>("next");
  }
  return false;
}
