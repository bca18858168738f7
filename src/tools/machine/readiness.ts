/** Whether a machine's nodes serve and are replicated, and if not, why. */

import { anchorOf } from "../cluster_admin/layout.ts";
import {
  inSyncCount,
  isReport,
  isSyncing,
  type Report,
  shardsOf,
} from "../cluster_admin/survey.ts";
import {
  lostLine,
  notReadyLine,
  PROTECTED_MODE,
  refusesAnnouncedAddress,
} from "./announcements.ts";
import type { MachineFolder } from "./folder.ts";
import { LocalCluster } from "./local_cluster.ts";
import type { Access } from "./parts.ts";

/** After so long somebody wants to know what is being waited for. */
const PATIENCE_MS = 10_000;
/** Replication that is down for so long is reported as broken. */
const DOWN_MS_MAX = 30_000;
/** The obstacles of a change that only a decision removes. */
const NEEDS_OPERATOR = /--accept-data-loss|delete its directory/;

/** The result of one look at the nodes. */
export interface Verdict {
  /** `broken`: waiting is unlikely to help. */
  readonly state: "ready" | "waiting" | "broken";
  /** For people: why it is broken, and now and then what is being waited for. */
  readonly line?: string;
  readonly haveAllAnswered: boolean;
  /** A node has come back empty, and can copy its shard's data. */
  readonly needsRepair?: boolean;
}

/** What is wrong with a node's replication; it follows the node's name in a sentence. */
export function replicationProblem(report: Report): string | undefined {
  const { info, lines, self } = report;
  const isMaster = self.master === undefined;
  if (!isMaster && info.get("master_link_status") !== "up") {
    return "is not connected to its master";
  }
  const { nodes = [] } =
    shardsOf(lines).find(({ nodes }) => nodes.includes(self)) ?? {};
  const replicas = nodes.filter(({ isFailed }) => !isFailed).length - 1;
  const inSync = Math.max(inSyncCount(report) - 1, 0);
  return inSync < replicas
    ? `has ${inSync} of its shard's ${replicas} replicas in sync`
    : undefined;
}

/** Whether a node is in a shard that owns slots. */
export function isServing({ lines, self }: Report): boolean {
  return shardsOf(lines).some(({ nodes, slotCount }) =>
    slotCount > 0 && nodes.includes(self)
  );
}

/** A node that has just started may not have read the store. */
function isOutsider({ lines, self, info }: Report): boolean {
  return lines.length === 1 && self.slots.length === 0 &&
    info.get("cluster_store_state") === "available";
}

function haveEveryShard(reports: readonly Report[]): boolean {
  const ids = reports.map(({ self }) => self.id);
  const shards = shardsOf(anchorOf(reports).lines)
    .filter(({ slotCount }) => slotCount > 0);
  return shards.length > 0 &&
    shards.every(({ nodes }) => nodes.some(({ id }) => ids.includes(id)));
}

function isCopying(report: Report): boolean {
  return isSyncing(report) ||
    /state=(?:wait_bgsave|send_bulk)/.test(report.info.text);
}

/** Follows one start of a machine or of a node. */
export class Readiness {
  readonly #access: Access;
  readonly #folder: MachineFolder;
  #toldMs: number;
  /** What is wrong, and since when. */
  #trouble = { text: "", sinceMs: 0 };

  constructor(access: Access, folder: MachineFolder) {
    this.#access = access;
    this.#folder = folder;
    this.#toldMs = access.clock.monotonicMs();
  }

  async look(): Promise<Verdict> {
    // A change that ends after the nodes were asked is seen as under way.
    const { change, progress } = this.#folder.facts.plan;
    using local = new LocalCluster(this.#access, this.#folder);
    const answers = await local.askOwn();
    const reports = answers.filter(isReport);
    for (const answer of answers) {
      if (!isReport(answer)) return this.#waiting(answer.problem, false);
    }
    const outsider = reports.find(isOutsider);
    if (outsider !== undefined && change === undefined) {
      return this.#lost(local, outsider, reports);
    }
    const unserved = reports.find(({ isClusterOk }) => !isClusterOk);
    const isChanging = change !== undefined &&
      (local.isOnOneMachine || !reports.every(isServing));
    if (unserved !== undefined && !isChanging) {
      const text = `${unserved.name} reports that not all slots are served`;
      return this.#waiting(text, true);
    }
    const lagging = reports.find(replicationProblem);
    if (lagging !== undefined) return this.#lagging(local, lagging, reports);
    if (!isChanging) return { state: "ready", haveAllAnswered: true };
    const [, text = "the cluster is being formed or changed"] =
      /^Waiting: (.*)\.$/.exec(progress.lines.at(-1) ?? "") ?? [];
    if (!NEEDS_OPERATOR.test(text) || this.#troubleMs(text) < PATIENCE_MS) {
      return this.#waiting(text, true);
    }
    const line = `The nodes are running, but ${text}.`;
    return { state: "broken", line, haveAllAnswered: true };
  }

  #waiting(text: string, haveAllAnswered: boolean): Verdict {
    const nowMs = this.#access.clock.monotonicMs();
    this.#troubleMs(text);
    const isDue = nowMs - this.#toldMs > PATIENCE_MS;
    if (isDue) this.#toldMs = nowMs;
    const line = isDue ? `Still waiting: ${text}.` : undefined;
    return { state: "waiting", line, haveAllAnswered };
  }

  /** The time for which just this has been wrong. */
  #troubleMs(text: string): number {
    const nowMs = this.#access.clock.monotonicMs();
    if (text !== this.#trouble.text) this.#trouble = { text, sinceMs: nowMs };
    return nowMs - this.#trouble.sinceMs;
  }

  #lost(local: LocalCluster, node: Report, all: readonly Report[]): Verdict {
    const text = `${node.name} is not in the cluster`;
    const hasSource = !local.isOnOneMachine || haveEveryShard(all);
    const needsRepair = hasSource && node.info.keys === 0;
    if (needsRepair || this.#troubleMs(text) < PATIENCE_MS) {
      return { ...this.#waiting(text, true), needsRepair };
    }
    const line = lostLine(local, node.name);
    return { state: "broken", line, haveAllAnswered: true };
  }

  #lagging(local: LocalCluster, node: Report, all: readonly Report[]): Verdict {
    const text = `${node.name} ${replicationProblem(node)}`;
    if (all.some(isCopying)) {
      return this.#waiting(`${text}, while data are being copied`, true);
    }
    const isRefused = refusesAnnouncedAddress(local.nodes[0].settings);
    if (!isRefused && this.#troubleMs(text) < DOWN_MS_MAX) {
      return this.#waiting(text, true);
    }
    const line = notReadyLine(isRefused ? `${text}: ${PROTECTED_MODE}` : text);
    return { state: "broken", line, haveAllAnswered: true };
  }
}
