/** Makes X.509 certificates (RFC 5280) in DER (X.690), with ECDSA keys on P-256. */

export const CURVE = { name: "ECDSA", namedCurve: "P-256" } as const;

/** PEM texts. */
export interface Certificate {
  readonly certificate: string;
  /** PKCS #8. */
  readonly key: string;
}

/** The content of a certificate, and the key that signs it. */
export interface Statement {
  /** From 1 to 255. */
  readonly serial: number;
  readonly issuer: string;
  readonly subject: string;
  readonly publicKey: CryptoKey;
  readonly signingKey: CryptoKey;
  readonly validFromMs: number;
  readonly validUntilMs: number;
  /** The host names and IP addresses of its holder. An authority has none. */
  readonly names: readonly string[];
  readonly uris?: readonly string[];
  /** X.509 v1, which has no extensions. */
  readonly isVersion1?: boolean;
}

type Bytes = readonly number[];

const SIGNING = { name: "ECDSA", hash: "SHA-256" } as const;
const OID_COMMON_NAME = [0x55, 4, 3];
const OID_ECDSA_WITH_SHA256 = [0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2];
const OID_SUBJECT_ALT_NAME = [0x55, 0x1d, 17];
const OID_BASIC_CONSTRAINTS = [0x55, 0x1d, 19];
const YES = [1, 1, 0xff];
/** From this year on, a time has four digits for it. */
const GENERALIZED_TIME_YEAR = 2050;

/** An element: tag, length, contents. */
function der(tag: number, ...contents: readonly Bytes[]): number[] {
  const body = contents.flat();
  const { length } = body;
  if (length < 128) return [tag, length, ...body];
  const lengthBytes = length < 256 ? [length] : [length >> 8, length & 255];
  return [tag, 128 + lengthBytes.length, ...lengthBytes, ...body];
}

const sequence = (...contents: readonly Bytes[]): Bytes =>
  der(0x30, ...contents);
const objectId = (bytes: Bytes): Bytes => der(6, bytes);
const text = (value: string): Bytes => [...new TextEncoder().encode(value)];

/** An unsigned number: no leading zeros but the one that keeps it positive. */
function integer(bytes: Bytes): Bytes {
  const start = bytes.findIndex((byte) => byte !== 0);
  const digits = start < 0 ? [0] : bytes.slice(start);
  return der(2, digits[0] >= 128 ? [0, ...digits] : digits);
}

function nameOf(commonName: string): Bytes {
  const attribute = sequence(
    objectId(OID_COMMON_NAME),
    der(12, text(commonName)),
  );
  return sequence(der(0x31, attribute));
}

function time(ms: number): Bytes {
  const date = new Date(ms);
  const digits = date.toISOString().replaceAll(/[-:T]|\.\d+/g, "");
  return date.getUTCFullYear() < GENERALIZED_TIME_YEAR
    ? der(0x17, text(digits.slice(2)))
    : der(0x18, text(digits));
}

function ipv6Bytes(address: string): Bytes {
  // A URL's form has only hexadecimal groups.
  const [before, after = []] = new URL(`http://[${address}]`).hostname
    .slice(1, -1).split("::").map((part) => part.match(/\w+/g) ?? []);
  const zeros = Array<string>(8 - before.length - after.length).fill("0");
  return [...before, ...zeros, ...after].map((group) => parseInt(group, 16))
    .flatMap((group) => [group >> 8, group & 255]);
}

function alternativeName(name: string): Bytes {
  if (/^\d+(?:\.\d+){3}$/.test(name)) {
    return der(0x87, name.split(".").map(Number));
  }
  return name.includes(":")
    ? der(0x87, ipv6Bytes(name))
    : der(0x82, text(name));
}

function extensions({ names, uris = [] }: Statement): Bytes {
  const extension = (id: Bytes, isCritical: boolean, value: Bytes): Bytes =>
    sequence(objectId(id), isCritical ? YES : [], der(4, value));
  const isAuthority = names.length === 0;
  const alternatives = sequence(
    ...names.map(alternativeName),
    ...uris.map((uri) => der(0x86, text(uri))),
  );
  return der(
    0xa3,
    sequence(
      extension(OID_BASIC_CONSTRAINTS, true, sequence(isAuthority ? YES : [])),
      isAuthority ? [] : extension(OID_SUBJECT_ALT_NAME, false, alternatives),
    ),
  );
}

function pem(label: string, bytes: Uint8Array): string {
  const lines = bytes.toBase64().match(/.{1,64}/g)!.join("\n");
  return `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n`;
}

export function newKeys(): Promise<CryptoKeyPair> {
  return crypto.subtle.generateKey(CURVE, true, ["sign", "verify"]);
}

/** The PEM text of a certificate. */
export async function sign(statement: Statement): Promise<string> {
  const { issuer, subject, publicKey, signingKey, isVersion1 } = statement;
  const algorithm = sequence(objectId(OID_ECDSA_WITH_SHA256));
  const body = sequence(
    isVersion1 ? [] : der(0xa0, integer([2])),
    integer([statement.serial]),
    algorithm,
    nameOf(issuer),
    sequence(time(statement.validFromMs), time(statement.validUntilMs)),
    nameOf(subject),
    [...new Uint8Array(await crypto.subtle.exportKey("spki", publicKey))],
    isVersion1 ? [] : extensions(statement),
  );
  const signature = new Uint8Array(
    await crypto.subtle.sign(SIGNING, signingKey, new Uint8Array(body)),
  );
  const pair = sequence(
    integer([...signature.subarray(0, 32)]),
    integer([...signature.subarray(32)]),
  );
  const certificate = sequence(body, algorithm, der(3, [0], pair));
  return pem("CERTIFICATE", new Uint8Array(certificate));
}

/** A new key, and a certificate for it. */
export async function issue(
  statement: Omit<Statement, "publicKey">,
): Promise<Certificate> {
  const { publicKey, privateKey } = await newKeys();
  const key = await crypto.subtle.exportKey("pkcs8", privateKey);
  return {
    certificate: await sign({ ...statement, publicKey }),
    key: pem("PRIVATE KEY", new Uint8Array(key)),
  };
}
