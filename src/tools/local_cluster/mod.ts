/**
 * A cluster of several nodes on one machine: `aikv-cluster` starts and stops it.
 * `src/bin/local_cluster.ts` is the program.
 *
 * @module
 */

import { AdminError } from "../cluster_admin/parts.ts";
import { lostLine, notReadyLine, readyLines } from "./announcements.ts";
import { ClusterFolder, type LocalNode } from "./folder.ts";
import type { Host } from "./host.ts";
import { NodeClient, NodeError } from "./node_client.ts";
import type { Request, StartOptions } from "./options.ts";
import { overrideCatalog } from "./overrides.ts";
import { awaitReplication } from "./replication.ts";
import { Service } from "./service.ts";
import { awaitNodes } from "./waiting.ts";

/** Parts of the world that the program takes. */
export interface LocalClusterParts extends Omit<Host, "log"> {
  /** Path of `aikv-cluster`. */
  readonly ownPath: string;
  /** Processors of the machine. */
  readonly cores: number;
  /** Writes a line for people. */
  print(line: string): void;
  /** Writes a line that says what went wrong. */
  printError(line: string): void;
  /** Calls `listener` when the user wants the program to end. */
  onInterrupt(listener: () => void): void;
}

const POLL_MS = 50;

/** Does what was asked for, or rejects with one of the errors that `runCluster` expects. */
export async function run(
  parts: LocalClusterParts,
  request: Request,
): Promise<void> {
  const folder = new ClusterFolder(parts.files, request.directory);
  if (request.command === "start") {
    return await start(parts, folder, request.options);
  }
  const hasRun = await shutDown(parts, folder);
  parts.print(hasRun ? "All nodes have stopped." : "No nodes are running.");
}

async function start(
  parts: LocalClusterParts,
  folder: ClusterFolder,
  options: StartOptions,
): Promise<void> {
  const { cores, onInterrupt, printError } = parts;
  folder.requireKind("start");
  if (folder.isUsed && folder.isLocked()) {
    return await extend(parts, folder, options);
  }
  folder.configure(options, cores);
  for (
    const line of overrideCatalog(parts.files, folder.nodes, options.directives)
  ) printError(line);
  if (options.isInBackground) return await startInBackground(parts, folder);
  if (folder.facts.joined > 0) await endOrphans(parts, folder);
  if (!folder.lock()) {
    throw new AdminError(
      `Another process has just started the cluster in ${folder.path}.`,
    );
  }
  const log = logOf(parts, folder);
  const service = new Service({ ...parts, log }, folder);
  onInterrupt(() => service.end());
  const failure = await service.run();
  if (failure !== undefined) throw new AdminError(failure);
  log("All nodes have stopped.");
}

/** Returns a function that prints a line, and adds it to the log of a locked folder. */
export function logOf(
  { clock, print }: LocalClusterParts,
  folder: ClusterFolder,
): (text: string) => void {
  return (text) => {
    print(text);
    folder.log(new Date(clock.nowMs()).toISOString(), text);
  };
}

/** Has more nodes in a cluster that runs; the process that looks after it does the rest. */
async function extend(
  parts: LocalClusterParts,
  folder: ClusterFolder,
  options: StartOptions,
): Promise<void> {
  const { cores, print, sleep } = parts;
  const { nodes = 0, directives } = options;
  if (nodes <= folder.facts.nodes || directives.length > 0) {
    throw new AdminError(
      `The cluster in ${folder.path} is already running. While it runs, the only possible change is to increase --nodes.`,
    );
  }
  const newLines = folder.followLog();
  folder.configure(options, cores);
  for (let isDone = false; !isDone; await sleep(POLL_MS)) {
    isDone = folder.facts.joined === nodes;
    for (const line of newLines()) print(line);
    if (!folder.isLocked()) throw new AdminError("The cluster has stopped.");
  }
  const waiting = { ...parts, log: print };
  const problem = await awaitReplication(waiting, folder.nodes, () => false);
  if (problem !== undefined) throw new AdminError(notReadyLine(problem));
}

/** Ends nodes that have outlived the process that looked after them. */
export async function endOrphans(
  parts: LocalClusterParts,
  folder: ClusterFolder,
): Promise<void> {
  try {
    await shutDown(parts, folder);
  } catch (error) {
    // Another server may be there, which the nodes will find in their way.
    if (!(error instanceof NodeError)) throw error;
  }
}

/** Leaves another process of this program behind, once the cluster serves. */
async function startInBackground(
  parts: LocalClusterParts,
  folder: ClusterFolder,
): Promise<void> {
  const { onInterrupt, ownPath, print, programs, sleep } = parts;
  const program = programs.start(ownPath, {
    args: ["start", "--dir", folder.path],
    directory: folder.path,
    hasOutput: false,
  });
  onInterrupt(() => program.signal("SIGTERM"));
  const serve = async () => {
    while (folder.facts.joined === 0) await sleep(POLL_MS);
    const { nodes } = folder;
    const waiting = { ...parts, log: print };
    let lost: LocalNode | undefined;
    const onLost = (node: LocalNode) => {
      // A node that is being added has yet to meet the others.
      if (nodes.indexOf(node) < folder.facts.joined) lost = node;
    };
    await awaitNodes(waiting, nodes, "cluster_state:ok", () => !!lost, onLost);
    if (lost !== undefined) return lostLine(lost, folder.path);
    const problem = await awaitReplication(waiting, nodes, () => false);
    if (problem !== undefined) return notReadyLine(problem);
    for (const line of readyLines(nodes)) print(line);
  };
  const end = program.end.then(({ errorText }) => errorText.trim());
  const failure = await Promise.race([end, serve()]);
  if (failure !== undefined) throw new AdminError(failure);
}

/** Ends nodes, and with them the process that looks after them; whether there were any. */
async function shutDown(
  parts: LocalClusterParts,
  folder: ClusterFolder,
): Promise<boolean> {
  const { nodes } = folder;
  for (let hasRun = false;; hasRun = true) {
    const wereThere = await Promise.all(
      nodes.map((node) => shutDownNode(parts, node)),
    );
    if (!wereThere.includes(true) && !folder.isLocked()) return hasRun;
    await parts.sleep(POLL_MS);
  }
}

/** Resolves when a node has ended, to whether it ran. */
async function shutDownNode(
  parts: LocalClusterParts,
  node: LocalNode,
): Promise<boolean> {
  try {
    using client = await NodeClient.connect(parts, node);
    await client.shutDown();
    return true;
  } catch (error) {
    if (error instanceof NodeError && error.isAbsence) return false;
    throw error;
  }
}
