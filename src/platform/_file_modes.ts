/** Who may use the files and directories that AiKv creates or replaces. */

import fs from "node:fs";
import { dirname } from "node:path";

const SET_GROUP_ID = 0o2000;
const ALL_BITS = 0o777;
const GROUP_BITS = 0o070;
const OWNER_BITS = 0o700;
const EXECUTE_BITS = 0o111;

/** Undefined if there is nothing, or nothing that this process may look at. */
function statOf(path: string): fs.Stats | undefined {
  try {
    return fs.statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/**
 * The mode of a new directory, before the umask. It is for its owner alone, unless its
 * parent has the setgid bit, which is how a directory is shared with a group.
 */
export function newDirectoryMode(path: string): number {
  const above = dirname(path);
  const parent = statOf(above);
  if (parent === undefined && above !== path) return newDirectoryMode(above);
  const isShared = ((parent?.mode ?? 0) & SET_GROUP_ID) !== 0;
  return isShared ? OWNER_BITS | GROUP_BITS : OWNER_BITS;
}

/** {@linkcode newDirectoryMode} for a file. */
export function newFileMode(path: string): number {
  return newDirectoryMode(path) & ~EXECUTE_BITS;
}

/** Whether a change of attributes was permitted. Some file systems have none. */
function isPermitted(change: () => void): boolean {
  try {
    change();
    return true;
  } catch {
    return false;
  }
}

/** Gives a file the mode, owner and group of the one that it is about to replace, if any. */
export function inheritAccess(path: string, replaced: string): void {
  const old = statOf(replaced);
  const own = old?.isFile() ? statOf(path) : undefined;
  if (old === undefined || own === undefined) return;
  const hasGroup = own.gid === old.gid ||
    isPermitted(() => fs.chownSync(path, own.uid, old.gid));
  // The permissions of the old group are not for another one.
  const mode = old.mode & (hasGroup ? ALL_BITS : ALL_BITS & ~GROUP_BITS);
  if (mode !== (own.mode & ALL_BITS)) {
    isPermitted(() => fs.chmodSync(path, mode));
  }
  if (own.uid !== old.uid) {
    isPermitted(() =>
      fs.chownSync(path, old.uid, hasGroup ? old.gid : own.gid)
    );
  }
}
