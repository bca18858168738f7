/** The folder of `cluster-certificates`. */

import {
  assertKeyPair,
  certificatesIn,
  isTrusted,
} from "../../../base/certificate_chain.ts";
import { signedParts } from "../../../base/certificate_names.ts";
import type { Files } from "../../../base/interfaces.ts";
import { readPem, TlsFileError } from "../../../server/clients/tls_files.ts";
import { certificatePaths } from "../certificate_paths.ts";
import type { NodeCertificates } from "../secure_connections.ts";

/** Throws `TlsFileError` unless a node with the same authorities would accept them. */
export function readNodeCertificates(
  files: Files,
  folder: string,
  nowMs: number,
): NodeCertificates {
  const [authorities, certificate, key] = Object
    .values(certificatePaths(folder)).map((path) => readPem(files, path));
  const refuse = (problem: string): never => {
    throw new TlsFileError(`In ${folder}, ${problem}`);
  };
  const chain = certificatesIn([certificate]).map(({ raw }) => raw);
  if (certificatesIn([authorities]).length === 0) {
    refuse("authorities.crt holds no certificate");
  }
  if (chain.length === 0) refuse("own.crt holds no certificate");
  if (signedParts(chain[0])?.isVersion1) refuse("own.crt is not X.509 v3");
  if (!isTrusted(chain, [authorities], nowMs)) {
    refuse("own.crt has expired, or is not signed by one of authorities.crt");
  }
  try {
    assertKeyPair(certificate, key);
  } catch {
    refuse("own.key is not the private key of own.crt");
  }
  return { authorities: [authorities], own: { certificate, key } };
}
