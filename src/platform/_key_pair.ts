/** A check that `node:tls` leaves until the first handshake. */

import process from "node:process";

/** One file may hold both, and Deno parses only its first block. */
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/;
const KEY = /-----BEGIN (\w* ?PRIVATE KEY)-----[^]*?-----END \1-----/;

/** Throws unless the PEM texts are a certificate and its private key. */
export function assertKeyPair(certificate: string, key: string): void {
  const crypto = process.getBuiltinModule("node:crypto");
  const own = new crypto.X509Certificate(
    CERTIFICATE.exec(certificate)?.[0] ?? certificate,
  );
  const privateKey = crypto.createPrivateKey(KEY.exec(key)?.[0] ?? key);
  if (!own.checkPrivateKey(privateKey)) {
    throw new Error("the private key does not match the certificate");
  }
}
