/** The credentials with which `aikv-cluster` logs in to the nodes of its directory. */

import { toBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { NODE_USER, nodePassword } from "../../cluster/bus/node_login.ts";
import { readSecret } from "../../cluster/bus/secret.ts";
import {
  catalogPathOf,
  readCopy,
} from "../../cluster/catalog/node/copy_file.ts";
import type { NodeSettings } from "./configuration.ts";

/**
 * Those of the nodes among themselves, as byte strings. Once a node has entries of the
 * catalog, its configuration may no longer have the password. They also lift `rename-command`.
 */
export function loginOf(
  files: Files,
  node: { directory: string; settings: NodeSettings },
): { readonly user: string | null; readonly password: string | null } {
  const { directory, settings } = node;
  const { clusterConfigFile, clusterSecret, clusterStore } = settings;
  const copy = readCopy(
    files,
    `${directory}/${catalogPathOf(clusterConfigFile)}`,
  );
  const hasCatalog = copy === undefined ||
    copy?.items.some(({ entry }) => entry !== undefined);
  const isNeeded = hasCatalog || settings.clusterCertificates !== null ||
    settings.hasRenames;
  const secret = isNeeded &&
    (clusterSecret
      ? toBytes(clusterSecret)
      : readSecret(files, clusterStore.slice("file:".length)));
  return secret
    ? { user: NODE_USER, password: nodePassword(secret) }
    : { user: settings.masteruser, password: settings.masterauth };
}
