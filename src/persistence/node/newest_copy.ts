/**
 * A directory can hold an RDB file, an append-only file and an LSM store. A start loads
 * the newest of them, or refuses and names the way out. The order comes from the notes
 * beside each log (coverage.ts, retirement.ts), never from the times of files.
 *
 * Every function throws `AofError` after it has logged a refusal, or `FileError`.
 */

import { directoryOf } from "../../base/path.ts";
import type { Server } from "../../server/server.ts";
import { Coverage } from "../aof/coverage.ts";
import { lockName } from "../aof/directory.ts";
import { Retirement } from "../aof/retirement.ts";
import { AofDirectory, AofError, CURRENT } from "../mod.ts";
import { PERSISTENCE_OPTIONS } from "../options.ts";

/** The parts of a server that the choice depends on. */
type Parts = Pick<Server, "config" | "files" | "log">;

function refuse({ log }: Parts, reason: string): never {
  log.storage.warning(`Cannot start: ${reason}`);
  throw new AofError(reason);
}

/** The path of the memory engine's log, if there is one. Before Redis 7.0 it was a single file. */
function findLog({ config, files }: Parts): string | undefined {
  const { appenddirname, appendfilename } =
    config.of(PERSISTENCE_OPTIONS).values;
  if (files.stat(`${appenddirname}/${appendfilename}.manifest`)) {
    return appenddirname;
  }
  return files.stat(appendfilename)?.isFile ? appendfilename : undefined;
}

function isInUse(directory: AofDirectory): boolean {
  const name = lockName(directory.prefix);
  if (!directory.exists(name)) return false;
  const file = directory.files.open(directory.path(name), { mode: "append" });
  try {
    return !file.tryLock();
  } finally {
    file.close();
  }
}

/** Refuses a log with writes after the last file that its manifest lists, or without a manifest. */
export function refuseUnlistedFiles(
  parts: Parts,
  directory: AofDirectory,
): void {
  const { files, manifest, prefix } = directory;
  const folder = directoryOf(directory.path(prefix));
  if (!files.stat(folder)?.isDirectory) return;
  // A log that was off, or whose first manifest was on its way, has promised nothing.
  const signs = [`${prefix}.retired`, `temp-next-${prefix}.manifest`];
  if (signs.some((name) => directory.exists(name))) return;
  const unlisted = files.readDirectory(folder).filter((name) => {
    const suffix = name.startsWith(prefix) ? name.slice(prefix.length) : "";
    const sequence = Number(/^\.(\d+)\.incr\.aof$/.exec(suffix)?.[1]);
    return sequence > manifest.incrSequence && directory.sizeOf(name) > 0;
  });
  if (unlisted.length === 0) return;
  refuse(
    parts,
    `${folder} has writes in ${
      unlisted.join(", ")
    }, which ${prefix}.manifest does not list or is missing. To load them, restore the manifest. To start without them, move those files away.`,
  );
}

/** The memory engine cannot read a store, which has imported whatever was there before it. */
export function refuseUnreadStore(parts: Parts): void {
  const { dbfilename, lsmDir } = parts.config.of(PERSISTENCE_OPTIONS).values;
  if (parts.files.stat(`${lsmDir}/${CURRENT}`) === null) return;
  refuse(
    parts,
    `${lsmDir} holds an LSM store, but storage-engine is memory. To load the store, start with 'storage-engine lsm'. To leave that engine, run SHUTDOWN SAVE there, which writes ${dbfilename}, and move ${lsmDir} and any older append-only file away.`,
  );
}

/** The paths of the copies that an LSM store must be newer than. */
export function copiesBesideStore(parts: Parts): string[] {
  const { dbfilename } = parts.config.of(PERSISTENCE_OPTIONS).values;
  const log = findLog(parts);
  return log === undefined ? [dbfilename] : [dbfilename, log];
}

/** Refuses a copy that has appeared or changed since the store was last open. */
export function refuseCopiesBesideStore(
  parts: Parts,
  coverage: Coverage,
): void {
  const { lsmDir } = parts.config.of(PERSISTENCE_OPTIONS).values;
  for (const path of copiesBesideStore(parts)) {
    if (parts.files.stat(path) === null) continue;
    if (coverage.covers(path) === false) refuseBoth(parts, path, lsmDir);
  }
}

function refuseBoth(parts: Parts, copy: string, log: string): never {
  refuse(
    parts,
    `one of ${copy} and ${log} has been replaced or changed without the other, so either may have the data that you want. To load ${copy}, move ${log} away. To load ${log}, move ${copy} away.`,
  );
}

/**
 * Whether the memory engine's log has the data to load, rather than the RDB file.
 *
 * @param keepsLog whether this server logs its writes, with either engine
 */
export function isLogNewest(parts: Parts, keepsLog: boolean): boolean {
  const { files, log: { storage: log } } = parts;
  const { configured, table, values } = parts.config.of(PERSISTENCE_OPTIONS);
  const { dbfilename } = values;
  const path = findLog(parts);
  const directory = new AofDirectory({ files, log, settings: values });
  directory.readManifest();
  refuseUnlistedFiles(parts, directory);
  if (path === undefined) return false;
  const retirement = new Retirement(directory);
  const { status } = retirement;
  if (files.stat(dbfilename) === null) {
    if (keepsLog) return true;
    if (values.save.length > 0) return status !== "superseded";
    // A server without persistence would load the same old data at every start.
    if (status !== undefined || isInUse(directory)) return false;
    refuse(
      parts,
      `${path} holds data, but this server has neither 'appendonly yes' nor save points. To load the data, start with 'appendonly yes'. To start empty, move ${path} away or choose another 'dir'.`,
    );
  }
  if (status === "superseded") return false;
  const isCovered = new Coverage(directory).covers(dbfilename);
  if (status === "stopped" && isCovered === false) {
    // The snapshot has been replaced while it was the only persistence.
    retirement.record("superseded");
    return false;
  }
  if (status === "stopped" || isCovered) return true;
  if (isCovered === false) refuseBoth(parts, dbfilename, path);
  // Whoever wrote a log without notes preferred it only with this line.
  const option = table.find("appendonly")!.option;
  if (values.appendonly && configured.has(option)) return true;
  refuse(
    parts,
    `nothing records whether ${dbfilename} or ${path} has the newer data. To load ${dbfilename}, move ${path} away. To load ${path}, start with 'appendonly yes'.`,
  );
}
