/** The suite over the data types, with a tiny first tier. */

import { runWithTinyTier } from "./_tiny_tier.ts";

await runWithTinyTier(
  [
    "copy",
    "effects",
    "leak",
    "out_of_memory",
    "rollback",
    "snapshot",
    "watch",
    "replication",
    "slot_migration",
  ]
    .map((name) => `unit/types/suite/${name}`),
);
