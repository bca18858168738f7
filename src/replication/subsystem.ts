/** The server as a master and as a replica. */

import { Storage } from "../persistence/node/storage.ts";
import type { Subsystem } from "../server/server.ts";
import { failover } from "./commands/failover.ts";
import {
  addReplicationMetrics,
  writeReplication,
} from "./commands/info_replication.ts";
import { replicaof, slaveof } from "./commands/replicaof.ts";
import { role } from "./commands/role.ts";
import { psync, replconf, sync } from "./commands/sync.ts";
import { wait, waitaof } from "./commands/wait.ts";
import { Replication } from "./node/replication.ts";
import { addRules } from "./node/rules.ts";
import { REPLICATION_OPTIONS } from "./options.ts";

export const REPLICATION: Subsystem = {
  commands: [
    failover,
    psync,
    replconf,
    replicaof,
    role,
    slaveof,
    sync,
    wait,
    waitaof,
  ],
  options: [{ title: "Replication", options: REPLICATION_OPTIONS }],
  info: [{
    title: "Replication",
    isDefault: true,
    after: "Stats",
    write: writeReplication,
  }],
  metrics: addReplicationMetrics,
  unreadiness(server): string | undefined {
    const { master } = server.get(Replication);
    if (master === undefined || master.state === "connected") return undefined;
    if (master.refusal) return "the master has lost this replica's data";
    // A node that cannot read its cluster's state has no master for that reason.
    return server.cluster?.health.formatProblem ??
      "the link to the master is down";
  },
  attach(server): void {
    const replication = server.provide(new Replication(server));
    server.replication = replication;
    addRules(server, replication);
  },
  load(server): Promise<boolean> {
    const { appendOnly } = server.get(Storage);
    server.get(Replication).start(appendOnly.loadedPosition);
    // A log that was made from other files does not have the position yet.
    if (server.state.followsMaster) appendOnly.syncPosition();
    return Promise.resolve(true);
  },
  start(server): void {
    server.lifecycle.replicas = server.get(Replication).catchUp;
  },
  cron(server): void {
    if (server.debug.cronPaused) return;
    const replication = server.get(Replication);
    replication.check();
    replication.cronIfDue();
  },
};
