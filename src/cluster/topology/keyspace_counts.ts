/** The `db` lines of INFO keyspace: their sum over shards, and one node's share of it. */

/** The INFO field that has a node's own metrics if the `db` lines cover the cluster. */
const OWN_FIELD = "cluster_node_keyspace";

const LINE = /^db(\d+):keys=(\d+),expires=(\d+),avg_ttl=(\d+),subexpiry=(\d+)/;

/** The numbers of a line: database, keys, expires, average TTL and subexpiry. */
function countsOf(lines: readonly string[]): number[][] {
  return lines.flatMap((line) => {
    const match = LINE.exec(line);
    return match === null ? [] : [match.slice(1).map(Number)];
  });
}

function lineOf(
  [db, keys, expires, ttlMs, subexpiry]: readonly (number | string)[],
): string {
  return `db${db}:keys=${keys},expires=${expires},avg_ttl=${ttlMs},subexpiry=${subexpiry}`;
}

/** Adds up the lines of several shards. Average TTLs are weighted by `expires`. */
export function summedKeyspace(lines: readonly string[]): string[] {
  const sums = new Map<number, number[]>();
  for (const [db, keys, expires, ttlMs, subexpiry] of countsOf(lines)) {
    const sum = sums.get(db) ?? [0, 0, 0, 0];
    const added = [keys, expires, ttlMs * expires, subexpiry];
    sums.set(db, sum.map((value, index) => value + added[index]));
  }
  return [...sums].sort(([a], [b]) => a - b).map(
    ([db, [keys, expires, totalMs, subexpiry]]) =>
      lineOf([
        db,
        keys,
        expires,
        Math.floor(totalMs / (expires || 1)),
        subexpiry,
      ]),
  );
}

/** A node's own lines as one field: `cluster_node_keyspace:db0=12/3/5000/0`. */
export function ownKeyspaceField(lines: readonly string[]): string {
  const entries = countsOf(lines)
    .map(([db, ...metrics]) => `db${db}=${metrics.join("/")}`);
  return `${OWN_FIELD}:${entries.join()}`;
}

/** A reply to INFO with the node's own `db` lines in place of the cluster's and of that field. */
export function withOwnKeyspace(info: string): string {
  const own = new RegExp(`^${OWN_FIELD}:(.*)`, "m").exec(info)?.[1];
  if (own === undefined) return info;
  const lines = (own.match(/\d+=[\d/]+/g) ?? [])
    .map((entry) => `${lineOf(entry.split(/[=/]/))}\r\n`);
  return info.replace(new RegExp(`^(db\\d+|${OWN_FIELD}):.*\\r\\n`, "gm"), "")
    .replace(/^# Keyspace\r\n/m, (title) => title + lines.join(""));
}
