/** The secret by which the nodes of a cluster know each other. */

import { toBytes } from "../../../base/byte_string.ts";
import type { Secrets } from "../handshake.ts";
import { keptSecret } from "../secret.ts";
import { CLUSTER_OPTIONS, GENERATED_SECRET, optionsOf } from "../../options.ts";
import type { Services } from "../../../framework/services.ts";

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
  server: Services,
  folder: string | undefined,
): (() => Uint8Array) | undefined {
  const { files, random } = server;
  const values = optionsOf(server);
  if (!values.clusterSecret && folder === undefined) return undefined;
  return () =>
    values.clusterSecret
      ? toBytes(values.clusterSecret)
      : keptSecret(files, folder!, random);
}

/**
 * The secret and the alternate one, which follow `CONFIG SET`. Undefined if there is no
 * secret. `folder` is as for {@linkcode clusterSecret}.
 */
export function clusterSecrets(
  server: Services,
  folder: string | undefined,
): Secrets | undefined {
  const { config, files, random } = server;
  const values = optionsOf(server);
  const secret = clusterSecret(server, folder);
  if (secret === undefined) return undefined;
  config.of(CLUSTER_OPTIONS).onChange(
    ["cluster-secret", "cluster-secret-alternate"],
    () =>
      folder === undefined &&
        (!values.clusterSecret ||
          values.clusterSecretAlternate === GENERATED_SECRET)
        ? "only nodes with a file: store have a generated secret"
        : null,
  );
  const alternateSecret = () => {
    const text = values.clusterSecretAlternate;
    if (text !== GENERATED_SECRET) return text ? toBytes(text) : undefined;
    return folder === undefined ? undefined : keptSecret(files, folder, random);
  };
  return { secret, alternateSecret };
}
