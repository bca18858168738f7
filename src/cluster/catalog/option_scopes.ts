/** Which options a `CONFIG SET` on a forwarding port changes for the whole cluster. */

import type { OptionTable } from "../../config/options.ts";
import type { Option } from "../../config/mod.ts";

/**
 * - `cluster`: it changes what commands do, so all nodes take it.
 * - `machine`: nodes may differ on purpose. All take it only from the shared port, where
 *   a client cannot mean one of them.
 * - `node`: it names the node's addresses, files, secrets or role.
 */
export type OptionScope = "cluster" | "machine" | "node";

const CLUSTER_GROUPS = ["Data types", "Scripts and functions"];
const CLUSTER_OPTIONS =
  /^(acl|slowlog-|commandlog-|hotkeys-|latency-|lfu-|lazyfree-|maxmemory-(policy|samples|eviction-tenacity)$|client-(output|query)-buffer-limit$|cluster-(forward-parallel|transaction-fsync)$|(timeout|tcp-keepalive|proto-max-bulk-len|tracking-table-max-keys|notify-keyspace-events|sanitize-dump-payload)$)/;
const NODE_OPTIONS =
  /^(bind|port|dir|dbfilename|protected-mode|availability-zone|replicaof)$|^(tls|console|metrics|cluster|replica-(announce|priority))/;

/** `requirepass` is not an option here, but the password of the default user. */
export function scopeOf(table: OptionTable, option: Option): OptionScope {
  const { name, isImmutable, isProtected, isSensitive, noop } = option;
  if (isImmutable || isProtected || isSensitive || noop) return "node";
  if (name === "json-cache-size") return "machine";
  const isOfCluster = CLUSTER_OPTIONS.test(name) ||
    table.groups.some(({ title, options }) =>
      CLUSTER_GROUPS.includes(title) && options.includes(option)
    );
  if (isOfCluster) return "cluster";
  return NODE_OPTIONS.test(name) ? "node" : "machine";
}
