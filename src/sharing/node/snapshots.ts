/** Copies of all data in memory, made and loaded as for a replica's full sync. */

import { concatenated } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import { replaceFile } from "../../base/replace_file.ts";
import { sleep } from "../../base/sleep.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../../replication/node/replication.ts";
import type { Server } from "../../server/server.ts";

/** Has the data of a database without a log, from one owner to the next. */
export const BEQUEST = "aikv.handover";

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

function hasNoLog(server: Server): boolean {
  const { engine, options } = server.get(Storage);
  return engine === undefined && !options.appendonly;
}

/** Leaves the data to the next owner, if no log has them. No command may run meanwhile. */
export async function writeBequest(server: Server): Promise<void> {
  // A script that has outlasted the time for closing has left the data half changed.
  if (!hasNoLog(server) || !server.isSettled) return;
  const temporary = { path: `${BEQUEST}.new` };
  replaceFile(server.files, BEQUEST, await takeSnapshot(server), temporary);
}

/** Loads what the last owner has left, if anything. */
export async function loadBequest(server: Server): Promise<void> {
  const { files } = server;
  if (!hasNoLog(server) || files.stat(BEQUEST) === null) return;
  await restoreSnapshot(server, files.readFile(BEQUEST));
}

/** Such data are for the direct successor alone. */
export function discardBequest({ files }: Server): void {
  try {
    if (files.stat(BEQUEST) !== null) files.remove(BEQUEST);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}
