import { testRuns } from "./run.ts";
import { drawSwarm } from "./swarm.ts";
import { sampled } from "../_support/scale.ts";

const CHOSEN = {
  "a restart with appendonly from the catalog": [
    2532468,
    /shared port: CONFIG SET appendonly yes[^]*SHUTDOWN[^]*starts/,
  ],
  "a crash after aikv-cluster replace": [
    5028,
    /aikv-cluster replace[^]*(kill -9|power fails)/,
  ],
  "a restore of backups under a wrong clock": [
    2051,
    /clock is[^]*aikv-backup snapshot[^]*aikv-backup restore/,
  ],
  "a restart with an outdated ACL file": [
    2257,
    /ACL SAVE[^]*ACL (SETUSER|DELUSER)[^]*starts/,
  ],
  "a move of indexes to another store": [
    1746,
    /FT.CREATE[^]*move to another store/,
  ],
  "a power cut after a migration": [
    3465,
    /aikv-cluster add-shard[^]*power fails/,
  ],
  "SHUTDOWN after the AOF is turned on, with a slow disk": [
    145498,
    /CONFIG SET appendonly yes[^]*SHUTDOWN/,
  ],
};

testRuns({
  file: "operator_test.ts",
  drawSwarm,
  chosen: CHOSEN,
  chosenStepCount: 5,
  count: sampled(7, 1),
});
