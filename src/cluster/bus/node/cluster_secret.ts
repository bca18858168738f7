/** The secret by which the nodes of a cluster know each other. */

import { toBytes } from "../../../base/byte_string.ts";
import type { Files, Random } from "../../../base/interfaces.ts";
import { keptSecret } from "../secret.ts";
import type { Config } from "../../../config/mod.ts";

/** Parts of the server that know of the secret. */
export interface SecretParts {
  readonly config: Config;
  readonly files: Files;
  readonly random: Random;
}

/**
 * Gives the secret of the configuration, or else the one that nodes of this machine
 * keep beside their store: read each time, since the folder may be there later than the
 * node, and may be another one by the same name. That throws `FileError` if it cannot.
 *
 * Undefined if there is neither.
 *
 * @param folder that of `cluster-store file:`; undefined for a store elsewhere
 */
export function clusterSecret(
  { config, files, random }: SecretParts,
  folder: string | undefined,
): (() => Uint8Array) | undefined {
  const { clusterSecret } = config.values;
  if (clusterSecret) {
    const bytes = toBytes(clusterSecret);
    return () => bytes;
  }
  if (folder === undefined) return undefined;
  return () => keptSecret(files, folder, random);
}
