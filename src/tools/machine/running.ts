/** `aikv-cluster start`, `serve` and `stop`. */

import { AdminError } from "../cluster_admin/parts.ts";
import { isReport } from "../cluster_admin/survey.ts";
import { readSecrets } from "../common/secret_file.ts";
import { ServerError } from "../common/server.ts";
import { readyLines } from "./announcements.ts";
import { followPlan } from "./commands.ts";
import { clientPassword, SECRET_LENGTH_MIN } from "./credentials.ts";
import { FolderError } from "./errors.ts";
import { endOrphan, requireEtcd } from "./etcd_process.ts";
import type { MachineFolder } from "./folder.ts";
import { LocalCluster } from "./local_cluster.ts";
import { Machine } from "./machine.ts";
import type { ServeOptions, StartOptions } from "./options.ts";
import { type CommandParts, waitingLine } from "./parts.ts";
import { LOCAL } from "./plan.ts";
import { PlanStore } from "./plan_store.ts";
import { Readiness } from "./readiness.ts";
import { installSecrets, rotatedSecrets } from "./secrets.ts";
import { applySetup, planServe, planStart, withNodes } from "./setup.ts";

const POLL_MS = 100;
/** The failures of a node whose files or ports another process has. */
const TAKEN = /cannot start: .*(?:in use|listening)/;
/** A node that has got as far as taking those answers within this time. */
const ORPHAN_MS_MAX = 3000;

/** Runs a cluster on this machine until it is told to end, or adds nodes to one that runs. */
export async function start(
  parts: CommandParts,
  folder: MachineFolder,
  options: StartOptions,
): Promise<void> {
  const setup = planStart(parts, folder, options, parts.cores);
  if (folder.isUsed && folder.isLocked()) {
    return await extend(parts, folder, options);
  }
  await endOrphans(parts, folder);
  applySetup(parts, folder, setup);
  if (options.isInBackground) return await startInBackground(parts, folder);
  await supervise(parts, folder);
}

/** Runs one of several machines until it is told to end. */
export async function serve(
  parts: CommandParts,
  folder: MachineFolder,
  options: ServeOptions,
): Promise<void> {
  const { files, programs, etcdPath, warn } = parts;
  const given = readSecrets(files, options.secretFile, SECRET_LENGTH_MIN, 2);
  if (folder.isUsed) folder.requireMember();
  const setup = planServe(parts, folder, options, clientPassword(given[0]));
  if (setup.facts.hasEtcd) await requireEtcd(programs, etcdPath);
  if (folder.isUsed && folder.isLocked()) {
    throw new FolderError(`The machine in ${folder.path} is already running.`);
  }
  await endOrphans(parts, folder);
  const secrets = rotatedSecrets(folder, setup.facts, given);
  const current = secrets?.current ?? given;
  if (!current.includes(given[0]) && !setup.facts.plan.rollout) {
    warn(
      `The secret was rotated, and ${folder.path} has the new one. Put that into ${options.secretFile}, in case this directory is lost.`,
    );
  }
  const facts = { ...setup.facts, secrets };
  const prepare = () => installSecrets(files, folder, current);
  applySetup(parts, folder, { ...setup, facts }, prepare);
  await supervise(parts, folder);
}

async function supervise(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<void> {
  if (!folder.lock()) {
    throw new FolderError(
      `Another process has just started the cluster in ${folder.path}.`,
    );
  }
  const record = (text: string): void =>
    folder.log(new Date(parts.clock.nowMs()).toISOString(), text);
  const log = (text: string): void => {
    parts.log(text);
    record(text);
  };
  const { own } = folder.facts;
  let machine = new Machine({ ...parts, log }, folder);
  let isInterrupted = false;
  parts.onInterrupt(() => {
    isInterrupted = true;
    machine.end();
  });
  let failure = await machine.run();
  const hadOrphan = TAKEN.test(failure ?? "") &&
    await endLateOrphans(parts, folder);
  if (hadOrphan && !isInterrupted) {
    log("Stopped a node that an earlier supervisor had started.");
    machine = new Machine({ ...parts, log }, folder);
    failure = await machine.run();
  }
  if (failure !== undefined) {
    record(failure);
    folder.requireMember();
    throw new AdminError(failure);
  }
  log(own === LOCAL ? "All nodes have stopped." : "This machine has stopped.");
}

/** Has the supervisor of a running cluster add nodes. */
async function extend(
  parts: CommandParts,
  folder: MachineFolder,
  options: StartOptions,
): Promise<void> {
  const { nodes = 0, directives } = options;
  const { plan } = folder.facts;
  const isResumed = nodes === plan.change?.nodes && plan.version > 0;
  if (nodes <= plan.nodes.length && !isResumed || directives.length > 0) {
    throw new AdminError(
      `The cluster in ${folder.path} is already running. While it runs, the only possible change is to increase --nodes.`,
    );
  }
  folder.requireRunning();
  folder.requireOwn();
  await using plans = new PlanStore(parts, folder);
  const asked = await plans.update((now) => withNodes(now, options));
  await followPlan({ ...parts, say: parts.log }, folder, plans, asked);
  for (const line of readyLines(folder)) parts.log(line);
}

/** Leaves another process of this program behind, once the cluster serves. */
async function startInBackground(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<void> {
  const { onInterrupt, ownPath, log, programs, sleep } = parts;
  const program = programs.start(ownPath, {
    args: ["start", "--dir", folder.path],
    directory: folder.path,
    hasOutput: false,
  });
  onInterrupt(() => program.signal("SIGTERM"));
  const awaitNodes = async (): Promise<string | undefined> => {
    for (
      const readiness = new Readiness(parts, folder);;
      await sleep(POLL_MS)
    ) {
      const { state, line } = await readiness.look();
      if (state !== "waiting") return line;
      if (line !== undefined) log(line);
    }
  };
  const end = program.end.then(({ errorText }) => errorText.trim());
  const failure = await Promise.race([end, awaitNodes()]);
  if (failure !== undefined) throw new AdminError(failure);
  for (const line of readyLines(folder)) log(line);
}

/** Ends the nodes, and with them their supervisor. Resolves to whether any ran. */
export async function stop(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<boolean> {
  let hasRun = false;
  for (;; await parts.sleep(POLL_MS)) {
    // A machine that was removed has no nodes, but its supervisor may be ending.
    const wereThere = folder.numbers.length > 0 &&
      await shutDown(parts, folder);
    if (!wereThere && !folder.isLocked()) break;
    hasRun = true;
  }
  // Its supervisor may have been killed.
  if (folder.hasEtcdData) await endOrphan(parts, folder);
  return hasRun;
}

/** Resolves when the nodes that answer have ended, to whether there were any. */
async function shutDown(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<boolean> {
  using local = new LocalCluster(parts, folder);
  const answers = await local.askOwn();
  for (const answer of answers) {
    if (isReport(answer) || answer.isTemporary) continue;
    throw new ServerError(answer.problem);
  }
  const running = answers.filter((answer) =>
    isReport(answer) || answer.refusal !== undefined
  );
  await Promise.all(
    running.map(({ address }) =>
      local.ownConnections.at(address).call("SHUTDOWN").catch((error) => {
        // Success is not answered.
        if (!(error instanceof ServerError && error.isAbsence)) throw error;
      })
    ),
  );
  return running.length > 0;
}

/** Ends the processes that have outlived their supervisor. */
async function endOrphans(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<void> {
  if (!folder.isUsed) return;
  // Another server may be there, or the command line may be about to mend the configuration.
  await stop(parts, folder).catch(waitingLine);
}

/** A node that was still starting has escaped {@linkcode endOrphans}. Resolves to whether there was one. */
async function endLateOrphans(
  parts: CommandParts,
  folder: MachineFolder,
): Promise<boolean> {
  const endMs = parts.clock.monotonicMs() + ORPHAN_MS_MAX;
  const tryOnce = (): Promise<boolean | undefined> =>
    shutDown(parts, folder).catch((error) => void waitingLine(error));
  while (!await tryOnce()) {
    if (parts.clock.monotonicMs() > endMs) return false;
    await parts.sleep(POLL_MS);
  }
  return true;
}
