/** The records of one paged document (asm/types/json/paged.ts), as texts. */

import { concatenated } from "../../base/byte_string.ts";
import {
  JSON_ARRAY,
  JSON_CHUNK,
  JSON_FRAGMENT,
  JSON_MEMBER_HEAD_BYTES,
  JSON_OBJECT,
  JSON_STRING,
} from "../../core/mod.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { Span } from "../span.ts";
import { OPEN_BRACE, OPEN_BRACKET, QUOTE } from "../syntax.ts";
import { TextDocument, textOf } from "../text/document.ts";
import { JsonWork } from "../work.ts";
import type { MemberSink } from "./splitter.ts";

/** The container whose only member is the root. */
export const TOP = 0;

/** The place of a container's number, which the core fills. */
const NO_NUMBER = new Uint8Array(8);
const NO_KEY = new Uint8Array(0);
/** The container that a long text becomes, by its first byte. */
const KINDS: ReadonlyMap<number, number> = new Map([
  [OPEN_BRACKET, JSON_ARRAY],
  [OPEN_BRACE, JSON_OBJECT],
  [QUOTE, JSON_STRING],
]);

/** Stores a record, and returns the number of the container that it is. */
type Write = (ptr: number, bytes: number) => number;

/** A record. Its views of the core must be used at once. */
export interface Member {
  /** The key as JSON; empty in an array. */
  readonly key: Uint8Array;
  /** The text of a fragment or chunk, or the number of a container. */
  readonly value: Uint8Array | number;
  readonly kind: number;
}

/** Every method may throw as a page does. */
export class DocumentPages {
  /** The address of the head, which holds for one command. */
  head: number;
  /** Counts the changes that can move ranks. */
  version = 0;
  readonly #core: Core;

  constructor(core: Core, head: number) {
    this.#core = core;
    this.head = head;
  }

  get textLength(): number {
    return this.#core.x.jsonPagesTextLength(this.head);
  }

  firstRank(container: number): number {
    return this.#core.x.jsonFirstRank(this.head, container) >>> 0;
  }

  /** The rank of an object's member, or -1. */
  findRank(container: number, key: Uint8Array): number {
    const ptr = this.#core.putBytes(key);
    if (ptr === 0) throw new OutOfMemory();
    return this.#core.x.jsonFindRank(this.head, container, ptr, key.length);
  }

  memberAt(rank: number): Member {
    const core = this.#core;
    const start = core.x.jsonMemberAt(this.head, rank) >>> 0;
    const end = start + (core.x.jsonMemberLength() >>> 0);
    const { dataView, u8 } = core;
    const keyStart = start + JSON_MEMBER_HEAD_BYTES;
    const keyEnd = keyStart + dataView.getUint32(start + 1, true);
    return {
      key: u8.subarray(keyStart, keyEnd),
      value: u8[start] === JSON_FRAGMENT || u8[start] === JSON_CHUNK
        ? u8.subarray(keyEnd, end)
        : dataView.getFloat64(keyEnd, true),
      kind: u8[start],
    };
  }

  /** The text of the long string that a container is. */
  stringText(container: number): Uint8Array {
    const [first, end] = [container, container + 1].map((n) =>
      this.firstRank(n)
    );
    const quote = Uint8Array.of(QUOTE);
    const chunks = Array.from(
      { length: end - first },
      (_, i) => (this.memberAt(first + i).value as Uint8Array).slice(),
    );
    return concatenated([quote, ...chunks, quote]);
  }

  /** Makes a text of the core the root of an empty document. */
  fill(text: number): void {
    this.#storeText(undefined, this.#spanOf(text), this.#inserter(TOP, 0));
  }

  /** A sink that adds or replaces the value of an object's key. */
  putting(container: number, key: Uint8Array): MemberSink {
    const sink = this.#objectSink(container);
    return (_, value) => sink(key, value);
  }

  /** A sink that replaces the element of an array at a rank. */
  replacing(rank: number): MemberSink {
    const { x } = this.#core;
    return this.#sink((ptr, bytes) =>
      x.jsonReplaceMember(this.head, rank, ptr, bytes)
    );
  }

  remove(rank: number, count: number): void {
    this.version++;
    this.#core.x.jsonRemoveMembers(this.head, rank, count);
  }

  /** A sink that adds values to an array from an index on. */
  inserting(container: number, index: number): MemberSink {
    return this.#sink(this.#inserter(container, index));
  }

  #inserter(container: number, index: number): Write {
    const { x } = this.#core;
    return (ptr, bytes) =>
      x.jsonInsertElement(this.head, container, index++, ptr, bytes, 0);
  }

  #objectSink(container: number): MemberSink {
    const { x } = this.#core;
    return this.#sink((ptr, bytes) =>
      x.jsonPutMember(this.head, container, ptr, bytes, 0)
    );
  }

  #sink(write: Write): MemberSink {
    return (key, value) => {
      const { x } = this.#core;
      if (value === "array") {
        return this.inserting(
          this.#store(JSON_ARRAY, key, NO_NUMBER, write),
          0,
        );
      }
      if (value === "object") {
        return this.#objectSink(
          this.#store(JSON_OBJECT, key, NO_NUMBER, write),
        );
      }
      if (value instanceof Span) return void this.#storeText(key, value, write);
      if (value.length <= x.jsonFragmentBytes()) {
        return void this.#store(JSON_FRAGMENT, key, value, write);
      }
      const text = textOf(this.#core, value);
      try {
        this.#storeText(key, this.#spanOf(text), write);
      } finally {
        x.jsonTextRelease(text);
      }
    };
  }

  #spanOf(text: number): Span {
    return new TextDocument(this.#core, new JsonWork(), text).span();
  }

  #storeText(key: Uint8Array | undefined, span: Span, write: Write): void {
    const { x } = this.#core;
    const { source: { text }, start, end } = span;
    const kind = KINDS.get(span.firstByte);
    if (kind === undefined || span.length <= x.jsonFragmentBytes()) {
      return void this.#store(JSON_FRAGMENT, key, span, write);
    }
    const numbers = kind === JSON_STRING
      ? new Uint8Array(
        Float64Array.of(0, x.jsonStringLength(text, start, end)).buffer,
      )
      : NO_NUMBER;
    const container = this.#store(kind, key, numbers, write);
    x.jsonPagesFill(this.head, container, text, start, end);
  }

  #store(
    kind: number,
    key: Uint8Array = NO_KEY,
    value: Uint8Array | Span,
    write: Write,
  ): number {
    const core = this.#core;
    const bytes = JSON_MEMBER_HEAD_BYTES + key.length + value.length;
    const ptr = core.x.alloc(bytes) >>> 0;
    if (ptr === 0) throw new OutOfMemory();
    this.version++;
    try {
      core.u8[ptr] = kind;
      core.dataView.setUint32(ptr + 1, key.length, true);
      core.u8.set(key, ptr + JSON_MEMBER_HEAD_BYTES);
      const at = ptr + JSON_MEMBER_HEAD_BYTES + key.length;
      if (value instanceof Span) {
        core.x.jsonTextRead(value.source.text, value.start, value.end, at);
      } else core.u8.set(value, at);
      return write(ptr, bytes);
    } finally {
      core.x.free(ptr);
    }
  }
}
