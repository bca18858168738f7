/** The tier of each test file, and the files that must not run at the same time. */

import { join } from "node:path";
import { repositoryRoot } from "../_support/server.ts";

/** Each tier includes the one before it. */
export const TIERS = ["quick", "full", "soak"] as const;
export type Tier = typeof TIERS[number];

/**
 * The quick tier. A rule is a folder or a file below `tests/`, the latter without
 * `_test.ts`. Every file that is not in this tier is in the full tier.
 */
export const QUICK: readonly string[] = [
  "smoke/",
  "unit/",
  "_support/",
  "conformance/",
  "runner/",
  "lint/",
  "property/allocator",
  "property/array",
  "property/cluster_store",
  "property/effects",
  "property/listpack",
  "property/lsm",
  "property/lsm_crash",
  "property/lsm_faults",
  "property/script_commands",
  "property/set",
  "property/stream",
  "property/string",
  "property/vector_set",
];

/** Exceptions to {@linkcode QUICK}: files that are slow or need more than Node. */
export const NOT_QUICK: readonly string[] = [
  // Slow.
  "unit/asm/bitmap",
  "unit/asm/resp/parser_fuzz",
  "unit/cluster/file_store",
  "unit/commands/aof",
  "unit/commands/bless",
  "unit/commands/info",
  "unit/commands/json_limits",
  "unit/commands/waiting",
  "unit/console/users/acl_user",
  "unit/replication/channel_sync",
  "unit/replication/replica",
  "unit/scripting/compiled/generated_code",
  "unit/server/backlog",
  "unit/server/cluster/announcing",
  "unit/server/cluster/busy_nodes",
  "unit/server/cluster/delta_store",
  "unit/server/cluster/info",
  "unit/server/cluster/leaving_slots",
  "unit/server/cluster/moves",
  "unit/server/cluster/publishing",
  "unit/server/cluster/safe_moves",
  "unit/server/cluster/shards",
  "unit/server/cluster/voluntary_moves",
  "unit/server/command_times",
  "unit/server/data_replacement",
  "unit/server/forwarding/changes",
  "unit/server/full_heap",
  "unit/server/retained_memory",
  "unit/storage/aof/check",
  "unit/storage/rdb/newer_values",
  // These need other programs.
  "unit/cluster/compactor",
  "unit/cluster/etcd_store",
  "unit/config/redis_command",
  "unit/config/redis_start",
  "unit/deploy/",
  "unit/platform/deno_platform",
  "unit/platform/node_platform",
  "unit/platform/programs",
];

/**
 * Files that run one at a time. They depend on the timing of several server
 * processes, build packages, or fill a heap of 4 GiB.
 */
export const SERIAL: readonly string[] = [
  "crash/",
  "e2e/",
  "property/ceiling",
  "property/high_memory",
  "unit/deploy/",
  "unit/server/full_heap",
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
export function tierOf(path: string): "quick" | "full" {
  return matches(QUICK, path) && !matches(NOT_QUICK, path) ? "quick" : "full";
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
