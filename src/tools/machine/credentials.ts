/**
 * Everything that follows from the machines' secret. Each machine derives the same certificate
 * authority from it and issues its own certificate, so none has to be copied or renewed.
 */

import { Buffer } from "node:buffer";
import { createECDH } from "node:crypto";
import { hmacSha256Hex, sha256Hex } from "../../base/sha256.ts";
import { type Certificate, CURVE, issue, sign } from "../../base/x509.ts";

/** Anybody can fetch a certificate and test guesses against it, so a password would not do. */
export const SECRET_LENGTH_MIN = 32;

/** No clock matters: the end is RFC 5280's value for "does not expire". */
const VALIDITY = {
  validFromMs: Date.UTC(2000, 0),
  validUntilMs: Date.UTC(9999, 11, 31, 23, 59, 59),
} as const;
const COORDINATE_BYTES = 32;

/** PEM texts for etcd and its clients. */
export interface Credentials {
  readonly authorities: readonly string[];
  readonly own: Certificate;
}

interface Authority {
  readonly name: string;
  readonly signingKey: CryptoKey;
  readonly certificate: string;
}

function derive(secret: string, purpose: string): string {
  return hmacSha256Hex(new TextEncoder().encode(secret), purpose);
}

/** The password of clients unless the operator gives one. It does not reveal the secret. */
export function clientPassword(secret: string): string {
  return derive(secret, "aikv client password").slice(0, 32);
}

async function authorityOf(secret: string): Promise<Authority> {
  const scalar = Buffer.from(derive(secret, "aikv etcd authority"), "hex");
  // This keeps it below the order of the curve.
  scalar[0] &= 0x7f;
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey().subarray(1);
  const publicPart = {
    kty: "EC",
    crv: CURVE.namedCurve,
    x: point.subarray(0, COORDINATE_BYTES).toString("base64url"),
    y: point.subarray(COORDINATE_BYTES).toString("base64url"),
  };
  const importKey = (key: JsonWebKey, usage: KeyUsage): Promise<CryptoKey> =>
    crypto.subtle.importKey("jwk", key, CURVE, true, [usage]);
  const signingKey = await importKey(
    { ...publicPart, d: scalar.toString("base64url") },
    "sign",
  );
  // During a rotation, two authorities are trusted and must have different names.
  const name = `AiKv ${sha256Hex(point).slice(0, 16)}`;
  const certificate = await sign({
    serial: 1,
    issuer: name,
    subject: name,
    publicKey: await importKey(publicPart, "verify"),
    signingKey,
    names: [],
    ...VALIDITY,
  });
  return { name, signingKey, certificate };
}

/** A certificate for `host` from the first secret, and the authorities of all. */
export async function credentialsOf(
  secrets: readonly string[],
  host: string,
): Promise<Credentials> {
  const authorities = await Promise.all(secrets.map(authorityOf));
  const [{ name, signingKey }] = authorities;
  return {
    authorities: authorities.map(({ certificate }) => certificate),
    own: await issue({
      serial: 2,
      issuer: name,
      subject: "AiKv machine",
      signingKey,
      names: [host],
      ...VALIDITY,
    }),
  };
}
