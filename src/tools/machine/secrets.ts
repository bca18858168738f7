/** The secrets of a machine: which are in force, where they go, and how a new one travels. */

import { Buffer } from "node:buffer";
import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import { fromText, toText } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { hmacSha256Hex } from "../../base/sha256.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { addressOfMachine } from "./addresses.ts";
import { writeCredentials } from "./certificates.ts";
import type { Directive } from "./configuration.ts";
import { credentialsOf } from "./credentials.ts";
import type { Facts } from "./facts.ts";
import type { MachineFolder } from "./folder.ts";
import { storeOf } from "./plan_store.ts";

const CIPHER = "aes-256-gcm";
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** It identifies a secret, and does not reveal it. */
export function fingerprintOf(secret: string): string {
  return hmacSha256Hex(Buffer.from(secret), "aikv fingerprint");
}

function keyOf(secret: string): Buffer {
  return Buffer.from(hkdfSync("sha256", secret, "", "aikv seal", KEY_BYTES));
}

/** Encrypts the next secret with the present one, since others may be able to read an external etcd. */
export function seal(secret: string, next: string): string {
  const nonce = Buffer.from(fingerprintOf(next), "hex").subarray(
    0,
    NONCE_BYTES,
  );
  const cipher = createCipheriv(CIPHER, keyOf(secret), nonce);
  const body = [cipher.update(next, "utf8"), cipher.final()];
  return Buffer.concat([nonce, cipher.getAuthTag(), ...body]).toString(
    "base64",
  );
}

/** Throws {@linkcode AdminError} unless one of the secrets has sealed it. */
export function unseal(secrets: readonly string[], sealed: string): string {
  const bytes = Buffer.from(sealed, "base64");
  const bodyAt = NONCE_BYTES + TAG_BYTES;
  for (const secret of secrets) {
    try {
      const nonce = bytes.subarray(0, NONCE_BYTES);
      const decipher = createDecipheriv(CIPHER, keyOf(secret), nonce, {
        authTagLength: TAG_BYTES,
      });
      decipher.setAuthTag(bytes.subarray(NONCE_BYTES, bodyAt));
      const body = [decipher.update(bytes.subarray(bodyAt)), decipher.final()];
      return Buffer.concat(body).toString();
    } catch {
      // It was sealed with another secret.
    }
  }
  throw new AdminError("the new secret was sent by a machine with another one");
}

/** The secrets that a machine's nodes have. */
export function heldSecrets(folder: MachineFolder): string[] {
  const { clusterSecret, clusterSecretAlternate } = folder.nodes[0].settings;
  return [clusterSecret, clusterSecretAlternate]
    .flatMap((one) => one ? [toText(one)] : []);
}

/** What supersedes the operator's file, which a rotation cannot change; undefined if the file counts. */
export function rotatedSecrets(
  folder: MachineFolder,
  { secrets, plan }: Facts,
  given: readonly string[],
): Facts["secrets"] {
  const fingerprints = given.map(fingerprintOf);
  if (fingerprints.every((one) => secrets?.known.includes(one))) return secrets;
  // The file already has the secret of a rotation that has yet to reach this machine.
  if (fingerprints[0] !== plan.rollout?.secret?.fingerprint) return undefined;
  return { current: heldSecrets(folder), known: secrets?.known ?? [] };
}

/** Writes the certificates, and returns the directives with which nodes take them and the secrets. */
export function installSecrets(
  files: Files,
  folder: MachineFolder,
  secrets: readonly string[],
): Directive[] {
  const { own, hasEtcd, plan } = folder.facts;
  const credentials = credentialsOf(secrets, addressOfMachine(own).host);
  writeCredentials(files, folder.tlsPath, credentials);
  const [secret, alternate = ""] = secrets.map(fromText);
  return [
    ["cluster-secret", secret],
    ["cluster-secret-alternate", alternate],
    ["cluster-certificates", fromText(folder.tlsPath)],
    ...hasEtcd ? [["cluster-store", storeOf(folder, plan)] as const] : [],
  ];
}
