/**
 * The secret that the nodes of one machine share without being given one: a file
 * beside the cluster's store, which only their user may read. The first node that
 * needs it makes it.
 */

import { toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, Random } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";

const FILE_NAME = "secret";
const ONLY_OWNER = 0o600;

/**
 * The secret that is kept in a folder, made if there is none. Throws `FileError`.
 */
export function keptSecret(
  files: Files,
  folder: string,
  random: Random,
): Uint8Array {
  const path = `${folder}/${FILE_NAME}`;
  const known = readSecret(files, folder);
  if (known !== undefined) return known;
  // Whole under another name first: others may look at any moment, or make one, too.
  const temporary = `${path}.${randomId(random)}`;
  const file = files.open(temporary, {
    mode: "create-new",
    permissions: ONLY_OWNER,
  });
  try {
    file.write(toBytes(randomId(random) + randomId(random)));
    file.sync();
    files.link(temporary, path);
  } catch (error) {
    if (!(error instanceof FileError && error.code === "EEXIST")) throw error;
  } finally {
    file.close();
    files.remove(temporary);
  }
  files.syncDirectory(folder);
  return files.readFile(path);
}

/** The same, if there is one. */
export function readSecret(
  files: Files,
  folder: string,
): Uint8Array | undefined {
  try {
    return files.readFile(`${folder}/${FILE_NAME}`);
  } catch (error) {
    if (error instanceof FileError && error.code === "ENOENT") return undefined;
    throw error;
  }
}
