/** Atomic slot migrations, which `CLUSTER NODES` does not show. */

import {
  byteStringOf,
  Info,
  recordsOf,
  type Server,
  ServerError,
} from "../server.ts";

const ENDED = ["success", "failed", "cancelled"];

/** Whether a node of a cluster exports or imports slots in one. */
export async function isMigrating(server: Server): Promise<boolean> {
  try {
    const info = new Info(byteStringOf(await server.call("CLUSTER", "INFO")));
    const tasks = info.get("cluster_slot_migration_active_tasks");
    if (tasks !== "") return Number(tasks) > 0;
    const jobs = await server.call("CLUSTER", "GETSLOTMIGRATIONS");
    return recordsOf(jobs).some(({ state }) => !ENDED.includes(state));
  } catch (error) {
    // A server that has neither command has no such migrations.
    if (error instanceof ServerError && !error.isAbsence) return false;
    throw error;
  }
}
