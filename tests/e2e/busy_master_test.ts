/** The heartbeat thread on Deno; npm_test.ts runs the same check on Node.js. */

import { aikvBinary } from "../_support/server.ts";
import { checkBusyShard } from "./_busy_shard.ts";

for (const option of ["tls-cluster", "cluster-certificates"] as const) {
  Deno.test(`nodes with ${option} keep their roles while they are busy, and not when they hang`, () =>
    checkBusyShard(aikvBinary(), option));
}
