/**
 * Decides whether a server or cluster is the source of an archive. The source is whoever
 * descends from the latest backup, so of two copies of a server only one can continue.
 *
 * - A server keeps a _receipt_ of each chain and replication ID that was archived, and of
 *   each restore. Its replicas get them too.
 * - A replica without receipts has the replication history of the latest snapshot.
 * - A cluster has its ID, and those of its shards.
 *
 * An address proves little, since any machine has 127.0.0.1. It counts only where the
 * archive or the server is of a release without receipts.
 */

import { asDamage, Damage } from "../errors.ts";
import { STANDALONE } from "../words.ts";
import type { Archive } from "./archive.ts";
import { epochOf, shardOf } from "./objects.ts";
import type { Track } from "./timeline.ts";

/** The prefix of a receipt for a backup that was not taken from its holder, as after a restore. */
export const INHERITED = "inherited:";

/** A backup, by the history and the cluster that it was taken from. */
export interface Ancestor {
  /** The replication ID. */
  readonly id: string;
  readonly offset: number;
  readonly cluster: string;
}

/** What a server says of its descent, in reply to `ARCHIVE LINEAGE`. */
export interface Lineage {
  /** Its replication ID. */
  readonly id: string;
  /** Whether it has the history or the cluster of the ancestor that it was asked about. */
  readonly isDescendant: boolean;
  /** Empty outside a cluster. */
  readonly cluster: string;
  /** By the IDs of their archives. */
  readonly receipts: ReadonlyMap<string, readonly string[]>;
}

/** A server that may be the source, or a node of it. */
export interface Candidate {
  readonly address: string | undefined;
  /** The IDs of the shards of its cluster. */
  readonly shards: readonly string[];
  /** Undefined for a release without receipts. */
  readonly lineage: Lineage | undefined;
}

/** The receipt of a chain as far as it has a replication ID. A shard's ID already tells it from others. */
export function receiptOf(chain: string, id: string): string {
  return `${chain}@${shardOf(chain) === STANDALONE ? id.slice(0, 8) : ""}`;
}

/** Whether two tracks are of shards that one process backed up together. */
export function areConcurrent(a: Track, b: Track): boolean {
  return a.shard !== STANDALONE && b.shard !== STANDALONE &&
    epochOf(a.chain) === epochOf(b.chain) &&
    a.start.timeMs <= b.end.timeMs && b.start.timeMs <= a.end.timeMs;
}

/** What an archive knows of its source. */
export class Ownership {
  readonly archiveId: string;
  /** The latest snapshot. */
  ancestor: Ancestor = { id: "", offset: 0, cluster: "" };
  /** The address from which that was taken. */
  address: string | undefined = undefined;
  /** The receipt of the latest backup; undefined while the archive has none. */
  receipt: string | undefined = undefined;
  /** Whether its source was given that receipt. */
  #isChecked = false;
  /** Receipts of the source begin with one of these. */
  readonly #receipts: string[] = [];
  /** The IDs of its shards. */
  readonly #shards = new Set<string>();

  private constructor(archiveId: string) {
    this.archiveId = archiveId;
  }

  /** The source of the last of these tracks that has a snapshot. */
  static async read(
    archive: Archive,
    archiveId: string,
    tracks: readonly Track[],
  ): Promise<Ownership> {
    const ownership = new Ownership(archiveId);
    const index = tracks.findLastIndex(({ snapshots }) => snapshots.length > 0);
    if (index < 0) return ownership;
    const track = tracks[index];
    const snapshot = track.snapshots.at(-1)!;
    const [header, end] = await Promise.all([
      archive.readSnapshot(snapshot).catch(asDamage),
      archive.readSegment(track.segments.at(-1)!).catch(asDamage),
    ]);
    const { id = "", cluster } = (end instanceof Damage ? track.first : end) ??
      {};
    ownership.note(track.chain, end instanceof Damage ? "" : id, cluster);
    ownership.ancestor = {
      id,
      offset: snapshot.offset,
      cluster: cluster ?? "",
    };
    if (!(header instanceof Damage)) ownership.address = header.source;
    for (const one of tracks.filter((one) => areConcurrent(one, track))) {
      ownership.#shards.add(one.shard);
    }
    // Backups that were admitted after it, and have no snapshot yet.
    for (const { chain, first } of tracks.slice(index + 1)) {
      if (first?.cluster !== undefined) {
        ownership.#receipts.push(receiptOf(chain, ""));
      }
    }
    return ownership;
  }

  /** @param cluster as in the header of a segment */
  note(chain: string, id: string, cluster: string | undefined): void {
    this.receipt = receiptOf(chain, id);
    this.ancestor = { id, offset: 0, cluster: cluster ?? "" };
    this.#isChecked = cluster !== undefined;
    if (!this.#receipts.includes(this.receipt)) {
      this.#receipts.push(this.receipt);
    }
    if (shardOf(chain) !== STANDALONE) this.#shards.add(shardOf(chain));
  }

  /** Anyone is the source of an archive without a backup. */
  admits({ address, shards, lineage }: Candidate): boolean {
    if (this.receipt === undefined) return true;
    if (shards.some((id) => this.#shards.has(id))) return true;
    const isByAddress = (lineage === undefined || !this.#isChecked) &&
      shards.length === 0 && this.#shards.size === 0;
    if (isByAddress && address !== undefined && address === this.address) {
      return true;
    }
    if (lineage === undefined) return false;
    return lineage.isDescendant ||
      (lineage.receipts.get(this.archiveId) ?? []).some((receipt) =>
        this.#receipts.some((start) =>
          receipt.replace(INHERITED, "").startsWith(start)
        )
      );
  }
}
