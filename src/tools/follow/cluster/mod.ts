/**
 * Moving to or from a cluster while clients go on: checks, copying, watching, and the
 * switch. A standalone server on either side counts as a cluster of one master.
 *
 * @module
 */

import {
  asServerError,
  ignoreServerError,
  Server,
  ServerError,
} from "../../common/server.ts";
import { addressText } from "../../common/address.ts";
import { count } from "../../common/words.ts";
import { checkDataKinds, highestDatabase } from "../checks.ts";
import { datatypeNotes, formOf } from "../datatypes.ts";
import { hasCatalog } from "../facts.ts";
import { cutoverProblem, printFindings } from "../finding.ts";
import { copyAll, copySettings, type NewSide, sideOfServer } from "../fixes.ts";
import { needsModuleFormat, useModuleFormat } from "../json_format.ts";
import type { MovingOptions, Risk } from "../options.ts";
import { EXIT, type Move, type MovingParts } from "../parts.ts";
import { passReceipts } from "../receipts.ts";
import { SwitchError } from "../switch.ts";
import { checkClusterCutover, checkClusters, checkMaps } from "./checks.ts";
import { Cluster } from "../../common/cluster/cluster.ts";
import { ClusterCopy, emptied } from "./cluster_copy.ts";
import { checkCompactions } from "./compactions.ts";
import {
  briefFactsOf,
  type ClusterFacts,
  clusterFactsOf,
  clusterSizeText,
  databasesOf,
} from "./facts.ts";
import { rewriteConfiguration, unfence } from "./fence.ts";
import { ClusterMetrics } from "./metrics.ts";
import { answerOrder, giveOrder, isFollowed, type Order } from "./orders.ts";
import { ClusterProgress } from "./progress.ts";
import { RdbCodec } from "./snapshot/codec.ts";
import { targetLimitsOf } from "../../common/cluster/target_limits.ts";
import { switchClusters } from "./switch.ts";
import { compareIndexes } from "../indexes.ts";

const POLL_MS = 500;
/** Commands that moving needs, and providers may forbid. */
const OLD_COMMANDS = [
  ["PSYNC", "?", "-1"],
  ["DUMP", "key"],
  ["ROLE"],
  ["CLUSTER", "NODES"],
];
const SWITCH_COMMANDS = [
  ["CLIENT", "PAUSE", "1", "WRITE"],
  ["CONFIG", "SET", "min-replicas-to-write", "0"],
];
const NEW_COMMANDS = [
  ["RESTORE", "key", "0", "payload"],
  ["CLIENT", "KILL", "ID", "1"],
  ["CONFIG", "SET", "notify-keyspace-events", "Ex"],
];

/** Moves as the options say; resolves to the exit code. */
export async function moveCluster(
  parts: MovingParts,
  options: MovingOptions,
): Promise<number> {
  using from = new Cluster(options.from, parts.connect);
  using to = new Cluster(options.to, parts.connect);
  const move = { ...parts, options, from, to };
  const { screen } = parts;

  const { isSwitching } = options;
  const problems = checkMaps(await from.refresh(), await to.refresh());
  if (problems.length > 0) {
    return printFindings(screen, problems, options)!;
  }
  const oldFacts = await clusterFactsOf(from, [
    ...OLD_COMMANDS,
    ...isSwitching ? SWITCH_COMMANDS : [],
  ]);
  const newFacts = await clusterFactsOf(to, NEW_COMMANDS);
  screen.line(`Old: ${oldFacts.name}, ${clusterSizeText(oldFacts)}`);
  screen.line(`New: ${newFacts.name}, ${clusterSizeText(newFacts)}`);
  const others = await to.ask(to.map.masters, isFollowed);
  if ([...others.values()].includes(true)) {
    return await delegate(move, oldFacts, newFacts);
  }
  const findings = [
    ...checkClusters(oldFacts, newFacts, options),
    ...from.isSingle
      ? await checkCompactions(move.open, from.endpoint, oldFacts)
      : [],
    ...datatypeNotes(oldFacts.info, newFacts.info),
  ];
  const exitCode = printFindings(screen, findings, options);
  if (exitCode !== undefined) return exitCode;
  if (!await hasCopiedSettings(move, oldFacts, newFacts)) {
    return EXIT.checkFailed;
  }
  if (needsModuleFormat(oldFacts, newFacts)) {
    await from.tell(from.nodes, useModuleFormat);
  }
  await to.tell(to.nodes, async (server) => {
    if (await unfence(server)) await rewriteConfiguration(server);
  });
  if (newFacts.info.keys > 0) await emptied(to);
  return await follow(move, oldFacts, newFacts);
}

/** A failure cannot wait for the cutover, because the relay's own settings would hide it. */
async function hasCopiedSettings(
  move: Move<Cluster>,
  old: ClusterFacts,
  fresh: ClusterFacts,
): Promise<boolean> {
  const failures = await copySettings(move, old, sideOf(move.to, fresh));
  const problem = cutoverProblem(failures, move.options);
  if (problem !== undefined) move.screen.line(problem);
  return problem === undefined;
}

function sideOf(cluster: Cluster, facts: ClusterFacts): NewSide {
  if (cluster.isSingle) return sideOfServer(cluster.endpoint, facts);
  const { masters } = cluster.map;
  const others = cluster.nodes.filter((node) => !masters.includes(node));
  return {
    facts,
    masters: masters.map((node) => cluster.endpointOf(node)),
    replicas: others.map((node) => cluster.endpointOf(node)),
  };
}

/** Another run follows, which can switch. */
async function delegate(
  move: Move<Cluster>,
  oldFacts: ClusterFacts,
  newFacts: ClusterFacts,
): Promise<number> {
  const { options, screen, open, connect, clock } = move;
  const { isSwitching, holdMs, waived, to } = options;
  const text =
    `Another aikv-follow process is already replicating to this ${move.to.noun}`;
  if (!isSwitching) {
    screen.line(
      `${text}. Add --switch to have it perform the cutover, or stop it.`,
    );
    return EXIT.checkFailed;
  }
  const findings = checkClusterCutover(oldFacts, newFacts, options);
  const exitCode = printFindings(screen, findings, options);
  if (exitCode !== undefined) return exitCode;
  screen.line(`${text}; asking it to perform the cutover.`);
  using server = new Server(to, connect);
  const order = { id: Math.floor(clock.nowMs()).toString(36), holdMs, waived };
  return await giveOrder(server, open, order, (line) => screen.line(line));
}

async function follow(
  move: Move<Cluster>,
  oldFacts: ClusterFacts,
  newFacts: ClusterFacts,
): Promise<number> {
  const { from, to, clock, open, screen } = move;
  const [oldInfo, newInfo] = [oldFacts.info, newFacts.info];
  /** Orders of other runs that have come, the first one first. */
  const orders: Order[] = [];
  const orderIds = new Set<string>();
  const copy = await ClusterCopy.start({
    clock,
    codec: await RdbCodec.start(move.readCore()),
    limits: await targetLimitsOf(to),
    open,
    from,
    to,
    isAikv: oldInfo.isAikv && newInfo.isAikv,
    form: oldInfo.isAikv && !newInfo.isAikv ? formOf(newInfo) : undefined,
    hasDatabases: databasesOf(oldFacts) > 1 || from.isSingle,
    highestDatabase: Math.max(
      ...[oldInfo, newInfo].map(highestDatabase),
    ),
    onOrder: (order) => {
      // Each node passes it on.
      if (!orderIds.has(order.id)) orders.push(order);
      orderIds.add(order.id);
    },
  });
  const running = copy.run();
  try {
    return await Promise.race([failureOf(running), watch(move, copy, orders)]);
  } finally {
    copy.close();
    await running.catch((error) => screen.line(messageOf(error)));
    await copy.restoreTarget();
    if (copy.isSwitched) await finishSettings(move).catch(ignoreServerError);
  }
}

/** The relay's own settings have been undone. They may have hidden a late change, or have been saved. */
async function finishSettings(move: Move<Cluster>): Promise<void> {
  const { from, to } = move;
  const [old, fresh] = [await clusterFactsOf(from), await clusterFactsOf(to)];
  await hasCopiedSettings(move, old, fresh);
  if (!hasCatalog(fresh)) await to.tellMasters(rewriteConfiguration);
}

/** Shows how things stand until the end of it all. */
async function watch(
  move: Move<Cluster>,
  copy: ClusterCopy,
  orders: Order[],
): Promise<number> {
  const { from, to, options, screen, clock, sleep, isInterrupted } = move;
  const { isSwitching, endsInSync } = options;
  const metrics = new ClusterMetrics(from, copy.shards, clock);
  const progress = new ClusterProgress();
  let wasInSync = false;
  const shown = new Set<string>();
  for (; !isInterrupted(); await sleep(POLL_MS)) {
    if (copy.problem !== undefined) {
      const cause = await findDataProblem(move).catch(ignoreServerError);
      throw new ServerError([copy.problem, cause ?? []].flat().join("\n"));
    }
    for (const text of copy.omissions.keys()) {
      if (!shown.has(text)) screen.line(`Warning: ${text}`);
      shown.add(text);
    }
    const shards = await metrics.ask();
    const isSettled = from.map.movingSlots === 0 &&
      to.map.movingSlots === 0;
    const status = progress.add(clock.monotonicMs(), shards, isSettled);
    screen.status(status.phase, status.lines.join("\n"));
    const order = orders[0];
    if (order !== undefined && status.isInSync) {
      orders.shift();
      const exitCode = await obey(move, copy, order);
      if (exitCode === EXIT.done) return exitCode;
      continue;
    }
    if (!status.isInSync || wasInSync) continue;
    wasInSync = true;
    const keys = shards.reduce((sum, shard) => sum + shard.keys, 0);
    const text = `In sync: the new ${to.noun} has all ${count(keys, "key")}.`;
    if (isSwitching) {
      screen.line(text);
      return await cutOver(move, copy, (line) => screen.line(line));
    }
    const problem = await findIndexProblem(move).catch(messageOf) ??
      unwaived(move, copy.omissions);
    if (problem !== undefined) {
      screen.line(`${text} It is not safe to switch. ${problem}`);
      if (endsInSync) return EXIT.notSwitched;
      continue;
    }
    const advice = await findCutoverProblem(move, false).catch(messageOf) ??
      "It is safe to switch: leave this process running, and run the same command with --switch.";
    screen.line(`${text} ${advice}`);
    if (endsInSync) return EXIT.done;
  }
  screen.line(
    `Replication to the new ${to.noun} has stopped. To start over, add --replace.`,
  );
  return wasInSync ? EXIT.done : EXIT.interrupted;
}

/** Repeats the checks, and copies users and settings if it is time. Resolves to the reason not to switch. */
async function findCutoverProblem(
  move: Move<Cluster>,
  isCutover: boolean,
): Promise<string | undefined> {
  const { from, to, options } = move;
  const [old, fresh] = [await clusterFactsOf(from), await clusterFactsOf(to)];
  const problem = cutoverProblem(
    checkClusterCutover(old, fresh, options),
    options,
  );
  if (problem !== undefined || !isCutover) return problem;
  return await copyAll(move, old, sideOf(to, fresh));
}

/** Any master knows the indexes of its whole cluster. Resolves to the reason not to switch. */
function findIndexProblem(move: Move<Cluster>): Promise<string | undefined> {
  return move.from.tellOne((from) =>
    move.to.tellOne((to) => compareIndexes({ ...move, from, to }))
  );
}

function messageOf(error: unknown): string {
  return asServerError(error).message;
}

/** The reason not to switch, unless the operator has accepted all that is left out. */
function unwaived(
  { options, to }: Move<Cluster>,
  omissions: Iterable<readonly [string, readonly Risk[]]>,
): string | undefined {
  const lines = [...omissions]
    .filter(([, risks]) => !risks.some((risk) => options.waived.has(risk)))
    .map(([text, [risk]]) => `\n  - ${text} (--waive ${risk})`);
  return lines.length === 0
    ? undefined
    : `The new ${to.noun} would lack something:${lines.join("")}`;
}

/** Data that the new side cannot hold may be written at any time up to the pause. */
async function findDataProblem(
  { from, to, options }: Move<Cluster>,
): Promise<string | undefined> {
  const fresh = await briefFactsOf(to);
  if (fresh.info.isAikv) return undefined;
  const old = await briefFactsOf(from);
  return cutoverProblem(checkDataKinds(old, fresh), options);
}

async function finishCopy(
  move: Move<Cluster>,
  copy: ClusterCopy,
): Promise<void> {
  const refusal = await copy.finish();
  const problem = unwaived(move, [
    ...copy.omissions,
    ...refusal === undefined ? [] : [[refusal, ["data"]] as const],
  ]) ?? await findDataProblem(move);
  if (problem !== undefined) throw new SwitchError(problem);
}

/** Switches as another run asks, which is told all. */
async function obey(
  move: Move<Cluster>,
  copy: ClusterCopy,
  order: Order,
): Promise<number> {
  const { options, screen, connect } = move;
  using server = new Server(options.to, connect);
  const lines: string[] = [];
  const waived = options.waived.union(order.waived);
  const ordered = {
    ...move,
    options: { ...options, holdMs: order.holdMs, waived },
  };
  const exitCode = await cutOver(ordered, copy, (line) => {
    screen.line(line);
    lines.push(line);
  });
  await answerOrder(server, order, lines.join("\n"), exitCode);
  return exitCode;
}

async function cutOver(
  move: Move<Cluster>,
  copy: ClusterCopy,
  tell: (line: string) => void,
): Promise<number> {
  const { from, to, options: { holdMs } } = move;
  let heldMs: number;
  try {
    const problem = await findIndexProblem(move) ??
      await findCutoverProblem(move, true);
    if (problem !== undefined) throw new SwitchError(problem);
    const finish = () => finishCopy(move, copy);
    heldMs = await switchClusters(
      { ...move, copy, finish },
      holdMs,
    );
  } catch (error) {
    const { message } = error instanceof SwitchError
      ? error
      : asServerError(error);
    tell(`Not switched. ${message}`);
    return EXIT.notSwitched;
  }
  copy.isSwitched = true;
  // One master with a receipt stands for its cluster.
  for (const master of from.map.masters) {
    await from.ask(
      [master],
      (old) =>
        to.ask(
          to.map.masters.slice(0, 1),
          (fresh) => passReceipts(old, fresh),
        ),
    );
  }
  tell(
    `Switched: the new ${to.noun} has all the data. Writes were paused for ${
      Math.ceil(heldMs)
    } ms.`,
  );
  tell(
    `The old ${from.noun} now rejects writes. Point your clients to ${
      addressText(to.endpoint)
    }`,
  );
  return EXIT.done;
}

/** Rejects if the other promise does. */
function failureOf(promise: Promise<void>): Promise<never> {
  return new Promise((_, reject) => promise.catch(reject));
}
