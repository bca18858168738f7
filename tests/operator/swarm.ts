/**
 * Swarm testing: each run takes only a few of the actions, options and faults, and repeats them.
 * A sequence that needs the same three actions in a row is then likely in some runs.
 */

import type { SeededRandom } from "../_support/random.ts";
import { SETTABLE, STORAGE_OPTIONS } from "./options.ts";

export const PORTS = { own: 6379, direct: 11379, shared: 21379 };

export type Port = keyof typeof PORTS;

/** The choices that hold for a whole run. */
export interface Swarm {
  /** Zero stands for a server outside a cluster. */
  readonly shardCount: number;
  readonly replicaCount: number;
  /** The options in the file of each new node. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly hasAclFile: boolean;
  /** The users, options and ports that actions choose from. */
  readonly users: readonly string[];
  readonly options: readonly string[];
  readonly ports: readonly Port[];
  /** The longest background write. It stands in for a data set that takes long to save. */
  readonly diskDelayMs: number;
  /** The probabilities that an action meets a crash, and a fault of the store. */
  readonly crashChance: number;
  readonly storeFaultChance: number;
  readonly hasLyingDisks?: boolean;
  readonly hasReplicaMigration?: boolean;
}

/** Returns from `min` to `max` of the items. */
export function someOf<T>(
  random: SeededRandom,
  items: readonly T[],
  min = 1,
  max = items.length,
): T[] {
  return random.shuffle(items).slice(0, random.integer(min, max));
}

/** It needs a generator of its own, or each new option would change what every seed does. */
function drawOptions(random: SeededRandom): string[] {
  const storage = STORAGE_OPTIONS.filter((_, at) =>
    random.chance(0.6 / (at + 1))
  );
  const countMax = random.pick([1, 2, 12]);
  const others = SETTABLE.filter(({ noop }) => !noop || random.chance(0.1));
  const names = someOf(random, others, 1, countMax).map(({ name }) => name);
  return [...storage, ...names];
}

/** Only another copy can make up for a lying disk, so these runs have replicas and mostly a log. */
export function drawLyingSwarm(random: SeededRandom): Swarm {
  const swarm = drawSwarm(random, random.pick([1, 1, 2]));
  const hasReplicaMigration = swarm.shardCount > 1 && random.chance(0.6);
  return {
    ...swarm,
    replicaCount: swarm.shardCount > 1 ? 1 : random.pick([1, 2]),
    configuration: {
      ...swarm.configuration,
      "storage-engine": random.pick(["memory", "lsm"]),
      ...random.chance(0.7) && { "appendonly": "yes", "appendfsync": "always" },
      "repl-backlog-size": "16384",
      "repl-diskless-load": random.pick([
        "disabled",
        "flushdb",
        "swapdb",
        "swapdb",
      ]),
      "cluster-allow-replica-migration": hasReplicaMigration ? "yes" : "no",
    },
    crashChance: random.pick([0, 0, 0.3]),
    hasLyingDisks: true,
    hasReplicaMigration,
  };
}

export function drawSwarm(
  random: SeededRandom,
  shardCount = random.pick([0, 0, 0, 1, 1, 1, 2, 2, 2, 3]),
): Swarm {
  const isCluster = shardCount > 0;
  const options = drawOptions(random.fork());
  return {
    shardCount,
    replicaCount: random.pick(
      [[0], [0, 0, 1, 1, 1, 2], [0, 0, 0, 1], [0]][shardCount],
    ),
    configuration: {
      "storage-engine": random.pick(["memory", "memory", "lsm"]),
      "appendonly": random.pick(["yes", "yes", "no"]),
      "appendfsync": random.pick([
        "always",
        "always",
        "always",
        "everysec",
        "no",
      ]),
      "repl-diskless-sync-delay": "0",
      // The default depends on the engine.
      ...options.includes("maxmemory") && { "maxmemory": "1gb" },
      ...isCluster && {
        "cluster-enabled": "yes",
        "cluster-forward": "yes",
        "cluster-allow-replica-migration": "no",
        "cluster-node-timeout": "5000",
        "cluster-direct-port-offset": String(PORTS.direct - PORTS.own),
        "cluster-shared-port": String(PORTS.shared),
      },
    },
    hasAclFile: random.chance(0.6),
    users: someOf(random, ["app", "guest"]),
    options: [...new Set(options)],
    ports: isCluster ? someOf(random, Object.keys(PORTS) as Port[]) : ["own"],
    diskDelayMs: random.pick([0, 0, 20, 300, 2000]),
    crashChance: random.pick([0, 0.3, 0.7]),
    storeFaultChance: isCluster ? random.pick([0, 0, 0.3]) : 0,
  };
}
