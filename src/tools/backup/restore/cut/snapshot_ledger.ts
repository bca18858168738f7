/** Reads the ledger of transactions from a snapshot, without downloading its keys. */

import { concatenated } from "../../../../base/byte_string.ts";
import {
  decodeLedger,
  LEDGER_FILE,
  LedgerCorruption,
  type LedgerEntry,
  scanHeader,
} from "../../../../persistence/mod.ts";
import type { Archive } from "../../archive/archive.ts";
import {
  RDB_FILE,
  type SnapshotName,
  snapshotName,
} from "../../archive/objects.ts";
import { Damage } from "../../errors.ts";

async function readState(
  archive: Archive,
  snapshot: SnapshotName,
): Promise<Uint8Array> {
  const { engine, files } = await archive.readSnapshot(snapshot);
  const wanted = engine === "lsm" ? LEDGER_FILE : RDB_FILE;
  const chunks: Uint8Array[] = [];
  for (const hash of files.find(({ name }) => name === wanted)?.chunks ?? []) {
    chunks.push(await archive.readChunk(hash));
    if (engine === "lsm") continue;
    const state = scanHeader(concatenated(chunks))?.ledger;
    if (state !== undefined) return state;
  }
  if (engine === "lsm") return concatenated(chunks);
  throw new Damage(snapshotName(snapshot), "has no valid RDB header");
}

/** The records at the snapshot's offset. Rejects with `Damage`. */
export async function readSnapshotLedger(
  archive: Archive,
  snapshot: SnapshotName,
): Promise<LedgerEntry[]> {
  try {
    return decodeLedger(await readState(archive, snapshot));
  } catch (error) {
    if (!(error instanceof LedgerCorruption)) throw error;
    throw new Damage(snapshotName(snapshot), `has a ${error.message}`);
  }
}
