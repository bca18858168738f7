import { testRuns } from "./run.ts";
import { drawLyingSwarm } from "./swarm.ts";

const CHOSEN = {
  "old copies of replicas after a crash of all nodes": 32,
  "a repaired LSM replica whose master dies": 3,
  "a repaired AOF on a replica": 46,
  "a master that dies in an LSM replica's full sync with swapdb": 43,
};

testRuns({
  file: "lying_disks_test.ts",
  drawSwarm: drawLyingSwarm,
  chosen: CHOSEN,
  chosenStepCount: 2,
  count: 2,
});
