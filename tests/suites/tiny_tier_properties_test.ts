/** Property tests of whole servers, with a tiny first tier. */

import { runWithTinyTier } from "./_tiny_tier.ts";

await runWithTinyTier(
  ["effects", "script_rollback", "timed_fields", "timed_members"]
    .map((name) => `property/${name}`),
);
