/**
 * Moving from one cluster to another while clients go on: checks, copying, watching,
 * and the switch.
 *
 * @module
 */

import { Server, ServerError } from "../../common/server.ts";
import { count } from "../../common/words.ts";
import { highestDatabase } from "../checks.ts";
import { datatypeNotes, formOf } from "../datatypes.ts";
import { note } from "../finding.ts";
import { cutoverProblem, printFindings } from "../findings.ts";
import { needsModuleFormat, useModuleFormat } from "../json_format.ts";
import { isWaived, type MovingOptions, type Risk } from "../options.ts";
import { EXIT, type MovingParts } from "../parts.ts";
import { passReceipts } from "../receipts.ts";
import { SwitchError } from "../switch.ts";
import { checkClusterCutover, checkClusters, checkMaps } from "./checks.ts";
import { Cluster } from "../../common/cluster/cluster.ts";
import { ClusterCopy, emptied } from "./cluster_copy.ts";
import { checkCompactions } from "./compactions.ts";
import {
  type ClusterFacts,
  clusterFactsOf,
  clusterSizeText,
  databasesOf,
} from "./facts.ts";
import { unfence } from "./fence.ts";
import { ClusterMetrics } from "./metrics.ts";
import { answerOrder, giveOrder, isFollowed, type Order } from "./orders.ts";
import { ClusterProgress, type ShardMetrics } from "./progress.ts";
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
const NO_WAY_BACK = note(
  "A cluster cannot be migrated back to a standalone server, only to another cluster.",
);

/** Moves as the options say; resolves to the exit code. */
export async function moveCluster(
  parts: MovingParts,
  options: MovingOptions,
): Promise<number> {
  using from = new Cluster(options.from, parts.connect);
  using to = new Cluster(options.to, parts.connect);
  return await new ClusterMove(parts, options, from, to).run();
}

class ClusterMove {
  readonly #parts: MovingParts;
  readonly #options: MovingOptions;
  readonly #from: Cluster;
  readonly #to: Cluster;
  /** Orders of other runs that have come, the first one first. */
  readonly #orders: Order[] = [];

  constructor(
    parts: MovingParts,
    options: MovingOptions,
    from: Cluster,
    to: Cluster,
  ) {
    this.#parts = parts;
    this.#options = options;
    this.#from = from;
    this.#to = to;
  }

  async run(): Promise<number> {
    const { screen } = this.#parts;
    const { isSwitching } = this.#options;
    const from = this.#from;
    const to = this.#to;
    const problems = checkMaps(await from.refresh(), await to.refresh());
    if (problems.length > 0) {
      return printFindings(screen, problems, this.#options)!;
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
      return await this.#giveOrder(oldFacts, newFacts);
    }
    const findings = [
      ...checkClusters(oldFacts, newFacts, this.#options),
      ...from.isSingle && !to.isSingle
        ? [
          ...await checkCompactions(this.#parts.open, from.endpoint, oldFacts),
          ...NO_WAY_BACK,
        ]
        : [],
      ...datatypeNotes(oldFacts.info, newFacts.info),
    ];
    const exitCode = printFindings(screen, findings, this.#options);
    if (exitCode !== undefined) return exitCode;
    if (needsModuleFormat(oldFacts, newFacts)) {
      await from.tell(from.nodes, useModuleFormat);
    }
    await to.tell(to.nodes, unfence);
    if (newFacts.info.keys > 0) await emptied(to);
    return await this.#follow(oldFacts, newFacts);
  }

  /** Another run follows, which can switch. */
  async #giveOrder(
    oldFacts: ClusterFacts,
    newFacts: ClusterFacts,
  ): Promise<number> {
    const { screen, open, connect, clock } = this.#parts;
    const { isSwitching, holdMs, to } = this.#options;
    if (!isSwitching) {
      screen.line(
        "Another aikv-follow process is already replicating to this cluster. Add --switch to have it perform the cutover, or stop it.",
      );
      return EXIT.checkFailed;
    }
    const findings = checkClusterCutover(oldFacts, newFacts, this.#options);
    const exitCode = printFindings(screen, findings, this.#options);
    if (exitCode !== undefined) return exitCode;
    screen.line(
      "Another aikv-follow process is already replicating to this cluster; asking it to perform the cutover.",
    );
    using server = new Server(to, connect);
    const order = { id: Math.floor(clock.nowMs()).toString(36), holdMs };
    return await giveOrder(server, open, order, (text) => screen.line(text));
  }

  async #follow(
    oldFacts: ClusterFacts,
    { info: newInfo }: ClusterFacts,
  ): Promise<number> {
    const { info: oldInfo } = oldFacts;
    const { clock, open, screen } = this.#parts;
    const orderIds = new Set<string>();
    const copy = await ClusterCopy.start({
      clock,
      codec: await RdbCodec.start(this.#parts.readCore()),
      limits: await targetLimitsOf(this.#to),
      open,
      from: this.#from,
      to: this.#to,
      isAikv: oldInfo.isAikv && newInfo.isAikv,
      form: oldInfo.isAikv && !newInfo.isAikv ? formOf(newInfo) : undefined,
      hasDatabases: databasesOf(oldFacts) > 1 || this.#from.isSingle,
      highestDatabase: Math.max(
        ...[oldInfo, newInfo].map(highestDatabase),
      ),
      onOrder: (order) => {
        // Each node passes it on.
        if (!orderIds.has(order.id)) this.#orders.push(order);
        orderIds.add(order.id);
      },
    });
    const running = copy.run();
    try {
      return await Promise.race([failureOf(running), this.#watch(copy)]);
    } finally {
      copy.close();
      await running.catch((error) => {
        if (!(error instanceof ServerError)) throw error;
        screen.line(error.message);
      });
      await copy.restoreTarget();
    }
  }

  /** Shows how things stand until the end of it all. */
  async #watch(copy: ClusterCopy): Promise<number> {
    const { clock, sleep, isInterrupted, screen } = this.#parts;
    const { isSwitching, endsInSync, holdMs } = this.#options;
    const metrics = new ClusterMetrics(this.#from, copy.shards, clock);
    const progress = new ClusterProgress();
    let wasInSync = false;
    const shown = new Set<string>();
    for (; !isInterrupted(); await sleep(POLL_MS)) {
      if (copy.problem !== undefined) throw new ServerError(copy.problem);
      for (const text of copy.omissions.keys()) {
        if (!shown.has(text)) screen.line(`Warning: ${text}`);
        shown.add(text);
      }
      const shards = await metrics.ask();
      const isSettled = this.#from.map.movingSlots === 0 &&
        this.#to.map.movingSlots === 0;
      const status = progress.add(clock.monotonicMs(), shards, isSettled);
      screen.status(status.phase, status.lines.join("\n"));
      const order = this.#orders[0];
      if (order !== undefined && status.isInSync) {
        this.#orders.shift();
        const exitCode = await this.#obey(copy, order);
        if (exitCode === EXIT.done) return exitCode;
        continue;
      }
      if (!status.isInSync || wasInSync) continue;
      wasInSync = true;
      const text = inSyncText(shards);
      if (isSwitching) {
        screen.line(text);
        const problem = await this.#cutoverProblem();
        if (problem !== undefined) throw new SwitchError(problem);
        return await this.#switch(copy, holdMs, (line) => screen.line(line));
      }
      const problem = await this.#compareIndexes() ??
        this.#unwaived(copy.omissions);
      if (problem !== undefined) {
        screen.line(`${text} It is not safe to switch. ${problem}`);
        if (endsInSync) return EXIT.notSwitched;
        continue;
      }
      const advice = await this.#cutoverProblem() ??
        "It is safe to switch: leave this process running, and run the same command with --switch.";
      screen.line(`${text} ${advice}`);
      if (endsInSync) return EXIT.done;
    }
    screen.line(
      "Replication to the new cluster has stopped. To start over, add --replace.",
    );
    return wasInSync ? EXIT.done : EXIT.interrupted;
  }

  /** Repeats the checks of users, settings and kinds of data. Resolves to the reason not to switch. */
  async #cutoverProblem(): Promise<string | undefined> {
    try {
      const from = await clusterFactsOf(this.#from, []);
      const to = await clusterFactsOf(this.#to, []);
      const findings = checkClusterCutover(from, to, this.#options);
      return cutoverProblem(findings, this.#options);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      return error.message;
    }
  }

  /** Any master knows the indexes of its whole cluster. Resolves to the reason not to switch. */
  async #compareIndexes(): Promise<string | undefined> {
    const firstMaster = (cluster: Cluster): Server =>
      new Server(
        cluster.endpointOf(cluster.map.masters[0]),
        this.#parts.connect,
      );
    using from = firstMaster(this.#from);
    using to = firstMaster(this.#to);
    try {
      return await compareIndexes(this.#parts, from, to, this.#options);
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      return error.message;
    }
  }

  /** The reason not to switch, unless the operator has accepted all that is left out. */
  #unwaived(
    omissions: Iterable<readonly [string, readonly Risk[]]>,
  ): string | undefined {
    const lines = [...omissions]
      .filter(([, risks]) =>
        !risks.some((risk) => isWaived(this.#options, risk))
      )
      .map(([text, [risk]]) => `\n  - ${text} (--waive ${risk})`);
    return lines.length === 0
      ? undefined
      : `The new cluster would lack something:${lines.join("")}`;
  }

  async #finish(copy: ClusterCopy): Promise<void> {
    const refusal = await copy.finish();
    const problem = this.#unwaived([
      ...copy.omissions,
      ...refusal === undefined ? [] : [[refusal, ["data"]] as const],
    ]);
    if (problem !== undefined) throw new SwitchError(problem);
  }

  /** Switches as another run asks, which is told all. */
  async #obey(copy: ClusterCopy, order: Order): Promise<number> {
    const { screen, connect } = this.#parts;
    using server = new Server(this.#options.to, connect);
    const lines: string[] = [];
    const exitCode = await this.#switch(copy, order.holdMs, (line) => {
      screen.line(line);
      lines.push(line);
    });
    await answerOrder(server, order, lines.join("\n"), exitCode);
    return exitCode;
  }

  async #switch(
    copy: ClusterCopy,
    holdMs: number,
    tell: (line: string) => void,
  ): Promise<number> {
    const from = this.#from;
    const to = this.#to;
    let heldMs: number;
    try {
      const problem = await this.#compareIndexes();
      if (problem !== undefined) throw new SwitchError(problem);
      const finish = () => this.#finish(copy);
      heldMs = await switchClusters(
        { ...this.#parts, from, to, copy, finish },
        holdMs,
      );
    } catch (error) {
      if (!(error instanceof SwitchError)) throw error;
      tell(`Not switched. ${error.message}`);
      return EXIT.notSwitched;
    }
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
    const addresses = to.map.masters.map(({ host, port }) => `${host}:${port}`);
    tell(
      `Switched: the new cluster has all the data. Writes were paused for ${
        Math.ceil(heldMs)
      } ms.`,
    );
    tell(
      `The old ${
        from.isSingle ? "server" : "cluster"
      } now rejects writes. Point your clients to ${addresses.join(", ")}`,
    );
    return EXIT.done;
  }
}

/** Rejects if the other promise does. */
function failureOf(promise: Promise<void>): Promise<never> {
  return new Promise((_, reject) => promise.catch(reject));
}

function inSyncText(shards: readonly ShardMetrics[]): string {
  const keys = shards.reduce((sum, shard) => sum + shard.keys, 0);
  return `In sync: the new cluster has all ${count(keys, "key")}.`;
}
