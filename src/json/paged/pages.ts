/** The records of one paged document (asm/types/json/paged.ts), as texts. */

import {
  JSON_ARRAY,
  JSON_FRAGMENT,
  JSON_MEMBER_HEAD_BYTES,
  JSON_OBJECT,
} from "../../core/mod.ts";
import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { OPEN_BRACE, OPEN_BRACKET } from "../syntax.ts";
import { TextDocument, textOf } from "../text/document.ts";
import { JsonWork } from "../work.ts";
import type { MemberSink, MemberValue } from "./splitter.ts";

/** The container whose only member is the root. */
export const TOP = 0;

const NUMBER_BYTES = 8;

/** A record. Its views of the core must be used at once. */
export interface Member {
  /** The key as JSON; empty in an array. */
  readonly key: Uint8Array;
  /** The text of a fragment, or the number of a container. */
  readonly value: Uint8Array | number;
  readonly isObject: boolean;
}

/** Every method may throw as a page does. */
export class DocumentPages {
  /** The address of the head, which holds for one command. */
  head: number;
  /** Counts the changes that can move ranks. */
  version = 0;
  readonly #core: Core;
  /** The container that a sink has added last. */
  #added = 0;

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
      value: u8[start] === JSON_FRAGMENT
        ? u8.subarray(keyEnd, end)
        : dataView.getFloat64(keyEnd, true),
      isObject: u8[start] === JSON_OBJECT,
    };
  }

  /** Gives a sink the value of a canonical text, which is no view of the core. */
  write(sink: MemberSink, bytes: Uint8Array): void {
    const { x } = this.#core;
    if (this.#kindOf(bytes[0], bytes.length) === undefined) {
      return void sink(undefined, bytes);
    }
    const text = textOf(this.#core, bytes);
    try {
      this.writeText(sink, text);
    } finally {
      x.jsonTextRelease(text);
    }
  }

  /** The same for a text of the core. */
  writeText(sink: MemberSink, text: number): void {
    const { x } = this.#core;
    const view = new TextDocument(this.#core, new JsonWork(), text);
    const kind = this.#kindOf(view.byteAt(0), view.length);
    sink(undefined, kind ?? view.copy(0, view.length));
    if (kind !== undefined) x.jsonPagesFill(this.head, this.#added, text, 0);
  }

  /** The container that a text becomes, by its first byte and its length. */
  #kindOf(first: number, length: number): "array" | "object" | undefined {
    if (length <= this.#core.x.jsonFragmentBytes()) return undefined;
    if (first === OPEN_BRACKET) return "array";
    return first === OPEN_BRACE ? "object" : undefined;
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
    const { x } = this.#core;
    return this.#sink((ptr, bytes) =>
      x.jsonInsertElement(this.head, container, index++, ptr, bytes, 0)
    );
  }

  #objectSink(container: number): MemberSink {
    const { x } = this.#core;
    return this.#sink((ptr, bytes) =>
      x.jsonPutMember(this.head, container, ptr, bytes, 0)
    );
  }

  /** @param write stores a record, and returns the number of the container that it is */
  #sink(write: (ptr: number, bytes: number) => number): MemberSink {
    return (key, value) => {
      const core = this.#core;
      const bytes = JSON_MEMBER_HEAD_BYTES + (key?.length ?? 0) +
        (typeof value === "string" ? NUMBER_BYTES : value.length);
      const ptr = core.x.alloc(bytes) >>> 0;
      if (ptr === 0) throw new OutOfMemory();
      this.version++;
      try {
        writeMember(core, ptr, key, value);
        const container = this.#added = write(ptr, bytes);
        if (value === "array") return this.inserting(container, 0);
        return value === "object" ? this.#objectSink(container) : undefined;
      } finally {
        core.x.free(ptr);
      }
    };
  }
}

function writeMember(
  { dataView, u8 }: Core,
  ptr: number,
  key: Uint8Array | undefined,
  value: MemberValue,
): void {
  const keyBytes = key?.length ?? 0;
  dataView.setUint32(ptr + 1, keyBytes, true);
  if (key !== undefined) u8.set(key, ptr + JSON_MEMBER_HEAD_BYTES);
  if (typeof value === "string") {
    u8[ptr] = value === "array" ? JSON_ARRAY : JSON_OBJECT;
  } else {
    u8[ptr] = JSON_FRAGMENT;
    u8.set(value, ptr + JSON_MEMBER_HEAD_BYTES + keyBytes);
  }
}
