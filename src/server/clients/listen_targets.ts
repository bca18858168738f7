/** Addresses and certificates of listening sockets, as the configuration has them. */

import { toText } from "../../base/byte_string.ts";
import type { TlsMaterial } from "../../base/interfaces.ts";
import { readAuthorities, readPem, TlsFileError } from "./tls_files.ts";
import type { Services } from "../../framework/services.ts";

/** `*` and `::*` are all IPv4 and all IPv6 addresses; `-` makes one optional. */
export function hostOf(address: string): string {
  const host = toText(address.replace(/^-/, ""));
  if (host === "*") return "0.0.0.0";
  return host === "::*" ? "::" : host;
}

/**
 * A Deno socket on `::` serves IPv4, too, and so leaves no room for one on
 * `0.0.0.0` (Redis sets IPV6_V6ONLY, which Deno does not offer): of the two,
 * only `::` is bound.
 */
export function hostsOf(addresses: readonly string[]): readonly string[] {
  const hosts = addresses.map(hostOf);
  return hosts.includes("::")
    ? hosts.filter((host) => host !== "0.0.0.0")
    : hosts;
}

/** Certificates and key from their files; undefined if one is missing, and the log says which. */
export function tlsMaterial(
  { config: { values }, files, log }: Services,
): TlsMaterial | undefined {
  const { tlsCertFile, tlsKeyFile, tlsCaCertFile, tlsCaCertDir } = values;
  const fail = (reason: string) => {
    log.clients.warning(reason);
    return undefined;
  };
  if (!tlsCertFile) return fail("No tls-cert-file configured!");
  if (!tlsKeyFile) return fail("No tls-key-file configured!");
  const clientCertificates = values.tlsAuthClients;
  if (clientCertificates !== "no" && !tlsCaCertFile && !tlsCaCertDir) {
    return fail(
      "Verifying peers needs a CA: set tls-ca-cert-file (or a folder in tls-ca-cert-dir), or turn off tls-auth-clients, tls-replication and tls-cluster.",
    );
  }
  try {
    return {
      certificate: readPem(files, tlsCertFile),
      key: readPem(files, tlsKeyFile),
      clientCertificates,
      authorities: readAuthorities(files, values),
    };
  } catch (error) {
    if (!(error instanceof TlsFileError)) throw error;
    return fail(error.message);
  }
}
