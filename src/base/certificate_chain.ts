/** Checks of X.509 certificates outside a TLS handshake. */

import type { KeyObject, X509Certificate } from "node:crypto";
import process from "node:process";
import { signedParts } from "./certificate_names.ts";

/** Loaded on first use: few servers need it, and every start would wait for it. */
const crypto = () => process.getBuiltinModule("node:crypto");

const HASHES = ["sha256", "sha384", "sha512"];
/** One file may hold a certificate and a key, and Deno parses only its first block. */
const CERTIFICATES = /-----BEGIN [\w ]*CERTIFICATE-----([^-]+)/g;
const KEY = /-----BEGIN (\w* ?PRIVATE KEY)-----[^]*?-----END \1-----/;

/** The certificates in PEM texts. As in `node:tls`, an invalid one does not spoil the others. */
export function certificatesIn(texts: readonly string[]): X509Certificate[] {
  return [...texts.join("\n").matchAll(CERTIFICATES)]
    .flatMap(([, base64]) => parse(base64));
}

/** Takes DER, or its Base64. */
function parse(der: Uint8Array | string): X509Certificate[] {
  try {
    const bytes = typeof der === "string" ? Uint8Array.fromBase64(der) : der;
    return [new (crypto().X509Certificate)(bytes)];
  } catch {
    return [];
  }
}

/** Throws unless the PEM texts are a certificate and its private key, which `node:tls` finds out only in a handshake. */
export function assertKeyPair(certificate: string, key: string): void {
  const [own] = certificatesIn([certificate]);
  if (own === undefined) throw new Error("the certificate is invalid");
  const privateKey = crypto().createPrivateKey(KEY.exec(key)?.[0] ?? key);
  if (!own.checkPrivateKey(privateKey)) {
    throw new Error("the private key does not match the certificate");
  }
}

/**
 * Whether signatures lead from a certificate to one of the authorities (breadth-first search).
 *
 * @param chain the certificate and its intermediates, as DER
 * @param authorities PEM texts
 */
export function isTrusted(
  chain: readonly Uint8Array[],
  authorities: readonly string[],
  nowMs: number,
): boolean {
  const roots = certificatesIn(authorities);
  const [leaf, ...intermediates] = chain.flatMap(parse);
  if (leaf === undefined) return false;
  if (roots.some(({ raw }) => raw.equals(leaf.raw))) return true;
  const reached = new Set([leaf]);
  for (const certificate of reached) {
    if (Date.parse(certificate.validTo) < nowMs) continue;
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
