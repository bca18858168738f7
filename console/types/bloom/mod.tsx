/** Bloom filters: their figures, and a form that checks or adds an item. */

import { ItemView, type ItemViewDescription } from "../_item_view.tsx";
import type { KeyType } from "../key_type.ts";

const VIEW: ItemViewDescription = {
  infoCommand: "BF.INFO",
  facts: [
    ["Capacity", "Capacity"],
    ["Sub-filters", "Number of filters"],
    ["Expansion", "Expansion rate", "does not scale"],
  ],
  query: {
    label: "Check",
    command: "BF.EXISTS",
    answer: (isFound) =>
      isFound ? "Probably in the filter." : "Not in the filter.",
  },
  writes: [{
    label: "Add item",
    command: "BF.ADD",
    answer: (isNew) => isNew ? "Added." : "Probably in the filter already.",
  }],
};

export const BLOOM: KeyType = {
  name: "MBbloom--",
  title: "Bloom filter",
  length: ["BF.CARD", "item"],
  inputs: ["Item"],
  create: (key, [item]) => ["BF.ADD", key, item],
  View: (props) => <ItemView {...props} {...VIEW} />,
};
