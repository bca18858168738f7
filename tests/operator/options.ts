/** Draws options from the server's own table, so that a new option is tested without an edit here. */

import { OPTION_TABLE } from "../../src/composition/mod.ts";
import type { Option } from "../../src/config/mod.ts";
import type { SeededRandom } from "../_support/random.ts";

/** These options are only ever set to the value that they have, for the reason given. */
const KEPT: Readonly<Record<string, RegExp>> = {
  "the operator could not reach the node":
    /(^|-)(port|bind|tls)(-|$)|^(protected-mode|cluster-forward|cluster-preferred-endpoint-type)$/,
  "the node would refuse writes or elections, as it is told to":
    /^(min-replicas-to-.*|cluster-min-in-sync|cluster-replica-no-failover)$/,
  "the node would refuse to start after a power cut": /^aof-load-truncated$/,
  "a failover could lose any write": /^cluster-acknowledge$/,
  "the swarm decides whether replicas may change the layout":
    /^cluster-allow-replica-migration$/,
};

const GIB = String(2 ** 30);

/** Values for the options whose spec does not suggest good ones, as `CONFIG GET` prints them. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  "save": ["", "1 1", "3600 1"],
  "maxmemory": [GIB, String(2 ** 31)],
  "maxmemory-db-policy": ["", "0=noeviction 1=allkeys-lfu", "0=volatile-lru"],
  "auto-aof-rewrite-min-size": ["1024", "67108864"],
  "repl-backlog-size": ["16384", "1048576"],
  "repl-diskless-sync-delay": ["0", "1"],
  "first-tier-size": ["0", "1"],
  "notify-keyspace-events": ["", "AKE"],
  "timeout": ["0", "600"],
  // The first has to stay below the second.
  "array-sparse-kmin": ["2", "5"],
  "array-sparse-kmax": ["10", "20"],
  "cluster-busy-timeout": ["-1", "5000"],
  "availability-zone": ["east", "west"],
};

/** These decide what is on the disk, so runs take them far more often than the others. */
export const STORAGE_OPTIONS = [
  "appendonly",
  "appendfsync",
  "save",
  "auto-aof-rewrite-min-size",
  "aof-use-rdb-preamble",
  "repl-diskless-load",
  "repl-diskless-sync",
];

/** Passwords and secrets have actions of their own. */
export const SETTABLE = OPTION_TABLE.options
  .filter((one) => !one.isImmutable && !one.isProtected && !one.isSensitive);

export const optionOf = (name: string) => OPTION_TABLE.find(name)!.option;

export const scopeOf = (name: string) => OPTION_TABLE.scopeOf(optionOf(name));

function valuesOf(option: Option): readonly string[] {
  if (option.name in VALUES) return VALUES[option.name];
  if (Object.values(KEPT).some((names) => names.test(option.name))) return [];
  if (option.kind === "bool") return ["yes", "no"];
  if (option.kind === "enum") {
    return option.members
      .filter((one) => !option.synonyms?.[one] && !option.refused?.[one]);
  }
  if (option.kind !== "number" || option.form === "octal") return [];
  const usual = option.default;
  const [min, max] = option.clampTo ?? [option.min, option.max];
  const others = usual === 0n
    ? [option.form === "integer" ? 3n : BigInt(GIB)]
    : [usual / 2n, usual * 2n];
  return [usual, ...others]
    .filter((one) => one >= min && one <= max && !option.validate?.(one))
    .map(String);
}

/** Returns a valid value. More often than not, it differs from the current one. */
export function drawValue(
  random: SeededRandom,
  name: string,
  current: string,
): string {
  const values = valuesOf(optionOf(name));
  const others = values.filter((one) => one !== current);
  return random.pick([current, ...others, ...others, ...others]);
}
