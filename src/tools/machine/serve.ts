/**
 * `aikv-cluster serve`: the same command on each of several machines brings up a master, its
 * replicas, and the etcd in which they agree.
 *
 * @module
 */

import { AdminError } from "../cluster_admin/parts.ts";
import { addressText } from "../common/address.ts";
import { readSecrets } from "../common/secret_file.ts";
import { FolderError } from "../local_cluster/errors.ts";
import { endOrphans, logOf } from "../local_cluster/mod.ts";
import {
  clientPassword,
  credentialsOf,
  SECRET_LENGTH_MIN,
} from "./credentials.ts";
import { endOrphan, requireEtcd } from "./etcd_supervisor.ts";
import { MachineFolder } from "./folder.ts";
import { Machine } from "./machine.ts";
import type { ServeOptions } from "./options.ts";
import { type CommandParts, connectionsOf } from "./parts.ts";
import { configure, hasWrongEtcd, plannedFacts } from "./setup.ts";

/** Runs this machine until it is told to end. */
export async function serve(
  parts: CommandParts,
  options: ServeOptions,
): Promise<void> {
  const { files, network, printError } = parts;
  const secrets = readSecrets(files, options.secretFile, SECRET_LENGTH_MIN, 2);
  const folder = new MachineFolder(files, options.directory);
  const { cluster } = folder;
  const setup = { files, network, folder, warn: printError };
  const facts = plannedFacts(setup, options);
  if (facts.hasEtcd) await requireEtcd(parts.programs, parts.etcdPath);
  const isRunning = new FolderError(
    `The machine in ${folder.path} is already running.`,
  );
  if (cluster.isUsed) {
    if (cluster.isLocked()) throw isRunning;
    await endOrphans(parts, cluster);
    if (hasWrongEtcd(folder, facts)) await stopEtcd(parts, folder.path);
  }
  configure(setup, options, facts, secrets);
  if (!cluster.lock()) throw isRunning;
  cluster.noteJoined(1);
  const log = logOf(parts, cluster);
  const credentials = facts.hasEtcd
    ? credentialsOf(secrets, facts.own.host)
    : undefined;
  if (credentials !== undefined) folder.writeCredentials(credentials);
  const machine = new Machine({
    host: { ...parts, log },
    folder,
    connections: connectionsOf(parts, cluster.nodes[0]),
    http: credentials && parts.openHttpClient(credentials),
    readyLines: readyLines(folder, secrets),
  });
  parts.onInterrupt(() => machine.end());
  log(`Starting ${addressText(facts.own)} in ${folder.path}`);
  const failure = await machine.run();
  if (failure !== undefined) {
    cluster.log(new Date(parts.clock.nowMs()).toISOString(), failure);
    throw new AdminError(failure);
  }
  log("This machine has stopped.");
}

/** Completes `stop` for a machine whose supervisor was killed. */
export async function stopEtcd(
  parts: CommandParts,
  directory: string,
): Promise<void> {
  const folder = new MachineFolder(parts.files, directory);
  if (folder.hasEtcdData) await endOrphan(parts, folder.facts.own);
}

function readyLines(
  folder: MachineFolder,
  secrets: readonly string[],
): string[] {
  const [{ settings }] = folder.cluster.nodes;
  const { port, clusterSentinelPort, clusterSentinelName } = settings;
  const sentinel = clusterSentinelPort === 0
    ? ""
    : `, or ask port ${clusterSentinelPort} for ${clusterSentinelName} as they would ask Sentinel`;
  const isDerived = secrets.map(clientPassword)
    .includes(settings.requirepass ?? "");
  return [
    `Ready. Clients connect to port ${port}${sentinel}.`,
    ...isDerived ? [`Their password is in ${folder.defaultsPath}`] : [],
  ];
}
