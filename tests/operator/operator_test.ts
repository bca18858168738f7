import { testRuns } from "./run.ts";
import { drawSwarm } from "./swarm.ts";
import { sampled } from "../_support/scale.ts";

const CHOSEN = {
  "a restart with appendonly from the catalog": 23189,
  "a crash after aikv-cluster replace": 54692,
  "a restore of backups under a wrong clock": 4396,
  "a restart with an outdated ACL file": 6607,
  "a move of indexes to another store": 982,
  "CLUSTER MEET before a node has registered": 2853724875,
  "a power cut with torn logs after a migration": 4166926486,
  "SHUTDOWN repeated during the first rewrite": 553257549,
};

testRuns({
  file: "operator_test.ts",
  drawSwarm,
  chosen: CHOSEN,
  count: sampled(7, 1),
});
