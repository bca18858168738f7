/** Count-Min sketches: their dimensions, and a form that estimates or increments an item's count. */

import { formatCount } from "../../keys/format.ts";
import type { Reply } from "../../session.ts";
import { ItemView, type ItemViewDescription } from "../_item_view.tsx";
import type { KeyType } from "../key_type.ts";

/** The estimate of saturated counters, for which `CMS.INCRBY` returns an error instead. */
const SATURATED = 2 ** 32 - 1;

function describeEstimate(reply: Reply): string {
  const estimate = Number((reply as Reply[])[0]);
  return estimate < SATURATED
    ? `The count is at most ${formatCount(estimate)}.`
    : "The item's counters have overflowed.";
}

const VIEW: ItemViewDescription = {
  infoCommand: "CMS.INFO",
  facts: [["Total count", "count"], ["Width", "width"], ["Depth", "depth"]],
  query: { label: "Estimate", command: "CMS.QUERY", answer: describeEstimate },
  writes: [{
    label: "Increment",
    command: "CMS.INCRBY",
    rest: ["1"],
    answer: describeEstimate,
  }],
};

export const COUNT_MIN: KeyType = {
  name: "CMSk-TYPE",
  title: "Count-Min sketch",
  length: undefined,
  inputs: ["Width", "Depth"],
  create: (key, [width, depth]) => ["CMS.INITBYDIM", key, width, depth],
  View: (props) => <ItemView {...props} {...VIEW} />,
};
