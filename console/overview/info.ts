/** Replies of INFO and of LATENCY HISTOGRAM, as numbers. */

import type { Reply } from "../session.ts";

/** The fields of INFO by their names. */
export type Info = ReadonlyMap<string, string>;

export function parseInfo(text: string): Info {
  const fields = new Map<string, string>();
  for (const line of text.split("\r\n")) {
    const colon = line.indexOf(":");
    if (colon > 0) fields.set(line.slice(0, colon), line.slice(colon + 1));
  }
  return fields;
}

/** A field as a number; 0 if there is none. */
export function numberOf(info: Info, name: string): number {
  return Number(info.get(name) ?? 0);
}

/** Whether the server runs with `storage-engine lsm`; needs the section `lsm`. */
export function hasLsmEngine(info: Info): boolean {
  return info.has("lsm_file_bytes");
}

/** The policy under which keys are evicted, with its database if that has one of its own. */
export function evictionPolicyOf(info: Info): string | undefined {
  const policies = info.get("aikv_maxmemory_policies");
  if (policies === undefined) return info.get("maxmemory_policy");
  const evicting = policies.split(",").map((one) => one.split("="))
    .filter(([, policy]) => policy !== "noeviction")
    .map(([db, policy]) => db === "default" ? policy : `${policy} in ${db}`);
  return evicting.length === 0 ? "noeviction" : evicting.join(" or ");
}

/** One number of a field such as `calls=3,usec=9`. */
export function partOf(field: string, name: string): number {
  const match = new RegExp(`(?:^|,)${name}=([\\d.]+)`).exec(field);
  return Number(match?.[1] ?? 0);
}

/** Calls of each command since the server was started. */
export function callsByCommand(info: Info): ReadonlyMap<string, number> {
  const calls = new Map<string, number>();
  for (const [name, field] of info) {
    if (!name.startsWith("cmdstat_")) continue;
    calls.set(name.slice("cmdstat_".length), partOf(field, "calls"));
  }
  return calls;
}

/** How many calls took at most so many microseconds: by the upper ends of the classes. */
export type Durations = ReadonlyMap<number, number>;

/** Calls of all commands by their duration; each class without those below it. */
export function durationsOf(reply: Reply): Durations {
  const counts = new Map<number, number>();
  if (!(reply instanceof Map)) return counts;
  for (const command of reply.values()) {
    const histogram = command instanceof Map && command.get("histogram_usec");
    if (!(histogram instanceof Map)) continue;
    let below = 0;
    for (const [end, total] of histogram as Map<number, number>) {
      counts.set(end, (counts.get(end) ?? 0) + total - below);
      below = total;
    }
  }
  return counts;
}

/** Microseconds within which a share of the calls between two moments was done. */
export function percentiles(
  before: Durations,
  after: Durations,
  shares: readonly number[],
): (number | null)[] {
  const classes = [...after].map(([end, count]) =>
    // After CONFIG RESETSTAT there are fewer than before.
    [end, Math.max(0, count - (before.get(end) ?? 0))] as const
  ).sort(([a], [b]) => a - b);
  const total = classes.reduce((sum, [, count]) => sum + count, 0);
  return shares.map((share) => {
    let seen = 0;
    for (const [end, count] of classes) {
      seen += count;
      if (count > 0 && seen >= share * total) return end;
    }
    return null;
  });
}
