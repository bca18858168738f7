/**
 * Checks that Deno's `node:tls` leaves out. Its TLS library, rustls, cannot parse X.509 v1
 * certificates. For those, and for any other that it cannot parse, `node:tls` only
 * compares the names of issuers: it verifies neither their signatures nor that the peer
 * has the private key. Such a peer could be anybody, and is refused here. Nor does it verify
 * the certificate of a resumed session, which may have been refused when the session began.
 */

import process from "node:process";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { isTrusted } from "../../base/certificate_chain.ts";
import { signedParts } from "../../base/certificate_names.ts";
import { chainOf } from "../_socket_stream.ts";

const crypto = () => process.getBuiltinModule("node:crypto");

/** The extended key usage of a client. */
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

/** A key that belongs to no certificate, as PEM. */
let strangeKey: string | undefined = undefined;

/** Returns why a peer with this certificate (DER) is refused, if its version is why. */
function versionProblem(certificate: Uint8Array): string | undefined {
  return signedParts(certificate)?.isVersion1
    ? "its certificate is X.509 v1, which Deno cannot verify: issue it again as v3 (with any extension), or run AiKv on Node.js"
    : undefined;
}

/** Returns why a client that has shown a certificate is refused, beyond what `authorized` says. */
export function clientProblem(
  socket: TLSSocket,
  authorities: readonly string[],
): string | undefined {
  const peer = socket.getPeerCertificate(true);
  const isResumed = socket.isSessionReused();
  if (socket.authorized && !isResumed) return versionProblem(peer.raw);
  const nowMs = Date.now();
  if (Date.parse(peer.valid_to) < nowMs) return "its certificate has expired";
  if (Date.parse(peer.valid_from) > nowMs) {
    return "its certificate is not valid yet";
  }
  if (peer.ext_key_usage?.includes(CLIENT_AUTH) === false) {
    return "its certificate is not for clients";
  }
  if (!isResumed) return versionProblem(peer.raw);
  return authorities.length === 0
    ? "no authority is trusted"
    : chainProblem(peer, authorities);
}

/** A `ChainCheck`. Without authorities of ours, `node:tls` makes no exceptions. */
export function chainProblem(
  peer: DetailedPeerCertificate,
  authorities: readonly string[],
): string | undefined {
  if (authorities.length === 0) return undefined;
  try {
    const problem = versionProblem(peer.raw);
    if (problem !== undefined) return problem;
    if (!isParsedByRustls(peer.raw)) return "its certificate is malformed";
    return isTrusted(chainOf(peer), authorities, Date.now())
      ? undefined
      : "its certificate is not signed by a trusted authority";
  } catch (error) {
    return `its certificate cannot be verified: ${(error as Error).message}`;
  }
}

/** Asks rustls to pair it with a key: it finds the mismatch only if it can parse it. */
function isParsedByRustls(raw: Uint8Array): boolean {
  const key = strangeKey ??= crypto().generateKeyPairSync("ed25519").privateKey
    .export({ type: "pkcs8", format: "pem" }) as string;
  const base64 = raw.toBase64();
  const cert =
    `-----BEGIN CERTIFICATE-----\n${base64}\n-----END CERTIFICATE-----\n`;
  try {
    Deno.createHttpClient({ cert, key }).close();
    return false;
  } catch (error) {
    return /KeyMismatch/.test((error as Error).message);
  }
}
