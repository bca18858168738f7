/**
 * Names of the one to whom an X.509 certificate (RFC 5280) was given, read from its DER
 * (X.690). The texts that runtimes make of certificates separate names by commas, which
 * may as well be in a name: who is let in must not depend on that.
 */

import { fromBytes } from "./byte_string.ts";

/** Names in a certificate, as byte strings. */
export interface CertificateNames {
  /** The first Common Name of the subject, if it has one. */
  readonly commonName: string | undefined;
  /** The URIs among its alternative names. */
  readonly uris: readonly string[];
}

const VERSION = 0xa0;
const EXTENSIONS = 0xa3;
const OCTETS = 4;
const URI = 0x86;
/** With their tags and lengths: 2.5.4.3 and 2.5.29.17. */
const COMMON_NAME = "\x06\x03\x55\x04\x03";
const ALTERNATIVE_NAMES = "\x06\x03\x55\x1d\x11";

/** An element: its contents are the bytes from `start` to `end`. */
interface Element {
  readonly tag: number;
  readonly at: number;
  readonly start: number;
  readonly end: number;
}

/** The names in a certificate (DER). A certificate that cannot be read has no names. */
export function certificateNames(der: Uint8Array): CertificateNames {
  try {
    return new Reader(der).names();
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    return { commonName: undefined, uris: [] };
  }
}

/** The part of a certificate that its issuer has signed, and the signature. */
export interface SignedParts {
  readonly isVersion1: boolean;
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
}

/** Undefined for a certificate that cannot be read. */
export function signedParts(der: Uint8Array): SignedParts | undefined {
  try {
    return new Reader(der).signedParts();
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    return undefined;
  }
}

class Malformed extends Error {}

class Reader {
  readonly #der: Uint8Array;

  constructor(der: Uint8Array) {
    this.#der = der;
  }

  names(): CertificateNames {
    const certificate = this.#element(0, this.#der.length);
    const [statement] = this.#children(certificate);
    const fields = this.#children(statement);
    // Version (may be left out), serial number, algorithm, issuer, validity, subject.
    const subject = fields[fields[0]?.tag === VERSION ? 5 : 4];
    const extensions = fields.find(({ tag }) => tag === EXTENSIONS);
    return {
      commonName: this.#commonName(subject),
      uris: extensions === undefined ? [] : this.#uris(extensions),
    };
  }

  signedParts(): SignedParts {
    const der = this.#der;
    const [statement, , bits] = this.#children(this.#element(0, der.length));
    if (bits === undefined) throw new Malformed();
    return {
      isVersion1: der[statement.start] !== VERSION,
      statement: der.subarray(statement.at, statement.end),
      // A bit string begins with the number of its unused bits.
      signature: der.subarray(bits.start + 1, bits.end),
    };
  }

  #commonName(subject: Element): string | undefined {
    for (const set of this.#children(subject)) {
      for (const attribute of this.#children(set)) {
        const [type, value] = this.#children(attribute);
        if (this.#is(type, COMMON_NAME)) return this.#text(value);
      }
    }
    return undefined;
  }

  #uris(extensions: Element): string[] {
    const [list] = this.#children(extensions);
    for (const extension of this.#children(list)) {
      const [type, ...rest] = this.#children(extension);
      if (!this.#is(type, ALTERNATIVE_NAMES)) continue;
      const value = rest.find(({ tag }) => tag === OCTETS);
      if (value === undefined) throw new Malformed();
      const names = this.#element(value.start, value.end);
      return this.#children(names).filter(({ tag }) => tag === URI)
        .map((name) => this.#text(name));
    }
    return [];
  }

  /** Whether the element is this one, tag and length included. */
  #is(element: Element | undefined, expected: string): boolean {
    if (element === undefined) throw new Malformed();
    return this.#text({ ...element, start: element.at }) === expected;
  }

  #text(element: Element | undefined): string {
    if (element === undefined) throw new Malformed();
    return fromBytes(this.#der.subarray(element.start, element.end));
  }

  #children(parent: Element | undefined): Element[] {
    if (parent === undefined) throw new Malformed();
    const children: Element[] = [];
    for (let at = parent.start; at < parent.end;) {
      const child = this.#element(at, parent.end);
      children.push(child);
      at = child.end;
    }
    return children;
  }

  /** The element at a place; it ends at `limit` at the latest. */
  #element(at: number, limit: number): Element {
    const der = this.#der;
    let start = at + 2;
    if (start > limit) throw new Malformed();
    let length = der[at + 1];
    if (length >= 128) {
      const digits = length - 128;
      if (digits === 0 || digits > 3 || start + digits > limit) {
        throw new Malformed();
      }
      length = 0;
      for (let i = 0; i < digits; i++) length = length * 256 + der[start++];
    }
    const end = start + length;
    if (end > limit) throw new Malformed();
    return { tag: der[at], at, start, end };
  }
}
