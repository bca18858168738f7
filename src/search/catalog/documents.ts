/** Reads the keys that an index covers: hashes and JSON documents. */

import { fromBytes } from "../../base/byte_string.ts";
import { ENCODING_LISTPACK } from "../../core/mod.ts";
import type {
  FieldReader,
  FieldValue,
  ValueStores,
} from "../../types/fields.ts";
import {
  compileHashField,
  HASH_TAG,
  hashPairs,
  hashValueView,
} from "../../types/hash/fields.ts";
import {
  compileJsonDigests,
  compileJsonField,
  compileJsonTexts,
  JSON_TAG,
  storedPath,
} from "../../types/json/fields.ts";
import {
  metadataFields,
  type Schema,
  vectorBytesOf,
  type VectorField,
} from "../model/schema.ts";
import { vectorsOf } from "../text/field_values.ts";
import { DOCUMENT_BYTES_MAX } from "./limits.ts";
import { ClientError } from "../../base/client_error.ts";

/** The most compiled selectors that an index keeps. Queries can name any number. */
const READERS_MAX = 2048;

/** The value of a key. The methods throw `FieldError` and `OutOfMemory`. */
export interface StoredDocument {
  /** The value of a hash field, or the matches of a JSONPath. */
  values(selector: string): FieldValue[];
  /** The same for a reply: strings as they are, and other JSON values as their text. */
  texts(selector: string): string[];
  /** The fields of a hash with their values, or `$` with the text of a JSON document. */
  pairs(): [name: string, value: string][];
}

/** The hash fields or JSON paths that a schema names. */
export function selectorsOf(schema: Schema): string[] {
  return schema.fields.map(({ selector }) => selector).concat(
    metadataFields(schema),
  );
}

/** Makes the documents of one index, and caches their compiled selectors. */
export class DocumentReader {
  /** The type of the keys, as the core numbers it. */
  readonly type: number;
  readonly #stores: ValueStores;
  readonly #valuesOf: (selector: string) => FieldReader;
  readonly #textsOf: (selector: string) => FieldReader;
  readonly #digestsOf: (selector: string) => FieldReader;

  constructor(stores: ValueStores, schema: Schema) {
    const isHash = schema.on === "HASH";
    const own = new Set(selectorsOf(schema));
    const ofJson = (compile: (path: string) => FieldReader) =>
      cached((path) => compile(own.has(path) ? storedPath(path) : path));
    this.type = isHash ? HASH_TAG : JSON_TAG;
    this.#stores = stores;
    this.#valuesOf = isHash
      ? cached(compileHashField)
      : ofJson(compileJsonField);
    this.#textsOf = isHash ? this.#valuesOf : ofJson(compileJsonTexts);
    this.#digestsOf = ofJson(compileJsonDigests);
  }

  /** The document of an entry of the right type, valid as long as the entry. */
  documentOf(entry: number): StoredDocument {
    const stores = this.#stores;
    return {
      values: (selector) => this.valuesOf(entry, selector),
      texts: (selector) => this.#textsOf(selector)(stores, entry) as string[],
      pairs: () =>
        this.type === HASH_TAG
          ? hashPairs(stores.core, entry, DOCUMENT_BYTES_MAX)
          : [["$", fromBytes(stores.json.text(entry))]],
    };
  }

  valuesOf(entry: number, selector: string): FieldValue[] {
    return this.#valuesOf(selector)(this.#stores, entry);
  }

  /** A stand-in for the values of a field that changes when they do; none if it is absent. */
  standInOf(entry: number, selector: string): FieldValue[] {
    if (this.type !== HASH_TAG) {
      return this.#digestsOf(selector)(this.#stores, entry);
    }
    const { core } = this.#stores;
    const view = hashValueView(core, entry, selector);
    if (view === undefined) return [];
    return [
      Number(BigInt.asUintN(53, core.x.xxh3(view.byteOffset, view.length))),
    ];
  }

  /** Only hashes have fields that expire, and not in a plain listpack. */
  #mayExpireFields(entry: number): boolean {
    return this.type === HASH_TAG &&
      this.#stores.core.x.entryEncoding(entry) !== ENCODING_LISTPACK;
  }

  /** The time at which a field that exists expires, or `Infinity`. */
  expiryOf(entry: number, selector: string): number {
    const { core, core: { x } } = this.#stores;
    if (!this.#mayExpireFields(entry)) return Infinity;
    const ptr = core.putText(selector);
    const whenMs = Number(x.hashFieldExpiry(entry, ptr, selector.length));
    return whenMs > 0 ? whenMs : Infinity;
  }

  /** A time up to which the key has a field; undefined if all have expired before `nowMs`. */
  lastsUntil(entry: number, nowMs: number): number | undefined {
    const { x } = this.#stores.core;
    if (!this.#mayExpireFields(entry)) return Infinity;
    x.hashEachBegin(entry);
    while (x.hashEachNext()) {
      const whenMs = Number(x.hashEachWhen()) || Infinity;
      if (whenMs >= nowMs) return whenMs;
    }
    return undefined;
  }

  /** The vectors of a field, which may be views of the core; undefined if it has no valid ones. */
  vectorsOf(entry: number, field: VectorField): Uint8Array[] | undefined {
    if (this.type === HASH_TAG) {
      const view = hashValueView(this.#stores.core, entry, field.selector);
      return view?.length === vectorBytesOf(field) ? [view] : undefined;
    }
    try {
      const values = this.valuesOf(entry, field.selector);
      return values.length === 0 ? undefined : vectorsOf(field, values, true);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return undefined;
    }
  }
}

function cached(
  compile: (selector: string) => FieldReader,
): (selector: string) => FieldReader {
  const readers = new Map<string, FieldReader>();
  return (selector) => {
    let reader = readers.get(selector);
    if (reader !== undefined) return reader;
    if (readers.size >= READERS_MAX) readers.clear();
    readers.set(selector, reader = compile(selector));
    return reader;
  };
}
