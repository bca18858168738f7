/** Copies of all data in memory, made and loaded as for a replica's full sync. */

import { concatenated } from "../../src/base/byte_string.ts";
import { sleep } from "../../src/base/sleep.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { Replication } from "../../src/replication/node/replication.ts";
import type { Server } from "../../src/server/server.ts";

/** All keys, functions and indexes, as the bytes of an RDB file. */
export async function takeSnapshot(server: Server): Promise<Uint8Array> {
  const { snapshots } = server.get(Storage);
  while (
    (snapshots.isSnapshotBusy || snapshots.isLoading || !server.isSettled) &&
    !server.state.isEnding
  ) await sleep(1);
  const pieces: Uint8Array[] = [];
  const write = (bytes: Uint8Array): Promise<void> =>
    Promise.resolve(void pieces.push(bytes.slice()));
  await snapshots.startStream({ write }, { form: "aikv", content: "all" }).done;
  return concatenated(pieces);
}

/** Replaces all data. Resolves when the files have the new ones. */
export async function restoreSnapshot(
  server: Server,
  snapshot: Uint8Array,
): Promise<void> {
  const replication = server.get(Replication);
  if (server.state.followsMaster || replication.replicas.length > 0) {
    throw new Error("AiKv: cannot restore while the data are replicated");
  }
  // A former replica must not continue where it was.
  replication.changeId();
  let at = 0;
  const source = {
    totalBytes: snapshot.length,
    read(bytes: Uint8Array): number {
      const piece = snapshot.subarray(at, at + bytes.length);
      bytes.set(piece);
      at += piece.length;
      return piece.length;
    },
    close: () => {},
    whenReadable: () => Promise.resolve(),
  };
  const storage = server.get(Storage);
  const result = await storage.snapshots.replaceData(source, {
    oldData: "serve",
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  const isSaved = await storage.awaitBase();
  if (result.kind === "failed") {
    throw new Error(`AiKv: cannot restore the snapshot: ${result.reason}`);
  }
  if (!isSaved) {
    throw new Error("AiKv: the snapshot is restored, but cannot be saved");
  }
}
