/** Issues X.509 certificates for ECDSA keys on P-256. */

import {
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  X509Certificate,
} from "node:crypto";
import { isIP } from "node:net";
import { AsnConvert, OctetString } from "@peculiar/asn1-schema";
import * as x509 from "@peculiar/asn1-x509";

/** PEM texts. */
export interface Certificate {
  readonly certificate: string;
  /** PKCS #8. */
  readonly key: string;
}

/** The holder or the issuer of a certificate. */
export interface Party {
  readonly name: string;
  readonly privateKey: KeyObject;
}

/** The other contents of a certificate. */
export interface Statement {
  /** From 1 to 127. */
  readonly serial: number;
  readonly notBefore: Date;
  readonly notAfter: Date;
  /** The host names and IP addresses of its holder. An authority has none. */
  readonly hosts: readonly string[];
  readonly uris?: readonly string[];
  /** X.509 v1, which has no extensions. */
  readonly isVersion1?: boolean;
}

const COMMON_NAME = "2.5.4.3";
const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({
  algorithm: "1.2.840.10045.4.3.2",
});

/** etcd compares names byte by byte, so all machines must encode them as UTF8String. */
function nameOf({ name }: Party): x509.Name {
  const value = new x509.AttributeValue({ utf8String: name });
  const attribute = new x509.AttributeTypeAndValue({
    type: COMMON_NAME,
    value,
  });
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])]);
}

function extensionsOf({ hosts, uris = [] }: Statement): x509.Extensions {
  const extension = (extnID: string, critical: boolean, value: object) =>
    new x509.Extension({
      extnID,
      critical,
      extnValue: new OctetString(AsnConvert.serialize(value)),
    });
  const cA = hosts.length === 0;
  const names = new x509.SubjectAlternativeName([
    ...hosts.map((host) =>
      isIP(host) ? { iPAddress: host } : { dNSName: host }
    ),
    ...uris.map((uri) => ({ uniformResourceIdentifier: uri })),
  ].map((name) => new x509.GeneralName(name)));
  return new x509.Extensions([
    extension(
      x509.id_ce_basicConstraints,
      true,
      new x509.BasicConstraints({ cA }),
    ),
    ...cA ? [] : [extension(x509.id_ce_subjectAltName, false, names)],
  ]);
}

/** A party with a new key. */
export function newParty(name: string): Party {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return { name, privateKey };
}

/** The certificate that `issuer` gives to `subject`, with the subject's key. */
export function issue(
  subject: Party,
  issuer: Party,
  statement: Statement,
): Certificate {
  const publicKey = createPublicKey(subject.privateKey).export({
    type: "spki",
    format: "der",
  });
  const tbsCertificate = new x509.TBSCertificate({
    serialNumber: Uint8Array.of(statement.serial).buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: nameOf(issuer),
    validity: new x509.Validity(statement),
    subject: nameOf(subject),
    subjectPublicKeyInfo: AsnConvert.parse(
      publicKey,
      x509.SubjectPublicKeyInfo,
    ),
    ...!statement.isVersion1 &&
      { version: x509.Version.v3, extensions: extensionsOf(statement) },
  });
  const signed = new Uint8Array(AsnConvert.serialize(tbsCertificate));
  const der = AsnConvert.serialize(
    new x509.Certificate({
      tbsCertificate,
      signatureAlgorithm: ECDSA_WITH_SHA256,
      signatureValue:
        Uint8Array.from(sign("sha256", signed, issuer.privateKey)).buffer,
    }),
  );
  return {
    certificate: new X509Certificate(new Uint8Array(der)).toString(),
    key: subject.privateKey.export({ type: "pkcs8", format: "pem" }) as string,
  };
}
