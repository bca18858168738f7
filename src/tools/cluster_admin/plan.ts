/**
 * Decides the next step from the state of a cluster to a goal. It is a pure function of
 * one survey and remembers nothing, so a command can be killed and run again at any point.
 */

import { isIP } from "node:net";
import { rangesText, type SlotRange } from "../../base/slot_ranges.ts";
import { isOnDisk, isOnlyInMemory, isSaving } from "../common/disk.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { countOf, planTransfers, takeLast, type Transfer } from "./balance.ts";
import type { Action, Goal, Step } from "./goal.ts";
import { Layout, type Survey } from "./layout.ts";
import { evictionWarning, lackOfRoom } from "./room.ts";
import { inSyncCount, isSyncing, type Report, type Shard } from "./survey.ts";

/** Slots of one migration. A failure repeats no more than these, and progress is visible. */
const BATCH_SLOTS = 512;

/** A phase returns undefined when it has nothing left to do. */
type Phase = (layout: Layout, goal: Goal) => Step | undefined;

const PHASES: readonly Phase[] = [
  checkIdentities,
  joinCluster,
  awaitAgreement,
  awaitMasters,
  awaitBus,
  joinShards,
  assignSlots,
  awaitReplicas,
  recordPreferences,
  promotePreferred,
  migrateSlots,
  removeNodes,
  awaitService,
];

/** The first step of the first phase that is not complete. */
export function nextStep(survey: Survey, goal: Goal): Step {
  const layout = new Layout(survey);
  for (const phase of PHASES) {
    const step = phase(layout, goal);
    if (step !== undefined) return awaitStore(layout, step) ?? step;
  }
  const notes = layout.anchor.lines.filter((line) => !layout.isListed(line))
    .map((line) => layout.nameOf(line));
  return { kind: "done", notes };
}

const wait = (text: string): Step => ({ kind: "wait", text });
const refuse = (text: string): Step => ({ kind: "refuse", text });

function act(text: string, node: Report, ...words: string[]): Action {
  return { kind: "act", text, node, command: ["CLUSTER", ...words] };
}

function boundsOf(ranges: readonly SlotRange[]): string[] {
  return ranges.flatMap(({ first, last }) => [`${first}`, `${last}`]);
}

/**
 * Every change needs the store. A node accepts a migration without it, and then reports
 * it as running for as long as the store is away, which must not count as progress.
 */
function awaitStore({ listed }: Layout, step: Step): Step | undefined {
  if (step.kind === "refuse") return undefined;
  for (const { info, name } of listed) {
    const state = info.get("cluster_store_state");
    if (state === "unreachable" || state === "unwritable") {
      return wait(`the cluster store is ${state} for ${name}`);
    }
  }
}

function checkIdentities({ listed }: Layout): Step | undefined {
  const names = new Map<string, string>();
  for (const { name, self } of listed) {
    const other = names.get(self.id);
    if (other !== undefined) {
      return refuse(`${other} and ${name} are the same node`);
    }
    names.set(self.id, name);
  }
}

function joinCluster(layout: Layout): Step | undefined {
  const { anchor, listed } = layout;
  const outsiders = listed.filter(({ self }) => !layout.shardOf(self.id));
  for (const { name, lines, info } of outsiders) {
    if (lines.some(({ id }) => id === anchor.self.id)) {
      return wait(`${anchor.name} and ${name} disagree about the cluster`);
    }
    if (lines.some(({ slots }) => slots.length > 0)) {
      return refuse(
        `${name} and ${anchor.name} belong to different clusters that both own slots`,
      );
    }
    if (info.keys > 0) {
      return refuse(`${name} is not in the cluster and is not empty`);
    }
  }
  const [node] = outsiders;
  if (node === undefined) return undefined;
  const { ip, port, busPort } = anchor.self;
  // Only a node that announces a host name takes one in CLUSTER MEET. A name is used
  // only where a certificate may need it.
  const isByName = ip !== "" && node.self.ip !== "" && !isIP(node.self.ip) &&
    node.isTls;
  const place = [
    isIP(ip) || isByName ? ip : anchor.ip,
    `${port}`,
    `${busPort}`,
  ];
  return act(`Adding ${node.name} to the cluster`, node, "MEET", ...place);
}

/** Nodes learn of a change one after another, and a stale view must not be acted on. */
function awaitAgreement({ anchor, listed }: Layout): Step | undefined {
  const outline = ({ lines }: Report) =>
    lines.map(({ id, master, slots }) => `${id} ${master} ${rangesText(slots)}`)
      .sort().join();
  const expected = outline(anchor);
  const other = listed.find((report) => outline(report) !== expected);
  return other &&
    wait(`${anchor.name} and ${other.name} disagree about the cluster`);
}

function awaitMasters(layout: Layout, goal: Goal): Step | undefined {
  for (const { master, nodes, slotCount } of layout.shards) {
    if (slotCount === 0 || !master.isFailed) continue;
    const slots = `slots ${rangesText(master.slots)}`;
    const name = layout.nameOf(master);
    const isGone = nodes.every((one) => one.isFailed && !layout.isListed(one));
    if (!isGone) {
      return wait(
        `${slots} have no master since ${name} failed; the logs of the shard's other nodes say why`,
      );
    }
    if (!goal.acceptsDataLoss || !nodes.every(goal.removes)) {
      return wait(
        `${slots} are on ${name}, which is down and has no running replica. Start it with its data or, if they are lost for good, run apply or replace with --accept-data-loss yes`,
      );
    }
    const node = nodes.at(-1)!;
    const text = `Removing ${
      layout.nameOf(node)
    } and giving up the keys of ${slots}`;
    return { ...act(text, layout.anchor, "FORGET", node.id), removed: node };
  }
}

/** Nodes agree through the store even if they cannot reach each other. Goals that move no slots do not wait. */
function awaitBus(layout: Layout, goal: Goal): Step | undefined {
  if (!goal.isBalanced) return undefined;
  for (const { name, lines } of layout.listed) {
    const other = lines.find((line) =>
      !line.isConnected && !line.isFailed && layout.isListed(line)
    );
    if (other === undefined) continue;
    return wait(
      `${name} cannot reach the cluster bus of ${
        layout.nameOf(other)
      } at ${other.ip}:${other.busPort}; check that node's bind and cluster-announce-ip, and the firewall`,
    );
  }
}

function joinShards(layout: Layout): Step | undefined {
  for (const [index, reports] of layout.wanted.entries()) {
    const home = layout.homes[index];
    for (const node of home === undefined ? reports.slice(0, 1) : reports) {
      const shard = layout.shardOf(node.self.id)!;
      if (shard === home) continue;
      if (shard.master.id === node.self.id && shard.slotCount > 0) {
        // If its shard is wanted too, that shard's own nodes take over first.
        if (layout.homes.includes(shard)) continue;
        return refuse(
          `${node.name} is the master of slots ${
            rangesText(shard.master.slots)
          }, but is listed with the nodes of another shard`,
        );
      }
      if (home === undefined) {
        const text = `Detaching ${node.name} from its master for a new shard`;
        return act(text, node, "RESET", "SOFT");
      }
      const master = layout.nameOf(home.master);
      const text = `Making ${node.name} a replica of ${master}`;
      return act(text, node, "REPLICATE", home.master.id);
    }
  }
}

/** The shards that take part in balancing, the wanted ones first, and their transfers. */
function transfersOf(
  layout: Layout,
  goal: Goal,
): { shards: readonly Shard[]; transfers: readonly Transfer[] } {
  const homes = layout.homes.filter((home) => home !== undefined);
  const shards = [...new Set([...homes, ...layout.shards])];
  if (!goal.isBalanced || homes.length < layout.homes.length) {
    return { shards, transfers: [] };
  }
  const transfers = planTransfers(shards.map((shard, index) => ({
    slots: shard.master.slots,
    role: index < homes.length
      ? "share"
      : goal.drains(shard.nodes)
      ? "drain"
      : "keep",
  })));
  return { shards, transfers };
}

function assignSlots(layout: Layout, goal: Goal): Step | undefined {
  const { shards, transfers: [transfer] } = transfersOf(layout, goal);
  if (transfer === undefined || transfer.from !== undefined) return undefined;
  const { master } = shards[transfer.to];
  const node = layout.reportOf(master);
  if (node === undefined) return unreachable(layout, shards[transfer.to]);
  const text = `Assigning slots ${rangesText(transfer.slots)} to ${node.name}`;
  return act(text, node, "ADDSLOTSRANGE", ...boundsOf(transfer.slots));
}

function unreachable(layout: Layout, { master }: Shard): Step {
  return wait(`the master ${layout.nameOf(master)} cannot be reached`);
}

function awaitReplicas(layout: Layout): Step | undefined {
  for (const node of layout.listed) {
    const { info, name, self } = node;
    if (isSyncing(node)) {
      return { kind: "copy", text: `${name} is loading its shard's data` };
    }
    const { nodes } = layout.shardOf(self.id)!;
    if (nodes.some(({ id, isFailed }) => id === self.id && isFailed)) {
      return wait(`${name} answers, but the other nodes consider it failed`);
    }
    const isMaster = self.master === undefined;
    if (!isMaster && info.get("master_link_status") !== "up") {
      return wait(
        `${name} is not connected to its master; its log says why`,
      );
    }
    if (isMaster && info.get("role") !== "master") {
      return wait(`${name} has not been elected master yet`);
    }
  }
  for (const node of layout.listed) {
    const { name, self } = node;
    const { nodes } = layout.shardOf(self.id)!;
    const running = nodes.filter(({ isFailed }) => !isFailed).length;
    const inSync = inSyncCount(node);
    if (inSync < running) {
      const saving = nodes.flatMap((line) => layout.reportOf(line) ?? [])
        .find((one) => one.self.master !== undefined && isSaving(one));
      if (saving !== undefined) return awaitDisk(saving);
      return wait(
        `the shard of ${name} has ${inSync} of ${running} nodes in sync`,
      );
    }
  }
}

function awaitDisk(node: Report): Step {
  return isSaving(node)
    ? { kind: "copy", text: `${node.name} is writing its data to disk` }
    : wait(`the disk of ${node.name} lacks its data; its log says why`);
}

function recordPreferences(layout: Layout, goal: Goal): Step | undefined {
  for (const [index, reports] of layout.wanted.entries()) {
    const { first } = goal.shards[index];
    if (first !== "preferred" && first !== "recorded") continue;
    for (const node of reports) {
      const isPreferred = node.preferences.get(node.self.id);
      const isFirst = node === reports[0];
      // A node that the store does not list yet has no preference.
      if (isPreferred === undefined || isPreferred === isFirst) continue;
      const text = isFirst
        ? `Recording ${node.name} as a preferred master`
        : `Recording that ${node.name} is no longer a preferred master`;
      return act(text, node, "PREFERRED", isFirst ? "YES" : "NO");
    }
  }
}

function promotePreferred(layout: Layout, goal: Goal): Step | undefined {
  for (const [index, reports] of layout.wanted.entries()) {
    const home = layout.homes[index];
    if (home === undefined) continue;
    const members = reports.filter(({ self }) =>
      layout.shardOf(self.id) === home
    );
    const [node] = members;
    if (node.self.id === home.master.id) continue;
    const mustLeave = layout.isListed(home.master)
      ? !members.some(({ self }) => self.id === home.master.id)
      : goal.removes(home.master);
    const { first } = goal.shards[index];
    const isPreferred = (first === "preferred" || first === "master") &&
      node === reports[0];
    if (!mustLeave && !isPreferred) continue;
    const master = layout.nameOf(home.master);
    return act(
      `Promoting ${node.name} in place of ${master}`,
      node,
      "FAILOVER",
    );
  }
  const misplaced = layout.wanted.flatMap((reports, index) =>
    reports.filter(({ self }) =>
      layout.shardOf(self.id) !== layout.homes[index]
    )
  );
  return misplaced[0] && refuse(`${misplaced[0].name} cannot leave its shard`);
}

function awaitRoom(layout: Layout, goal: Goal): Step | undefined {
  const mastersOf = (shards: readonly (Shard | undefined)[]): Report[] =>
    shards.flatMap((shard) => layout.reportOf(shard!.master) ?? []);
  const drained = mastersOf(
    layout.shards.filter((shard) =>
      !layout.homes.includes(shard) && shard.slotCount > 0 &&
      goal.drains(shard.nodes)
    ),
  );
  const text = lackOfRoom(mastersOf(layout.homes), drained);
  if (text === undefined) return undefined;
  // Until then, the keys that have moved count twice.
  const trimming = drained.find(({ isTrimming }) => isTrimming);
  return trimming
    ? {
      kind: "copy",
      text: `${trimming.name} is deleting the keys that have moved`,
    }
    : refuse(text);
}

function migrateSlots(layout: Layout, goal: Goal): Step | undefined {
  if (!goal.isBalanced) return undefined;
  const running = layout.reports.flatMap(({ migrations }) => migrations);
  if (running.length > 0) {
    const text = `slots ${running[0].slots} are being migrated`;
    if (running.some(({ isCopying }) => isCopying)) {
      return { kind: "copy", text };
    }
    const error = running.find(({ lastError }) => lastError)?.lastError;
    return wait(error === undefined ? text : `${text}, which fails: ${error}`);
  }
  const { shards, transfers } = transfersOf(layout, goal);
  const [transfer] = transfers;
  if (transfer === undefined) return undefined;
  const open = layout.reports.find(({ self }) => self.openSlots.length > 0);
  if (open !== undefined) {
    return refuse(
      `Slot ${
        open.self.openSlots[0]
      } is open for a key-by-key migration. Complete it first: redis-cli --cluster fix ${open.name}`,
    );
  }
  const obstacle = awaitRoom(layout, goal);
  if (obstacle !== undefined) return obstacle;
  const [source, target] = [shards[transfer.from!], shards[transfer.to]];
  const node = layout.reportOf(target.master);
  if (node === undefined) return unreachable(layout, target);
  const count = Math.min(BATCH_SLOTS, countOf(transfer.slots));
  const slots = takeLast([...transfer.slots], count);
  const warning = evictionWarning(
    layout.reportOf(source.master),
    node,
    count / source.slotCount,
  );
  const text = `Moving slots ${rangesText(slots)} from ${
    layout.nameOf(source.master)
  } to ${node.name}${warning}`;
  return {
    ...act(text, node, "MIGRATION", "IMPORT", ...boundsOf(slots)),
    migration: {
      slotsLeft: countOf(transfers.flatMap(({ slots }) => slots)),
      leaving: layout.homes.includes(source)
        ? []
        : source.nodes.flatMap((line) => layout.reportOf(line) ?? []),
    },
  };
}

/** Says if the last node of a shard that writes to disk is about to erase its data. */
function volatilityWarning(
  layout: Layout,
  shard: Shard,
  node: NodeLine,
): string {
  const isVolatile = (line: NodeLine): boolean => {
    const report = layout.reportOf(line);
    return report !== undefined && isOnlyInMemory(report);
  };
  const isLast = shard.slotCount > 0 && !isVolatile(node) &&
    shard.nodes.every((one) => one.id === node.id || isVolatile(one));
  return isLast
    ? `. Warning: ${
      layout.nameOf(shard.master)
    } has neither the AOF nor save points, so a restart will lose the shard's keys`
    : "";
}

function removeNodes(layout: Layout, goal: Goal): Step | undefined {
  for (const shard of layout.shards) {
    const { master, nodes, slotCount } = shard;
    const leaving = nodes.filter((one) =>
      !layout.isListed(one) && goal.removes(one)
    );
    // Replicas go before their master, so that nobody has to be elected.
    const node = leaving.findLast(({ id }) => id !== goal.lastToLeave) ??
      leaving.at(0);
    if (node === undefined || node === master && slotCount > 0) continue;
    // The replica may have the only copy that is left.
    if (slotCount > 0) {
      const heir = layout.reportOf(master);
      if (heir === undefined) return unreachable(layout, shard);
      if (!isOnDisk(heir)) return awaitDisk(heir);
    }
    const keys = slotCount > 0 ? 0 : layout.reportOf(master)?.info.keys ?? 0;
    if (keys > 0) {
      return {
        // Keys in slots that it never owned would stay for ever.
        kind: layout.reportOf(master)!.isTrimming ? "copy" : "wait",
        text: `${layout.nameOf(master)} owns no slots but still has keys`,
      };
    }
    // A node refuses to forget its own master.
    const asked = layout.listed.find(({ self }) => self.master !== node.id) ??
      layout.anchor;
    const text = `Removing ${layout.nameOf(node)} from the cluster` +
      volatilityWarning(layout, shard, node);
    return { ...act(text, asked, "FORGET", node.id), removed: node };
  }
}

function awaitService({ listed }: Layout): Step | undefined {
  const node = listed.find(({ isClusterOk }) => !isClusterOk);
  return node && wait(`${node.name} reports that not all slots are served`);
}
