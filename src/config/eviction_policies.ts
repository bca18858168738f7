/** The values of `maxmemory-policy` and `maxmemory-db-policy`. */

import { lowerCase } from "../base/byte_string.ts";
import type { Parsed } from "./option_types.ts";

export const EVICTION_POLICIES = [
  "volatile-lru",
  "volatile-lfu",
  "volatile-random",
  "volatile-ttl",
  "volatile-lrm",
  "allkeys-lru",
  "allkeys-lfu",
  "allkeys-random",
  "allkeys-lrm",
  "noeviction",
] as const;

/** The databases that have a policy of their own, in ascending order. */
export type DatabasePolicies = ReadonlyMap<number, string>;

/** Parses words such as `1=allkeys-lru`, and adds them to those of earlier lines of a file. */
export function parseDatabasePolicies(
  args: readonly string[],
  earlier: DatabasePolicies,
): Parsed<DatabasePolicies> {
  const words = args.flatMap((arg) =>
    lowerCase(arg).match(/[^ \t-\r]+/g) ?? []
  );
  const policies = new Map<number, string>();
  for (const word of words) {
    const [, digits, policy] = /^(\d{1,10})=(.*)$/.exec(word) ?? [];
    if (digits === undefined) {
      return { error: "must be DATABASE=POLICY, such as 1=allkeys-lru" };
    }
    if (!EVICTION_POLICIES.some((one) => one === policy)) {
      const names = EVICTION_POLICIES.join(", ");
      return { error: `the policy must be one of: ${names}` };
    }
    const db = Number(digits);
    if (policies.has(db)) return { error: `database ${db} is named twice` };
    policies.set(db, policy);
  }
  // As with `save`, an empty value discards the earlier lines.
  const all = words.length === 0 ? [] : [...new Map([...earlier, ...policies])];
  return { value: new Map(all.sort(([one], [other]) => one - other)) };
}

export function formatDatabasePolicies(policies: DatabasePolicies): string {
  return [...policies].map((pair) => pair.join("=")).join(" ");
}

/** The error if a policy is for a database that the server does not have. */
export function databasePoliciesProblem(
  { databases, maxmemoryDbPolicy }: {
    readonly databases: number;
    readonly maxmemoryDbPolicy: DatabasePolicies;
  },
): string | null {
  const missing = [...maxmemoryDbPolicy.keys()].find((db) => db >= databases);
  return missing === undefined
    ? null
    : `there is no database ${missing}, because 'databases' is ${databases}`;
}
