/**
 * A directory can hold an RDB file, an append-only file and an LSM store, and a server
 * loads only one of them. The others may be what the operator meant it to load, so the
 * log names them, with the reason and the remedy.
 */

import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { Server } from "../../server/server.ts";
import { CURRENT, isEmptyRdb } from "../mod.ts";
import type { PersistenceValues } from "../options.ts";

type Kind = "rdb" | "aof" | "lsm";

/** Data on disk. */
interface Source {
  readonly kind: Kind;
  readonly path: string;
  /** When it was last written, in Unix time; 0 if the platform does not say. */
  readonly modifiedMs: number;
}

/**
 * Looks at the directory before loading changes it. The result is to be called when the
 * data are loaded, and logs what was left unread. It returns whether that includes an
 * append-only file that may be the only copy of some data.
 */
export function surveyData(
  { files, keyspace, log }: Server,
  values: PersistenceValues,
): (isLogOutdated: boolean) => boolean {
  const found = findSources(files, values);
  const [rdb, aof, lsm] = (["rdb", "aof", "lsm"] as const)
    .map((kind) => found.find((source) => source.kind === kind));
  return (isLogOutdated) => {
    // A new LSM store imports what the memory engine would load.
    const loaded = (values.storageEngine === "lsm" ? lsm : undefined) ??
      (values.appendonly && !isLogOutdated ? aof : undefined) ?? rdb;
    let hasUnreadLog = false;
    const isEmpty = Array.from({ length: keyspace.databases })
      .every((_, db) => keyspace.size(db) === 0);
    for (const source of found) {
      if (source === loaded || !holdsData(files, source)) continue;
      if (source === aof && isLogOutdated) continue;
      // A snapshot is written at every shutdown, so being newer says nothing about it.
      const isNewer = source.kind !== "rdb" &&
        source.modifiedMs > (loaded?.modifiedMs ?? 0);
      const text = explain(source, loaded, values);
      if (isEmpty) log.storage.warning(`Starting empty: ${text}`);
      else if (isNewer) {
        log.storage.warning(`Starting with older data: ${text}`);
      } else log.storage.notice(text);
      hasUnreadLog ||= source === aof && (isEmpty || isNewer);
    }
    return hasUnreadLog;
  };
}

function findSources(files: Files, values: PersistenceValues): Source[] {
  const { appenddirname, appendfilename, dbfilename, lsmDir } = values;
  const sources: Source[] = [];
  const add = (kind: Kind, path: string, marker: string, written: string) => {
    if (files.stat(marker) === null) return false;
    sources.push({ kind, path, modifiedMs: modifiedMsOf(files, written) });
    return true;
  };
  add("rdb", dbfilename, dbfilename, dbfilename);
  const manifest = `${appenddirname}/${appendfilename}.manifest`;
  if (!add("aof", appenddirname, manifest, appenddirname)) {
    add("aof", appendfilename, appendfilename, appendfilename);
  }
  // The store has been opened by now, but its log is there only if it was used before.
  const isLsm = values.storageEngine === "lsm";
  add("lsm", lsmDir, `${lsmDir}/${isLsm ? "log" : CURRENT}`, `${lsmDir}/log`);
  return sources;
}

/** The time of the last write to a file, or to any file of a directory. */
function modifiedMsOf(files: Files, path: string): number {
  const stat = files.stat(path);
  if (!stat?.isDirectory) return stat?.modifiedMs ?? 0;
  try {
    return files.readDirectory(path).reduce(
      (last, name) =>
        Math.max(last, files.stat(`${path}/${name}`)?.modifiedMs ?? 0),
      0,
    );
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return 0;
  }
}

function holdsData(files: Files, { kind, path }: Source): boolean {
  try {
    return kind !== "rdb" || !isEmptyRdb(files, path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return true;
  }
}

function explain(
  { kind, path }: Source,
  loaded: Source | undefined,
  values: PersistenceValues,
): string {
  if (kind === "lsm") {
    return `the LSM store in ${path} is not loaded, because storage-engine is memory. To use it, start with storage-engine lsm`;
  }
  const isIgnored = kind === "aof" && !values.appendonly;
  const reason = isIgnored
    ? "appendonly is no"
    : `${loaded?.path} takes precedence`;
  const inTheWay = [
    ...values.storageEngine === "lsm" ? [values.lsmDir] : [],
    ...kind === "rdb" && values.appendonly ? [values.appenddirname] : [],
  ];
  const steps = [
    "run SHUTDOWN NOSAVE",
    ...inTheWay.length > 0 ? [`move ${inTheWay.join(" and ")} away`] : [],
    isIgnored ? "and start with appendonly yes" : "and start again",
  ];
  return `${path} is not loaded, because ${reason}. To load it instead, ${
    steps.join(", ")
  }`;
}
