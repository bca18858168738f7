/** The admission rules of masters and replicas. */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import {
  both,
  mayHave,
  type Verdict,
} from "../../server/execution/admission_rule.ts";
import type { Server } from "../../server/server.ts";
import { REPLICATION_OPTIONS } from "../options.ts";
import type { Replication } from "./replication.ts";

const { write: WRITE, readonly: READONLY, stale: STALE } = FLAG_BITS;

const MASTER_DOWN =
  "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
const NO_REPLICAS = "NOREPLICAS Not enough good replicas to write.";

/** Adds the rules, and has them follow their options. */
export function addRules(server: Server, replication: Replication): void {
  const { admission, pause } = server;
  const config = server.config.of(REPLICATION_OPTIONS);
  const { values } = config;
  // Before it is known who leads a shard, commands wait instead.
  const isReplica = (): boolean =>
    replication.follower.isReplica && pause.mode !== "data";
  const writes = (client: Client, entry: CommandEntry): boolean =>
    (admission.flagsOf(client, entry) & WRITE) !== 0;
  admission.add(
    {
      name: "replica that sends its clients to the master",
      phase: "routing",
      isInForce: () => server.cluster === undefined && isReplica(),
      client: (client, entry) =>
        client.followsRedirects
          ? redirection(server, replication, client, entry)
          : undefined,
    },
    {
      name: "too few replicas",
      phase: "role",
      isInForce: () =>
        values.minReplicasToWrite > 0 && values.minReplicasMaxLag > 0 &&
        !replication.follower.isReplica &&
        replication.goodReplicas < values.minReplicasToWrite,
      concerns: mayHave(WRITE),
      closesLane: "scripts",
      ...both((client, entry) =>
        writes(client, entry) ? NO_REPLICAS : undefined
      ),
      script: (_client, { flagBits }, { hasWritten }) =>
        (flagBits & WRITE) !== 0 && !hasWritten ? NO_REPLICAS : undefined,
    },
    {
      name: "replica that only its master writes",
      phase: "role",
      isInForce: () => isReplica() && values.replicaReadOnly,
      concerns: mayHave(WRITE),
      closesLane: "scripts",
      ...both((client, entry) =>
        writes(client, entry) && !isForStore(server, entry) &&
          !isDelegated(server, client, entry)
          ? errors.READ_ONLY
          : undefined
      ),
      script: (_client, { flagBits }) =>
        (flagBits & WRITE) !== 0 ? errors.READ_ONLY : undefined,
      exec: (client, entry) =>
        isUnacknowledgeable(server, client, entry)
          ? errors.READ_ONLY
          : undefined,
    },
    {
      name: "replica without its master",
      phase: "staleness",
      isInForce: () =>
        isReplica() && replication.master?.state !== "connected" &&
        !values.replicaServeStaleData,
      closesLane: "scripts",
      client: (client, entry) =>
        (admission.flagsOf(client, entry) & STALE) === 0
          ? MASTER_DOWN
          : undefined,
      script: (_client, { flagBits }) =>
        (flagBits & STALE) === 0
          ? "ERR Can not execute the command on a stale replica"
          : undefined,
    },
  );
  config.onChange([
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-read-only",
    "replica-serve-stale-data",
  ], () => {
    server.updateAdmission();
    return null;
  });
}

/** A client that asks for READONLY takes what a replica has. */
function redirection(
  { admission, pause }: Server,
  replication: Replication,
  client: Client,
  entry: CommandEntry,
): Verdict {
  const refused = client.isReadOnly ? WRITE : WRITE | READONLY;
  if ((admission.flagsOf(client, entry) & refused) === 0) return undefined;
  const { failover, master } = replication;
  // That one may not be a master yet, and would send the client back.
  if (failover !== "no-failover") return pause;
  return errors.redirect(master!.host, master!.port);
}

/** In a cluster, search definitions go to the cluster store, which a replica may write too. */
function isForStore(
  { cluster }: Server,
  { firstKey, spec }: CommandEntry,
): boolean {
  return cluster !== undefined && spec.group === "search" && firstKey === 0;
}

/** Whether the command's writes will be forwarded to the masters. */
function isDelegated(
  { cluster }: Server,
  client: Client,
  { traits }: CommandEntry,
): boolean {
  return traits.delegates && cluster?.routing.seesOneServer(client) === true;
}

/**
 * Whether EXEC must refuse a write that was queued behind REPLICAOF. Redis runs it, but no
 * replica could acknowledge it. Transactions from the master or a log have no connection.
 */
function isUnacknowledgeable(
  { clients, cluster, config }: Server,
  client: Client,
  { flagBits }: CommandEntry,
): boolean {
  return config.of(REPLICATION_OPTIONS).values.minReplicasToAcknowledge > 0 &&
    cluster === undefined &&
    (flagBits & WRITE) !== 0 && clients.connections.has(client.id);
}
