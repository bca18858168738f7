/** Documents in a core of their own. */

import { fromBytes } from "../../../../../src/base/byte_string.ts";
import { parseBytes } from "../../../../../src/json/input.ts";
import { parseStored } from "../../../../../src/json/parse.ts";
import { Core } from "../../../../../src/core/mod.ts";
import {
  JsonDocuments,
  type JsonEdit,
  type JsonValue,
  type NewDocument,
  type Span,
} from "../../../../../src/json/mod.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

const module = new WebAssembly.Module(
  await Deno.readFile(
    new URL("../../../../../wasm/aikv_invariants.wasm", import.meta.url),
  ),
);

/** Bytes of a text. */
export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

export class JsonSpace {
  readonly core: Core;
  readonly json: JsonDocuments;
  readonly databases = 2;

  private constructor(core: Core, bytesMax: number) {
    this.core = core;
    this.json = new JsonDocuments(core, bytesMax);
  }

  static async create(bytesMax = 1 << 30): Promise<JsonSpace> {
    const core = await Core.start(module, 2, new Uint8Array(24));
    core.x.setClock(1_000_000);
    return new JsonSpace(core, bytesMax);
  }

  value(text: string): Span {
    return this.json.spanOf(this.document(text));
  }

  entry(key: string, db = 0): number {
    return this.core.x.find(db, this.core.putText(key), key.length);
  }

  store(key: string, text: string, db = 0): number {
    this.json.begin(false);
    const document = this.document(text);
    const entry = this.json.store(
      db,
      this.core.putText(key),
      key.length,
      document,
    );
    this.json.end();
    return entry;
  }

  document(text: string): NewDocument {
    const bytes = utf8(text);
    return this.json.parseDocument(
      this.core.putBytes(bytes),
      bytes.length,
      false,
    );
  }

  edit<T>(key: string, change: (edit: JsonEdit) => T): T {
    this.json.begin(false);
    try {
      return this.json.edit(0, this.entry(key), change);
    } finally {
      this.json.end();
    }
  }

  delete(key: string, db = 0): void {
    this.core.x.deleteKey(db, this.core.putText(key), key.length);
  }

  text(key: string, db = 0): string | undefined {
    const entry = this.entry(key, db);
    return entry === 0 ? undefined : decoder.decode(this.json.text(entry));
  }

  /** Everything that is kept: keys with their texts. */
  contents(): string[] {
    const { x } = this.core;
    const found: string[] = [];
    for (let db = 0; db < this.databases; db++) {
      let cursor = 0;
      do {
        cursor = x.scanRun(db, cursor, 64, 0);
        const entries: number[] = [];
        for (let i = 0; i < x.emittedTotal(); i++) entries.push(x.emittedAt(i));
        for (const entry of entries) {
          const key = fromBytes(
            this.core.bytes(x.entryKey(entry), x.entryKeyLength(entry)),
          );
          found.push(
            `${db} ${key} ${decoder.decode(this.json.text(entry))}`,
          );
        }
      } while (cursor !== 0);
    }
    return found.sort();
  }
}

const { core: parser } = await JsonSpace.create();

/** The core's canonical form of a text. */
export function canonicalOf(
  bytes: Uint8Array,
  depthMax = 127,
  core = parser,
): Uint8Array {
  const { x } = core;
  const text = parseBytes(core, bytes, { depthMax, isPrefix: false });
  const length = x.jsonTextLength(text);
  const ptr = x.alloc(length);
  x.jsonTextRead(text, 0, length, ptr);
  const canonical = core.bytes(ptr, length);
  x.free(ptr);
  x.jsonTextRelease(text);
  return canonical;
}

/** The tree of a text. */
export function parseJson(bytes: Uint8Array): JsonValue {
  return parseStored(canonicalOf(bytes));
}
