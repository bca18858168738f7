import { testRuns } from "./run.ts";
import { drawLyingSwarm } from "./swarm.ts";

const OLD_COPY = /SHUTDOWN\n.*is copied[^]*directory is as at/;
const REPAIR = /aikv-check --\S+ exits with 0/;
/** The old master loses writes before its position, and is the first to start. */
const SKIPPED_WRITES =
  /node1's \S+incr.aof has \d+ bad bytes.*\n.*--skip-damage exits with 0\n.*node1 starts/;

/** The first two fail without R31, and the next two without R32. */
const CHOSEN = {
  "an old copy of a replica with an AOF": [40, OLD_COPY],
  "an old copy of an LSM replica": [452, OLD_COPY],
  "a repaired AOF": [152, SKIPPED_WRITES],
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
