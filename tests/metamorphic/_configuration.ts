/** The features that a seed switches on, and the options that they stand for. */

import type { SeededRandom } from "../_support/random.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";

/** The values of each choice. The first is the plainest, and repeats make a value likelier. */
export const CHOICES = {
  shards: [0, 0, 2, 3],
  hasReplicas: [false, true, true],
  engine: ["memory", "lsm"],
  /** `churn` moves all keys and tiny pages out before each command; `tight` has more data than room. */
  memory: ["ample", "churn", "tight"],
  compresses: [false, true],
  hasSmallHeap: [false, true],
  hasLowThresholds: [false, true],
  hasLane: [false, true, true],
  compilesScripts: [false, true],
  rewritesAsCommands: [false, true],
  freesLazily: [false, true],
  syncsThroughDisk: [false, true],
  user: ["default", "default", "all-keys", "some-keys"],
  protocol: [2, 3],
  tracking: ["off", "off", "keys", "keys", "broadcast"],
  notifies: [false, true],
} as const;

export type Configuration = {
  readonly [Name in keyof typeof CHOICES]: typeof CHOICES[Name][number];
};

/** The pairs of engine and memory that `drawConfiguration` goes through. */
export const STRATA = 4;

/** Stratified sampling: any `STRATA` consecutive rounds have both engines, with and without churn. */
export function drawConfiguration(
  random: SeededRandom,
  round: number,
): Configuration {
  const drawn = Object.entries(CHOICES)
    .filter(([name]) => name !== "compresses")
    .map(([name, all]) => [name, random.pick(all)]);
  return {
    ...Object.fromEntries(drawn),
    engine: CHOICES.engine[round % 2],
    compresses: round % (2 * STRATA) < STRATA,
    memory: round % STRATA < 2 ? "churn" : random.pick(["ample", "tight"]),
  };
}

/** `maxmemory` of the LSM engine, or the size of the first tier, when memory is `tight`. */
export const TIGHT_BYTES = 8 * 1024 * 1024;

/** The wall clock jumps by minutes, which must not look like a silent master. */
const COMMON = `save ""
repl-timeout 1000000
repl-diskless-sync-delay 0
search-timeout 0
user all-keys on >password ~* &* +@all -@admin
user some-keys on >password ~*[0-3] %R~*4 &* +@all -@admin -lpop (+lpop ~*0)
`;

const STORAGE = {
  memory: {
    ample: "",
    churn: "first-tier-size 1",
    tight: `first-tier-size ${TIGHT_BYTES / 2}`,
  },
  lsm: {
    ample: "",
    churn: "lsm-churn yes",
    tight: `maxmemory ${TIGHT_BYTES}`,
  },
};

function thresholds({ hasLowThresholds }: Configuration): string[] {
  return (hasLowThresholds ? FIXTURES : [])
    .flatMap(({ lowThresholds = {} }) => Object.entries(lowThresholds))
    .map((option) => option.join(" "));
}

/** The configuration file of the reference. Approximate trimming shows the size of stream nodes. */
export function referenceSettings(configuration: Configuration): string {
  return [
    `${COMMON}lua-compile no\nfirst-tier-size 0`,
    ...thresholds(configuration).filter((line) => line.startsWith("stream-")),
  ].join("\n");
}

/** The configuration file of each server under test. */
export function subjectSettings(configuration: Configuration): string {
  const { engine, memory, freesLazily, syncsThroughDisk } = configuration;
  const word = (isOn: boolean) => isOn ? "yes" : "no";
  return [
    `${COMMON}appendonly yes\nappendfsync always\nstorage-engine ${engine}`,
    STORAGE[engine][memory],
    `maxmemory-compression ${
      word(configuration.compresses && engine === "memory")
    }`,
    `lua-compile ${word(configuration.compilesScripts)}`,
    `aof-use-rdb-preamble ${word(!configuration.rewritesAsCommands)}`,
    `repl-diskless-sync ${word(!syncsThroughDisk)}`,
    `repl-diskless-load ${syncsThroughDisk ? "disabled" : "swapdb"}`,
    ...["expire", "server-del", "user-del", "user-flush"]
      .map((name) => `lazyfree-lazy-${name} ${word(freesLazily)}`),
    ...thresholds(configuration),
    configuration.shards > 0
      ? "cluster-forward yes\ncluster-allow-replica-migration no"
      : "",
  ].join("\n");
}
