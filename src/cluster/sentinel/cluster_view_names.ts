/** The connection names that get the cluster's view on a port that looks standalone. */

/** A tool sets it with `HELLO`, which needs no permission. */
export const TOOL_NAME = "aikv-tool";

/** Without that view, redis_exporter would drop the metrics on which alerts rest. */
export const CLUSTER_VIEW_NAMES: readonly string[] = [
  TOOL_NAME,
  "redis_exporter",
];
