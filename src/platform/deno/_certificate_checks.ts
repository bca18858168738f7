/**
 * Checks that Deno's `node:tls` leaves out. Its TLS library, rustls, cannot parse X.509 v1
 * certificates. For those, and for any other that it cannot parse, `node:tls` only
 * compares the names of issuers: it verifies neither their signatures nor that the peer
 * has the private key. Such a peer could be anybody, and is refused here. Nor does it verify
 * the certificate of a resumed session, which may have been refused when the session began.
 */

import type { KeyObject, X509Certificate } from "node:crypto";
import process from "node:process";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import { signedParts } from "../../base/certificate_names.ts";

const crypto = () => process.getBuiltinModule("node:crypto");

/** Certificates of a peer that are looked at; rustls allows six intermediates. */
const CHAIN_MAX = 8;
/** The extended key usage of a client. */
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
const HASHES = ["sha256", "sha384", "sha512"];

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
    const [leaf, ...intermediates] = chainOf(peer);
    if (!isParsedByRustls(leaf)) return "its certificate is malformed";
    return leadsTo(certificatesIn(authorities), leaf, intermediates)
      ? undefined
      : "its certificate is not signed by a trusted authority";
  } catch (error) {
    return `its certificate cannot be verified: ${(error as Error).message}`;
  }
}

function chainOf(peer: DetailedPeerCertificate): X509Certificate[] {
  const links = new Set<DetailedPeerCertificate>();
  // A root is its own issuer.
  for (let link = peer; link && !links.has(link);) {
    if (links.add(link).size === CHAIN_MAX) break;
    link = link.issuerCertificate;
  }
  return [...links].map(({ raw }) => new (crypto().X509Certificate)(raw));
}

function certificatesIn(texts: readonly string[]): X509Certificate[] {
  const blocks = texts.join("\n").matchAll(
    /-----BEGIN [\w ]*CERTIFICATE-----([^-]+)/g,
  );
  return [...blocks].flatMap(([, base64]) => {
    try {
      return new (crypto().X509Certificate)(Uint8Array.fromBase64(base64));
    } catch {
      // As in `node:tls`, an invalid one does not spoil the others.
      return [];
    }
  });
}

/** Asks rustls to pair it with a key: it finds the mismatch only if it can parse it. */
function isParsedByRustls({ raw }: X509Certificate): boolean {
  const key = strangeKey ??= crypto().generateKeyPairSync("ed25519").privateKey
    .export({ type: "pkcs8", format: "pem" }) as string;
  const base64 = raw.toString("base64");
  const cert =
    `-----BEGIN CERTIFICATE-----\n${base64}\n-----END CERTIFICATE-----\n`;
  try {
    Deno.createHttpClient({ cert, key }).close();
    return false;
  } catch (error) {
    return /KeyMismatch/.test((error as Error).message);
  }
}

/** Whether signatures lead from a certificate to one of the roots (breadth-first search). */
function leadsTo(
  roots: readonly X509Certificate[],
  leaf: X509Certificate,
  intermediates: readonly X509Certificate[],
): boolean {
  if (roots.some(({ raw }) => raw.equals(leaf.raw))) return true;
  const reached = new Set([leaf]);
  for (const certificate of reached) {
    if (Date.parse(certificate.validTo) < Date.now()) continue;
    if (roots.some((root) => isIssuedBy(certificate, root))) return true;
    for (const other of intermediates) {
      if (other.ca && isIssuedBy(certificate, other)) reached.add(other);
    }
  }
  return false;
}

function isIssuedBy(
  certificate: X509Certificate,
  issuer: X509Certificate,
): boolean {
  return certificate.issuer === issuer.subject &&
    isSignedWith(certificate, issuer.publicKey);
}

/** Deno's `X509Certificate.verify` lacks RSA-PSS and P-521, which rustls accepts. */
function isSignedWith({ raw }: X509Certificate, key: KeyObject): boolean {
  const { constants, verify } = crypto();
  const parts = signedParts(raw);
  if (parts === undefined) return false;
  const { statement, signature } = parts;
  const type = key.asymmetricKeyType;
  if (type === "ed25519") return verify(null, statement, key, signature);
  const pss = {
    key,
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
  };
  return (type === "rsa" ? [key, pss] : [key]).some((form) =>
    HASHES.some((hash) => verify(hash, statement, form, signature))
  );
}
