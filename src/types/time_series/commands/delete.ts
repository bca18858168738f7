/** `TS.DEL`: deleting a range of samples. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { destinationsOf, isIntact } from "../links.ts";
import { parseBounds } from "../range_options.ts";
import { needSeries } from "./_series.ts";

/** `TS.DEL` */
export const tsDel: CommandSpec = {
  name: "ts.del",
  summary: "Removes a series' samples in a time range.",
  since: "1.6.0",
  group: "timeseries",
  complexity: "O(N) for N samples in the affected chunks",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("from-timestamp"), string("to-timestamp")],
  handler: delHandler,
};

function delHandler(call: Call): void {
  const { db, reply, x } = call;
  const bounds = parseBounds(call, 2);
  if (typeof bounds === "string") return reply.error(bounds);
  const entry = needSeries(call, call.lookupWrite(1));
  if (entry === undefined) return;
  const { from, to } = bounds;
  const links = destinationsOf(call, entry);
  const intact = links.filter(isIntact);
  if (
    intact.some(({ rule }) => x.tsIsBucketRetained(entry, rule, from) === 0)
  ) {
    return reply.error(
      "ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible",
    );
  }
  const deleted = allOrNone(call, () => {
    const count = x.tsDelete(entry, from, to);
    if (count === 0) return 0;
    for (const { rule, other } of links) {
      x.tsCompactDeleted(entry, rule, other, from, to);
    }
    return count;
  });
  if (deleted !== 0) {
    x.tsTouchSamples(db, entry);
    for (const { other } of intact) x.tsTouchSamples(db, other);
  }
  call.notify("module", "ts.del", 1);
  reply.integer(deleted);
}
