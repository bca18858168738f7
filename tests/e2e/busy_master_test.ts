/** The heartbeat thread on Deno; npm_test.ts runs the same check on Node.js. */

import { aikvBinary } from "../_support/server.ts";
import { checkBusyShard } from "./_busy_shard.ts";

Deno.test("nodes with cluster TLS keep their roles while they are busy, and not when they hang", () =>
  checkBusyShard(aikvBinary()));
