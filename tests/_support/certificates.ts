/** Certificates made on the spot, for tests of TLS. They are valid for a day and trusted by nobody else. */

import {
  type Certificate,
  issue,
  newParty,
  type Party,
} from "../../src/tools/machine/x509.ts";

export type { Certificate };

const DAY_MS = 86_400_000;
const THIS_MACHINE = ["localhost", "127.0.0.1", "::1"];

function validity() {
  const now = Date.now();
  return {
    notBefore: new Date(now - DAY_MS),
    notAfter: new Date(now + DAY_MS),
  };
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
  readonly #party: Party;
  /** PEM text of its own certificate. */
  readonly certificate: string;
  #serial = 1;

  private constructor(name: string, parent?: CertificateAuthority) {
    const party = this.#party = newParty(name);
    const statement = { serial: 1, hosts: [], ...validity() };
    this.certificate =
      issue(party, parent ? parent.#party : party, statement).certificate;
  }

  /** With a parent it is an intermediate authority. */
  static create(
    name: string,
    parent?: CertificateAuthority,
  ): Promise<CertificateAuthority> {
    return Promise.resolve(new CertificateAuthority(name, parent));
  }

  /** A certificate for a server or client on this machine. */
  issue(
    name: string,
    uris: readonly string[] = [],
    { host, isVersion1 }: Form = {},
  ): Promise<Certificate> {
    return Promise.resolve(issue(newParty(name), this.#party, {
      serial: ++this.#serial,
      hosts: host === undefined ? THIS_MACHINE : [host],
      uris,
      isVersion1,
      ...validity(),
    }));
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
