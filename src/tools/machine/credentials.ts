/**
 * Everything that follows from the machines' secret. Each machine derives the same certificate
 * authority from it and issues its own certificate, so none has to be copied or renewed.
 */

import { Buffer } from "node:buffer";
import { createECDH, createPrivateKey } from "node:crypto";
import { hmacSha256Hex, sha256Hex } from "../../base/sha256.ts";
import { type Certificate, issue, newParty, type Party } from "./x509.ts";

/** Anybody can fetch a certificate and test guesses against it, so a password would not do. */
export const SECRET_LENGTH_MIN = 32;

/** No clock matters: the end is RFC 5280's value for "does not expire". */
const VALIDITY = {
  notBefore: new Date("2000-01-01T00:00:00Z"),
  notAfter: new Date("9999-12-31T23:59:59Z"),
} as const;
const COORDINATE_BYTES = 32;

/** PEM texts for etcd and the nodes. */
export interface Credentials {
  readonly authorities: readonly string[];
  readonly own: Certificate;
}

function derive(secret: string, purpose: string): string {
  return hmacSha256Hex(new TextEncoder().encode(secret), purpose);
}

/** The password of clients unless the operator gives one. It does not reveal the secret. */
export function clientPassword(secret: string): string {
  return derive(secret, "aikv client password").slice(0, 32);
}

function authorityOf(secret: string): Party {
  const scalar = Buffer.from(derive(secret, "aikv etcd authority"), "hex");
  // This keeps it below the order of the curve.
  scalar[0] &= 0x7f;
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(scalar);
  const point = curve.getPublicKey().subarray(1);
  const key = {
    kty: "EC",
    crv: "P-256",
    x: point.subarray(0, COORDINATE_BYTES).toString("base64url"),
    y: point.subarray(COORDINATE_BYTES).toString("base64url"),
    d: scalar.toString("base64url"),
  };
  return {
    // During a rotation, two authorities are trusted and must have different names.
    name: `AiKv ${sha256Hex(point).slice(0, 16)}`,
    privateKey: createPrivateKey({ key, format: "jwk" }),
  };
}

/** A certificate for `hosts` from the first secret, and the authorities of all. */
export function credentialsOf(
  secrets: readonly string[],
  ...hosts: readonly string[]
): Credentials {
  const authorities = secrets.map(authorityOf);
  return {
    authorities: authorities.map((one) =>
      issue(one, one, { serial: 1, hosts: [], ...VALIDITY }).certificate
    ),
    own: issue(newParty("AiKv machine"), authorities[0], {
      serial: 2,
      hosts,
      ...VALIDITY,
    }),
  };
}
