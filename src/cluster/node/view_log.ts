/** Lines of the log about changes in a cluster that an operator should hear of. */

import type { ClusterView } from "../topology/view.ts";
import type { Logs } from "../../monitoring/log/log.ts";

/** Nodes that fail or come back, and whether the cluster serves its clients. */
export function logChanges(
  log: Logs,
  view: ClusterView,
  before: ClusterView,
): void {
  for (const { id, health, facts } of view.nodes.values()) {
    const former = before.nodes.get(id)?.health ?? "online";
    const name = `${id} (${facts.nodename})`;
    if (health === "failed" && former !== "failed") {
      log.cluster.notice(`Marking node ${name} as failing.`);
    } else if (health === "online" && former === "failed") {
      log.cluster.notice(
        `Clear FAIL state for node ${name}: it is running again.`,
      );
    }
  }
  if (view.isOk === before.isOk) return;
  const text = `Cluster state changed: ${view.isOk ? "ok" : "fail"}`;
  if (view.isOk) log.cluster.notice(text);
  else log.cluster.warning(text);
}
