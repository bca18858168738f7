/** The server's side of `aikv-backup`, which archives the replication stream and the LSM store. */

import type { InfoOutput } from "../framework/info_text.ts";
import type { Services } from "../framework/services.ts";
import { labels, type MetricsText } from "../monitoring/metrics_text.ts";
import { Replication } from "../replication/node/replication.ts";
import type { Subsystem } from "../server/server.ts";
import { archive } from "./commands/archive.ts";
import { Archiving } from "./node/archiving.ts";
import { BACKUP_OPTIONS } from "./options.ts";

export const BACKUP: Subsystem = {
  commands: [archive],
  options: [{ title: "Replication", options: BACKUP_OPTIONS }],
  info: [{ title: "Replication", isDefault: true, write: writeBackup }],
  metrics: addBackupMetrics,
  attach(server): void {
    server.provide(new Archiving(server, server.get(Replication).output));
  },
  cron(server): void {
    if (!server.debug.cronPaused) server.get(Archiving).cron();
  },
};

/** There are none until `aikv-backup` has connected. */
function writeBackup(out: InfoOutput, services: Services): void {
  const { holds, heldBytes, lastBackup } = services.get(Archiving).figures;
  if (holds === 0 && lastBackup === undefined) return;
  const ageSeconds = lastBackup === undefined
    ? -1
    : Math.floor(lastBackup.ageMs / 1000);
  out.field("backup_holds", holds);
  out.field("backup_pending_bytes", heldBytes);
  out.field("backup_age_seconds", ageSeconds);
}

function addBackupMetrics(
  text: MetricsText,
  services: Services,
): void {
  const { figures } = services.get(Archiving);
  text.gauge(
    "aikv_backup_pending_bytes",
    "Bytes of writes that the server keeps until aikv-backup has archived them.",
    figures.heldBytes,
  );
  const last = figures.lastBackup;
  if (last === undefined) return;
  text.add(
    "aikv_backup_age_seconds",
    "gauge",
    "Age of the latest point in time that aikv-backup can restore.",
    [{
      labels: labels({ mode: last.isContinuous ? "continuous" : "once" }),
      value: last.ageMs / 1000,
    }],
  );
}
