/**
 * Places the data that a node has loaded in its shard's history. The data files and the
 * shard file may be of different ages, so neither is believed about the other.
 */

import type { FoundCopy } from "../election/held_copy.ts";
import { EPOCHS_SKIPPED } from "../election/replica_role.ts";
import type { ShardNotes } from "./shard_file.ts";
import { historyOf } from "./shard_runner.ts";

/** The replication position that the data files name. */
export interface LoadedPosition {
  readonly id: string;
  readonly offset: number;
  readonly isRepaired: boolean;
}

/** A replication ID is compared with those of so many epochs on either side of a known one. */
const SEARCHED_EPOCHS_MAX = 1024;

/** The copy as the shard file describes it; undefined if the data are not part of that. */
export function notedCopy(
  { shard, saved, idle, endOffset }: ShardNotes,
  loaded: LoadedPosition,
): FoundCopy | undefined {
  const { epochs, acceptedEpoch } = saved;
  const isOf = (epoch: number) => historyOf(shard, epoch) === loaded.id;
  const index = epochs.findIndex(({ epoch }) => isOf(epoch));
  // A replica has its leader's ID before it has any effect of that leader's epoch.
  const isPart = index < 0
    ? epochs.length > 0 && isOf(acceptedEpoch) &&
      loaded.offset <= (idle?.to ?? 0)
    : loaded.offset <= (epochs[index + 1]?.offset ?? Infinity);
  // No data are the beginning of every history.
  if (!isPart && loaded.offset > 0) return undefined;
  let { offset } = loaded;
  // Pings must neither leave an intact copy behind, nor put a repaired one ahead.
  if (idle !== undefined && idle.from <= offset && offset <= idle.to) {
    offset = loaded.isRepaired ? idle.from : idle.to;
  }
  return { saved, offset, isWhole: endOffset === offset && !loaded.isRepaired };
}

/**
 * The copy as its replication ID alone describes it; undefined if that is not the shard's.
 *
 * @param latestEpoch the highest epoch that the shard is known to have had
 */
export function identifiedCopy(
  shard: string,
  latestEpoch: number,
  { id, offset }: LoadedPosition,
): FoundCopy | undefined {
  if (offset === 0) return undefined;
  for (let known = latestEpoch; known >= 0; known -= EPOCHS_SKIPPED) {
    const first = Math.max(1, known - SEARCHED_EPOCHS_MAX);
    for (let epoch = first; epoch <= known + SEARCHED_EPOCHS_MAX; epoch++) {
      if (historyOf(shard, epoch) !== id) continue;
      const epochs = [{ epoch, offset: offset - 1 }];
      const saved = { copy: "", acceptedEpoch: epoch, epochs };
      return { saved, offset, isWhole: false };
    }
  }
  return undefined;
}

/** Whether any database has a key. */
export function hasKeys(
  keyspace: { readonly databases: number; size(db: number): number },
): boolean {
  for (let db = 0; db < keyspace.databases; db++) {
    if (keyspace.size(db) > 0) return true;
  }
  return false;
}
