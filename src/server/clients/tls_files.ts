/** Certificates and keys, from the files that the configuration names. */

import { fileErrorText } from "../../base/file_error.ts";
import type { ConnectTarget, Files } from "../../base/interfaces.ts";
import type { Config } from "../../config/mod.ts";
import { readTextFile } from "../../base/text_file.ts";

/**
 * Setting any of these, even to the same value, renews the certificates. Whatever keeps
 * the contents of TLS files follows this list; the rest reads them for each connection.
 */
export const TLS_RELOAD_OPTIONS = [
  "tls-cert-file",
  "tls-key-file",
  "tls-client-cert-file",
  "tls-client-key-file",
  "tls-ca-cert-file",
  "tls-ca-cert-dir",
  "tls-auth-clients",
] as const;

/** The reason that `CONFIG SET` gives if the new files cannot be used. */
export const TLS_RELOAD_PROBLEM =
  "Unable to update TLS configuration. Check server logs.";

/** A file could not be read; the message says which, and why. */
export class TlsFileError extends Error {
  override readonly name = "TlsFileError";
}

/** The text of a PEM file. Throws `TlsFileError`. */
export function readPem(files: Files, path: string): string {
  return orFail(path, () => readTextFile(files, path));
}

/** The authorities in `tls-ca-cert-file` and `tls-ca-cert-dir`, as PEM texts. Throws `TlsFileError`. */
export function readAuthorities(
  files: Files,
  { tlsCaCertFile, tlsCaCertDir }: Config["values"],
): string[] {
  const authorities = tlsCaCertFile ? [readPem(files, tlsCaCertFile)] : [];
  if (!tlsCaCertDir) return authorities;
  const paths = orFail(
    tlsCaCertDir,
    () =>
      files.readDirectory(tlsCaCertDir).sort()
        .map((name) => `${tlsCaCertDir}/${name}`)
        .filter((path) => files.stat(path)?.isFile),
  );
  return [...authorities, ...paths.map((path) => readPem(files, path))];
}

/**
 * The address of another server, reached over TLS. It is shown the certificate
 * for that purpose, or else that of this server. Throws `TlsFileError`.
 */
export function tlsTarget(
  files: Files,
  values: Config["values"],
  host: string,
  port: number,
): ConnectTarget & { readonly kind: "tls" } {
  const { tlsClientCertFile, tlsClientKeyFile, tlsCertFile, tlsKeyFile } =
    values;
  const [certificate, key] = tlsClientCertFile
    ? [tlsClientCertFile, tlsClientKeyFile]
    : [tlsCertFile, tlsKeyFile];
  return {
    kind: "tls",
    host,
    port,
    authorities: readAuthorities(files, values),
    hostNameCheck: {
      option: "tls-verify-hostname",
      isOn: values.tlsVerifyHostname,
    },
    ...certificate && key && {
      own: {
        certificate: readPem(files, certificate),
        key: readPem(files, key),
      },
    },
  };
}

function orFail<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new TlsFileError(`Failed to load ${path}: ${fileErrorText(error)}`);
  }
}
