/** Certificates made on the spot, for tests of TLS. They are valid for a day and trusted by nobody else. */

import { type Certificate, issue, newKeys, sign } from "../../src/base/x509.ts";

export type { Certificate };

const DAY_MS = 86_400_000;
const THIS_MACHINE = ["localhost", "127.0.0.1", "::1"];

function validity() {
  const now = Date.now();
  return { validFromMs: now - DAY_MS, validUntilMs: now + DAY_MS };
}

/** Departures from a usual certificate. */
interface Form {
  /** X.509 v1, which has no extensions. */
  readonly isVersion1?: boolean;
  /** The only host that it names, instead of this machine. */
  readonly host?: string;
}

/** Signs certificates. */
export class CertificateAuthority {
  readonly #name: string;
  readonly #keys: CryptoKeyPair;
  /** PEM text of its own certificate. */
  readonly certificate: string;
  #serial = 1;

  private constructor(name: string, keys: CryptoKeyPair, certificate: string) {
    this.#name = name;
    this.#keys = keys;
    this.certificate = certificate;
  }

  /** With a parent it is an intermediate authority. */
  static async create(
    name: string,
    parent?: CertificateAuthority,
  ): Promise<CertificateAuthority> {
    const keys = await newKeys();
    const own = await sign({
      serial: 1,
      issuer: parent ? parent.#name : name,
      subject: name,
      publicKey: keys.publicKey,
      signingKey: (parent ? parent.#keys : keys).privateKey,
      names: [],
      ...validity(),
    });
    return new CertificateAuthority(name, keys, own);
  }

  /** A certificate for a server or client on this machine. */
  issue(
    name: string,
    uris: readonly string[] = [],
    { host, isVersion1 }: Form = {},
  ): Promise<Certificate> {
    return issue({
      serial: ++this.#serial,
      issuer: this.#name,
      subject: name,
      signingKey: this.#keys.privateKey,
      names: host === undefined ? THIS_MACHINE : [host],
      uris,
      isVersion1,
      ...validity(),
    });
  }
}

/** Writes a certificate for `localhost` and its authority's; options that name the files. */
export async function writeTlsFiles(directory: string): Promise<string[]> {
  const authority = await CertificateAuthority.create("AiKv test authority");
  const { certificate, key } = await authority.issue("localhost");
  const texts = {
    "tls-cert-file": certificate,
    "tls-key-file": key,
    "tls-ca-cert-file": authority.certificate,
  };
  const options: string[] = [];
  for (const [option, text] of Object.entries(texts)) {
    await Deno.writeTextFile(`${directory}/${option}`, text);
    options.push(`--${option}`, `${directory}/${option}`);
  }
  return options;
}
