/** The tier of each test file, and the files that share a process. */

import { join } from "node:path";
import { repositoryRoot } from "../_support/server.ts";

/** Each tier includes the one before it. */
export const TIERS = ["quick", "full", "soak"] as const;
export type Tier = typeof TIERS[number];

/**
 * The quick tier. A rule is a folder or a file below `tests/`, the latter without
 * `_test.ts`. Other files are in the full tier, unless {@linkcode SOAK} names them.
 */
export const QUICK: readonly string[] = [
  "smoke/",
  "unit/",
  "_support/",
  "conformance/",
  "runner/",
  "lint/",
];

/** Exceptions to {@linkcode QUICK}: files that are slow or need more than Node. */
export const NOT_QUICK: readonly string[] = [
  // Slow.
  "_support/simulation/",
  "unit/acl/fuzz",
  "unit/acl/keyless_commands",
  "unit/acl/other_servers",
  "unit/asm/base/float",
  "unit/asm/base/glob",
  "unit/asm/exports",
  "unit/asm/lane",
  "unit/asm/lsm/block",
  "unit/asm/resp/parser_fuzz",
  "unit/asm/structures/hyperloglog",
  "unit/asm/types/bitmap",
  "unit/asm/types/table",
  "unit/asm/undo",
  "unit/base/long_double",
  "unit/cluster/bus/broadcasts",
  "unit/cluster/bus/flow",
  "unit/cluster/events/node/",
  "unit/cluster/forwarding/node/",
  "unit/cluster/metadata_store/etcd_client",
  "unit/cluster/metadata_store/file_store",
  "unit/cluster/node/",
  "unit/cluster/slot_migration/node/",
  "unit/cluster/transactions/node/",
  "unit/commands/bless",
  "unit/commands/client_eviction",
  "unit/commands/info",
  "unit/commands/keys",
  "unit/commands/keysizes",
  "unit/commands/latency",
  "unit/commands/many_arguments",
  "unit/commands/memory",
  "unit/commands/memory_tiers",
  "unit/commands/moves_without_memory",
  "unit/commands/restore_chunks",
  "unit/commands/script_values",
  "unit/commands/tracking",
  "unit/commands/waiting",
  "unit/config/launcher",
  "unit/console/users/acl_user",
  "unit/io_threads/io_threads",
  "unit/persistence/aof/check",
  "unit/persistence/aof/provenance",
  "unit/persistence/ledger/ledger",
  "unit/persistence/lsm/eviction",
  "unit/persistence/lsm/misses",
  "unit/persistence/lsm/partitions",
  "unit/persistence/lsm/prefetch",
  "unit/persistence/lsm/secondary_cache",
  "unit/persistence/lsm/store",
  "unit/persistence/node/aof",
  "unit/persistence/node/aof_from_snapshot",
  "unit/persistence/node/data_replacement",
  "unit/persistence/node/large_value",
  "unit/persistence/rdb/newer_values",
  "unit/platform/reactor",
  "unit/replication/backlog",
  "unit/replication/channel_sync",
  "unit/replication/redis_replica",
  "unit/replication/replica",
  "unit/scripting/compiled/generated_code",
  "unit/search/catalog/cluster",
  "unit/search/engine/changes",
  "unit/search/engine/limits",
  "unit/search/engine/model",
  "unit/search/features/settings",
  "unit/search/features/temporary",
  "unit/search/query/parser",
  "unit/search/vector/vector_index",
  "unit/server/backlog",
  "unit/server/changes/observers/",
  "unit/server/command_times",
  "unit/server/defragmenter",
  "unit/server/failed_replay",
  "unit/server/full_heap",
  "unit/server/retained_memory",
  "unit/tidy",
  "unit/tools/backup/cut",
  "unit/tools/follow/cluster/snapshot/chunks",
  "unit/tools/follow/cluster/snapshot/snapshot_reader",
  "unit/types/bloom/bloom",
  "unit/types/bloom/bloom_load",
  "unit/types/cuckoo/cuckoo",
  "unit/types/fields",
  "unit/types/hash/hash_effects",
  "unit/types/hash/hash_timed",
  "unit/types/hash/import",
  "unit/types/json/json_effects",
  "unit/types/json/json_facts",
  "unit/types/json/json_full_memory",
  "unit/types/json/json_limits",
  "unit/types/list/list_effects",
  "unit/types/list/list_move_many",
  "unit/types/set/set_card",
  "unit/types/set/set_effects",
  "unit/types/string/bitmap",
  "unit/types/string/bitmap_effects",
  "unit/types/string/string_effects",
  "unit/types/string/string_limits",
  "unit/types/suite/",
  "unit/types/time_series/multi/label_index",
  "unit/types/time_series/multi/slices",
  "unit/types/time_series/time_series",
  "unit/types/zset/zset_move",
  // These need other programs.
  "unit/cluster/metadata_store/compactor",
  "unit/cluster/metadata_store/etcd_store",
  "unit/config/redis_command",
  "unit/config/redis_start",
  "unit/deploy/",
  "unit/platform/browser_platform",
  "unit/platform/deno_platform",
  "unit/platform/node_platform",
  "unit/platform/programs",
];

/** The files that CI leaves to the soak tier, with the reason. */
export const SOAK: Readonly<Record<string, string>> = {
  "e2e/bench_aging":
    "ages real servers with ten times the benchmark's data; property/aging simulates it in CI",
  "e2e/deploy/chart_secret":
    "restarts a cluster and its etcd three times; chart_one_shard runs the chart in CI",
  "e2e/deploy/chart_shards":
    "restarts a whole cluster pod by pod; chart_one_shard runs the chart in CI",
  "e2e/deploy/compose":
    "upgrades and grows a cluster of nine containers; compose_by_hand forms it in CI",
  "e2e/high_availability/disasters":
    "loses two of four or five machines; last_machine runs a take-over in CI",
  "e2e/high_availability/growth":
    "moves and restarts twelve nodes on six machines; safety and upgrade grow a cluster in CI",
  "e2e/high_availability/growth_lsm": "repeats growth on the other engine",
  "e2e/high_availability/operator":
    "operates six machines for minutes per seed; tests/operator simulates the nodes in CI",
  "e2e/high_availability/maintenance":
    "restarts three machines a dozen times; failures and last_machine run them in CI",
  "e2e/full_heap": "fills real heaps of 4 GiB",
  "e2e/json_memory": "fills V8's heap with documents of a million elements",
  "e2e/npm_conformance":
    "repeats units of Redis's suite on Node.js; npm_programs runs every command there in CI",
  "e2e/systems/arm64": "emulates another processor",
  "e2e/systems/image":
    "builds the image from nothing; image_test checks its inputs in CI",
  "e2e/systems/systemd": "installs Debian in an emulated machine",
  "e2e/systems/chart_api":
    "needs Kubernetes's API server; chart_test renders the chart in CI",
  "e2e/systems/power_cut":
    "boots an emulated machine 21 times; tests/crash simulates the cuts in CI",
  "e2e/systems/wine":
    "needs Wine, under which the library's tests take minutes",
  "e2e/volume":
    "writes millions of keys; the tests of rollback and of the scheduler count the same in CI",
  "property/growth":
    "simulates 96 shards for ten minutes; contention_test counts lock waits in CI",
  "property/small_heap": "fills a real heap of V8 eight times",
  "suites/tiny_tier_types":
    "repeats the suite over the data types with another setting",
  "unit/types/json/json_real_budgets":
    "uses up the real step budget, and builds a reply of 1 GiB",
};

/** The longest jobs, in the order in which they start before all others. */
export const LONGEST: readonly string[] = [
  "e2e/library",
  "e2e/high_availability/safety",
  "e2e/high_availability/last_machine",
  "e2e/high_availability/failures",
  "unit/types/suite/",
  "e2e/manual/examples",
  "regress/restore_deletes_before_it_fails",
  "e2e/cluster_admin/day_two",
  "e2e/examples",
  "e2e/npm_programs",
  "e2e/node_alone",
  "compatibility/releases",
  "metamorphic/metamorphic",
  "property/transfers",
  "e2e/npm",
];

/** Files that run in groups, each in one process. */
export const SHARED: readonly string[] = [
  "unit/",
  "property/",
  "regress/",
  "differential/",
  "_support/",
];

/** Exceptions to {@linkcode SHARED}: files that measure or change their process. */
export const NOT_SHARED: readonly string[] = [
  "unit/deploy/",
  // Its threads revoke the FFI permission, without which Deno also denies `/proc`.
  "unit/io_threads/io_threads",
  "unit/platform/browser_platform",
  "unit/server/full_heap",
  "unit/server/retained_memory",
  "property/aging",
  "property/ceiling",
  "property/high_memory",
  "property/memory_release",
];

/** Whether one of the rules applies to a path such as `tests/unit/tidy_test.ts`. */
export function matches(rules: readonly string[], path: string): boolean {
  return rules.some((rule) =>
    rule.endsWith("/")
      ? path.startsWith(`tests/${rule}`)
      : path === `tests/${rule}_test.ts`
  );
}

/** The smallest tier that runs a file. */
export function tierOf(path: string): Tier {
  if (matches(Object.keys(SOAK), path)) return "soak";
  return matches(QUICK, path) && !matches(NOT_QUICK, path) ? "quick" : "full";
}

/** Whether a file may run in one process with others. */
export function canShare(path: string): boolean {
  return matches(SHARED, path) && !matches(NOT_SHARED, path) &&
    tierOf(path) !== "soak";
}

/** The names that `deno test` takes for tests. */
const TEST_FILE = /(?:^|[._])test\.[cm]?[jt]sx?$/;

/** All test files below a folder, sorted, as paths from the repository's root. */
export function testFiles(folder = "tests"): string[] {
  return [...Deno.readDirSync(join(repositoryRoot, folder))].flatMap(
    ({ name, isDirectory }) => {
      const path = `${folder}/${name}`;
      if (isDirectory) return testFiles(path);
      return TEST_FILE.test(name) ? [path] : [];
    },
  ).sort();
}
