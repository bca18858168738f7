/** The databases of a server, and descriptions of which keys a count or command covers. */

import { type Info, partOf } from "../overview/info.ts";
import type { KeyScope } from "../status/server_status.ts";
import { formatCount, formatCounted } from "./format.ts";

/** The default of `databases`, for users who may not read the option. */
const DATABASES_DEFAULT = 16;
/** Beyond this number, only databases that have keys are offered. */
const EMPTY_DATABASES_MAX = 256;

/** The number of keys in each database of this server or node that has any. */
export function keyCounts(info: Info): ReadonlyMap<number, number> {
  return new Map(
    [...info].filter(([name]) => /^db\d+$/.test(name))
      .map(([name, field]) => [Number(name.slice(2)), partOf(field, "keys")]),
  );
}

/** The entries of the database selector, which always include the selected one. */
export function databaseChoices(
  info: Info,
  scope: KeyScope,
  selected: number,
  databases = DATABASES_DEFAULT,
): { database: number; label: string }[] {
  const counts = keyCounts(info);
  const first = Array(Math.min(databases, EMPTY_DATABASES_MAX)).keys();
  return [...new Set([...first, ...counts.keys(), selected])]
    .sort((a, b) => a - b).map((database) => {
      const count = counts.get(database);
      const keys = count === undefined
        ? ""
        : scope === "server"
        ? ` (${formatCounted(count, "key")})`
        : ` (${formatCount(count)} on this node)`;
      return { database, label: `Database ${database}${keys}` };
    });
}

/** The words after a count or a description of keys; empty for a standalone server. */
export const SCOPE_WORDS: Readonly<Record<KeyScope, string>> = {
  server: "",
  node: " on this node",
  cluster: " in the whole cluster",
  unknown: " on this node (in the whole cluster if cluster-forward is on)",
};

/** The name of the overview's key count, which is the sum of INFO's. */
export function keyCountTitle(info: Info): string {
  const where = info.get("cluster_enabled") === "1" ? " on this node" : "";
  const isFirstOnly = [...keyCounts(info).keys()].every((each) => each === 0);
  return `Keys${where}${isFirstOnly ? "" : ", all databases"}`;
}
