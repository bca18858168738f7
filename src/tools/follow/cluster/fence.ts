/**
 * Keeps clients from writing to a cluster that has been moved from: its masters want
 * more replicas than there are before they take a write (`min-replicas-to-write`), so
 * they answer NOREPLICAS. Reading goes on. What the setting was before stands in it.
 */

import { ifRefused, type Server } from "../../common/server.ts";

/** No cluster has so many replicas. */
const FENCE = 1_000_000_000;
const SETTING = "min-replicas-to-write";
/** A server without this one, which is in seconds, does not look at the other. */
const LAG_SETTING = "min-replicas-max-lag";
const LAG_DEFAULT = "10";

/** The setting without the fence, if there is one. */
export function unfenced(
  settings: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const value = Number(settings.get(SETTING));
  return value >= FENCE
    ? new Map([...settings, [SETTING, String(value - FENCE)]])
    : settings;
}

/** Settings that have a server refuse writes, by those that it has. */
export function fenceOf(
  settings: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const value = Number(settings.get(SETTING));
  const fenced = new Map<string, string>();
  if (settings.get(LAG_SETTING) === "0") fenced.set(LAG_SETTING, LAG_DEFAULT);
  if (value < FENCE) fenced.set(SETTING, String(FENCE + value));
  return fenced;
}

/** Has a server refuse writes. */
export async function fence(
  server: Server,
  settings: ReadonlyMap<string, string>,
): Promise<void> {
  const fenced = [...fenceOf(settings)].flat();
  if (fenced.length > 0) await server.call("CONFIG", "SET", ...fenced);
}

/** Has a server take writes again; true if it did not. */
export async function unfence(server: Server): Promise<boolean> {
  const settings = await server.settings();
  const wasFenced = Number(settings.get(SETTING)) >= FENCE;
  if (wasFenced) {
    await server.call(
      ...["CONFIG", "SET", SETTING],
      unfenced(settings).get(SETTING)!,
    );
  }
  return wasFenced;
}

/** Saves a server's settings, if it has a file that it can write. */
export async function rewriteConfiguration(server: Server): Promise<void> {
  await server.call("CONFIG", "REWRITE").catch(ifRefused(null));
}
