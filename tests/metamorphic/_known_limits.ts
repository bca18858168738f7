/** Faults that need a redesign. Each entry keeps one out of the test, and goes with its fix. */

import type { SimulatedServer } from "../_support/simulation/mod.ts";
import type { Use } from "./_differences.ts";

/** Calls that a workload leaves out. */
export const KNOWN_LIMITS: Readonly<Record<string, (use: Use) => boolean>> = {
  "subscribers are counted only on the node that runs a transaction or script":
    ({ text, shards, isNested }) =>
      shards > 0 && isNested && /^(PUBSUB|PUBLISH \{a\}news)/.test(text),
};

/**
 * A command over several shards is notified by the shard that evaluates it, on copies of the
 * other keys. For its keys, the order of events and `type_changed` are therefore unreliable.
 */
export function eventsOfSpanningKey(events: readonly string[]): string[] {
  return events.filter((event) => event !== "type_changed").sort();
}

/** SCAN misses keys while slots move, so these steps wait for the end of a migration. */
export const NOT_DURING_MIGRATION: readonly string[] = ["scan of keys"];

/** Reads during a pause can exceed `maxmemory`, so the bound is not checked until it ends. */
export function mayExceedMemory({ server }: SimulatedServer): boolean {
  return server!.pause.mode !== undefined;
}
