/** Cuckoo filters: their figures, and a form that checks, adds or deletes an item. */

import { ItemView, type ItemViewDescription } from "../_item_view.tsx";
import type { KeyType } from "../key_type.ts";

const ABSENT = "Not in the filter.";

const VIEW: ItemViewDescription = {
  infoCommand: "CF.INFO",
  facts: [
    ["Items", "Number of items inserted"],
    ["Buckets", "Number of buckets"],
    ["Bucket size", "Bucket size"],
    ["Sub-filters", "Number of filters"],
    ["Expansion", "Expansion rate"],
  ],
  query: {
    label: "Check",
    command: "CF.EXISTS",
    answer: (isFound) => isFound ? "Probably in the filter." : ABSENT,
  },
  writes: [
    { label: "Add item", command: "CF.ADD", answer: () => "Added." },
    {
      label: "Delete item",
      command: "CF.DEL",
      answer: (isDeleted) => isDeleted ? "Deleted once." : ABSENT,
    },
  ],
};

export const CUCKOO: KeyType = {
  name: "MBbloomCF",
  title: "cuckoo filter",
  length: undefined,
  inputs: ["Item"],
  create: (key, [item]) => ["CF.ADD", key, item],
  View: (props) => <ItemView {...props} {...VIEW} />,
};
