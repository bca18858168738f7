/** Snapshots, the append-only file and the LSM engine. */

import type { Subsystem } from "../server/server.ts";
import { bgrewriteaof } from "./commands/bgrewriteaof.ts";
import {
  addRollbackMetrics,
  writePersistence,
} from "./commands/info_durability.ts";
import { addLsmMetrics, writeLsm } from "./commands/info_lsm.ts";
import { lsm } from "./commands/lsm.ts";
import { bgsave, lastsave, save } from "./commands/save.ts";
import { openEngine } from "./node/lsm_start.ts";
import { dropOrphanedRecords } from "./node/orphaned_records.ts";
import {
  baseRule,
  busyLogRule,
  diskRules,
  engineRules,
  loadingRules,
  snapshotRule,
} from "./node/rules.ts";
import { Storage } from "./node/storage.ts";
import { PERSISTENCE_OPTIONS } from "./options.ts";

export const PERSISTENCE: Subsystem = {
  commands: [bgrewriteaof, bgsave, lastsave, lsm, save],
  options: [
    { title: "Storage engine, RDB and AOF", options: PERSISTENCE_OPTIONS },
  ],
  info: [
    {
      title: "Persistence",
      isDefault: true,
      after: "Memory",
      write: writePersistence,
    },
    {
      title: "LSM",
      isDefault: true,
      after: "Latencystats",
      isPresent: ({ engine }) => engine.evictsToDisk,
      write: writeLsm,
    },
  ],
  metrics(text, services): void {
    addRollbackMetrics(text, services);
    addLsmMetrics(text, services);
  },
  unreadiness(server): string | undefined {
    if (server.state.isLoading) return "loading data";
    if (server.get(Storage).diskText === undefined) return undefined;
    return "writes are refused after a disk error";
  },
  attach(server): void {
    const storage = server.provide(new Storage(server));
    server.admission.add(
      ...diskRules(server, storage),
      baseRule(server, storage),
      busyLogRule(server, storage),
      ...loadingRules(server, storage),
      snapshotRule(server, storage),
      ...engineRules(server, storage),
    );
    server.config.of(PERSISTENCE_OPTIONS).onChange(
      ["appendfsync", "save", "stop-writes-on-bgsave-error"],
      () => {
        server.updateAdmission();
        return null;
      },
    );
    server.events.on("flushedAll", () => storage.snapshots.saving.flushedAll());
  },
  open: (server, platform) => openEngine(server, server.get(Storage), platform),
  load: (server) => server.get(Storage).load(),
  start(server): void {
    const { appendOnly, snapshots } = server.get(Storage);
    server.lifecycle.saver = snapshots.saving;
    server.lifecycle.isExitPremature = () => appendOnly.control.expectsBase;
    // It closes the log, so checks that may refuse the exit are added in `open`.
    server.lifecycle.beforeExit((isForced) => appendOnly.prepareExit(isForced));
  },
  // Without the base, the exit would be refused and the signal forgotten.
  delaysShutdown: (server) =>
    !server.lifecycle.signalWords.includes("force") &&
    server.get(Storage).appendOnly.control.delaysExit(),
  cron(server): void {
    const { appendOnly, ledger, repair, rollback, snapshots } = server.get(
      Storage,
    );
    const { debug, state } = server;
    appendOnly.cron();
    repair.updateMarks();
    rollback.cron();
    if (debug.cronPaused || state.isScriptBusy || state.isLoading) return;
    dropOrphanedRecords(server, ledger);
    snapshots.saving.cron();
  },
};
