/** Keeps a restore from giving one server the data of another by mistake. */

import type { Cluster } from "../../common/cluster/cluster.ts";
import {
  type Connect,
  ifRefused,
  ignoreServerError,
} from "../../common/server.ts";
import type { Archive } from "../archive/archive.ts";
import { isMixed, originLines, originsOf } from "../archive/origins.ts";
import {
  type Candidate,
  INHERITED,
  type Ownership,
  receiptOf,
} from "../archive/ownership.ts";
import type { Track } from "../archive/timeline.ts";
import { askNode, type SourceNode } from "../capture/source_node.ts";
import { Refusal } from "../errors.ts";
import { timeText } from "../words.ts";
import type { ChosenPoint } from "./point.ts";

function askMasters<Answer>(
  cluster: Cluster,
  connect: Connect,
  ask: (node: SourceNode) => Promise<Answer>,
): Promise<Answer[]> {
  return Promise.all(
    cluster.map.masters.map((master) =>
      askNode(cluster.endpointOf(master), connect, ask)
    ),
  );
}

/** A master of the target. */
interface Node extends Candidate {
  /** Its replication ID, and the one before its last restart or promotion. */
  readonly ids: readonly string[];
}

async function describe(
  node: SourceNode,
  { ancestor }: Ownership,
): Promise<Node> {
  const info = await node.info();
  const ids = ["master_replid", "master_replid2"].map((name) => info.get(name));
  // A Redis has no ARCHIVE command.
  const unknown = { address: undefined, shards: [], lineage: undefined };
  return { ...await node.candidate(ancestor).catch(ifRefused(unknown)), ids };
}

/** Whether a node was backed up in a track, rather than restored from it. */
function wasArchivedIn(
  { shards, lineage, ids }: Node,
  archiveId: string,
  track: Track,
): boolean {
  return shards.includes(track.shard) ||
    ids.some((id) => id === track.first?.id) ||
    (lineage?.receipts.get(archiveId) ?? []).some((one) =>
      one.startsWith(receiptOf(track.chain, ""))
    );
}

/**
 * Rejects with `Refusal` if the point may not be the one that the user has in mind. A target
 * that has never been backed up takes any archive of one source.
 */
export async function checkIdentity(
  archive: Archive,
  ownership: Ownership,
  { tracks, sources: [{ track: chosen }] }: ChosenPoint & {
    readonly tracks: readonly Track[];
  },
  cluster: Cluster,
  connect: Connect,
): Promise<void> {
  const { archiveId, ancestor } = ownership;
  const nodes = await askMasters(
    cluster,
    connect,
    (node) => describe(node, ownership),
  );
  const ownIndex = tracks.findLastIndex((track) =>
    nodes.some((node) => wasArchivedIn(node, archiveId, track))
  );
  // Against such evidence, an address counts for nothing.
  const isSource = nodes.some((node) =>
    (node.lineage === undefined && node.ids.includes(ancestor.id)) ||
    ownership.admits(ownIndex < 0 ? node : { ...node, address: undefined })
  );
  const archives = nodes.flatMap(({ lineage }) => [...lineage?.receipts ?? []]);
  const backups = archives.filter(([, receipts]) =>
    receipts.some((one) => !one.startsWith(INHERITED))
  ).map(([id]) => id);
  const refuse = async (problem: string): Promise<never> => {
    const lines = originLines(await originsOf(archive, tracks));
    const advice =
      "Choose the data that you want with --source, and --time if sources share an address. Nothing was changed.";
    const own = tracks[ownIndex];
    if (own !== undefined) {
      lines.push(`The target's own log ends at ${timeText(own.end.timeMs)}.`);
    }
    throw new Refusal([problem, ...lines, advice].join("\n"));
  };
  if (tracks.some(({ first }) => first?.cluster === undefined)) {
    const origins = await originsOf(archive, tracks);
    const isOwn = isSource && origins.at(-1)?.tracks.includes(chosen);
    if (!isOwn && isMixed(origins, tracks)) {
      await refuse("The archive has backups of several servers or clusters.");
    }
  }
  if (isSource) return;
  if (ownIndex >= 0 || backups.includes(archiveId)) {
    // The other server may have continued the target's last chain.
    const isContinued = chosen === tracks[ownIndex] &&
      ownership.receipt!.startsWith(receiptOf(chosen.chain, ""));
    if (tracks.indexOf(chosen) > ownIndex || isContinued) {
      await refuse(
        "Another server has been backed up into this archive since the target was.",
      );
    }
  } else if (backups.length > 0 && !archives.some(([id]) => id === archiveId)) {
    await refuse(
      "The target is backed up to another archive, and this one has the data of another server.",
    );
  }
}

/** Lets the target of a restore be backed up into the archive. */
export async function giveReceipts(
  { archiveId, receipt }: Ownership,
  cluster: Cluster,
  connect: Connect,
): Promise<void> {
  // The data is restored anyway, and the next backup says what to do.
  await askMasters(
    cluster,
    connect,
    (node) => node.giveReceipt(archiveId, `${INHERITED}${receipt}`),
  ).catch(ignoreServerError);
}
