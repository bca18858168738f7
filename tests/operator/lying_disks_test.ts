import { testRuns } from "./run.ts";
import { drawLyingSwarm } from "./swarm.ts";

const OLD_COPY = /SHUTDOWN\n.*is copied[^]*directory is as at/;
const REPAIR = /aikv-check --\S+ exits with 0/;

/** The first two fail without R31, and the repaired LSM replica without R32. */
const CHOSEN = {
  "an old copy of a replica with an AOF": [40, OLD_COPY],
  "an old copy of an LSM replica": [452, OLD_COPY],
  "a repaired AOF": [1105, REPAIR],
  "a repaired LSM replica whose master dies": [98, REPAIR],
  "a master that dies in an LSM replica's full sync with swapdb": [
    1306,
    /loads a snapshot[^]*data files are removed/,
  ],
};

testRuns({
  file: "lying_disks_test.ts",
  drawSwarm: drawLyingSwarm,
  chosen: CHOSEN,
  chosenStepCount: 2,
  count: 2,
});
