/**
 * The trees of documents: a write-back LRU cache over their texts in the core
 * (asm/types/json/json.ts). Evicting a tree packs its document, which writes the text
 * first if the tree has been edited.
 *
 * A tree is in one of three lists, or in none if it is too large to pack or has edits
 * that can still be rolled back. Small and large trees have separate lists and budgets,
 * so that a scan of small documents evicts no large one.
 *
 * Callers settle with the core (`JsonDocuments.settle`) before anything here evicts.
 */

import { assert } from "../base/assert.ts";
import type { Core } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import { JsonDocument } from "./document.ts";
import {
  CACHE_BYTES,
  PACKED_BYTES_MAX,
  TEXT_BYTES_PER_BYTE,
  TREE_BYTES_PER_BYTE,
} from "./limits.ts";
import { grow, LruList } from "./lru_list.ts";
import { lasting } from "./packed/canonical.ts";
import { parseStored } from "./parse.ts";
import { JsonTooLarge } from "./problems.ts";
import { COMPACT, JsonWriter } from "./serialize.ts";
import { DOCUMENT_BYTES, valueBytes } from "./size.ts";
import type { JsonValue } from "./value.ts";

/** The largest small tree, which is packed in about a millisecond. */
const SMALL_BYTES_MAX = 256 * 1024;
/** Trees that a list keeps whatever its budget, so that a few can be edited in turn. */
const KEPT_TREES = 4;
/** Seconds without use after which a tree is evicted. */
const SMALL_IDLE_SECONDS = 10;
const LARGE_IDLE_SECONDS = 60;
/** The budgets as shares of `maxmemory`. */
const SMALL_SHARE = 1 / 16;
const LARGE_SHARE = 1 / 4;
/** The largest tree that is packed, as a share of the limit on all trees. */
const PACKABLE_SHARE = 1 / 32;
/** Bytes of trees after which a command stops evicting. */
const STEP_BYTES = 1024 * 1024;

/** A large tree whose text is being written in steps. */
interface Packing {
  readonly document: JsonDocument;
  readonly steps: Generator<void, Uint8Array>;
}

/** Expands and packs documents, and finds their trees by handle. */
export class TreeCache {
  /** The size of the largest tree that is packed. */
  readonly packableBytesMax: number;
  /** The length up to which the tree of any text is that small. */
  readonly packableTextBytesMax: number;
  /** Texts that were parsed into trees. */
  expansions = 0;
  readonly #core: Core;
  readonly #bytesMax: number;
  readonly #writer = new JsonWriter(PACKED_BYTES_MAX);
  /** By handle; handles begin at 1. */
  readonly #documents: (JsonDocument | undefined)[] = [undefined];
  readonly #freeHandles: number[] = [];
  readonly #small = new LruList<JsonDocument>();
  readonly #large = new LruList<JsonDocument>();
  /** Edited trees whose text found no space. */
  readonly #waiting = new LruList<JsonDocument>();
  #smallBytesMax = 0;
  #largeBytesMax = 0;
  #keptTrees = 0;
  #packing: Packing | undefined = undefined;
  #nowSeconds = 0;

  /** @param bytesMax of V8's heap for the trees that cannot be evicted */
  constructor(core: Core, bytesMax: number) {
    this.#core = core;
    this.#bytesMax = bytesMax;
    this.packableBytesMax = Math.min(
      PACKED_BYTES_MAX,
      Math.floor(bytesMax * PACKABLE_SHARE),
    );
    this.packableTextBytesMax = this.packableBytesMax / TREE_BYTES_PER_BYTE;
    core.x.jsonPackUpTo(this.packableBytesMax, this.packableTextBytesMax);
    this.configure(CACHE_BYTES, 0);
  }

  /** Sets the budgets from `json-cache-size` and `maxmemory`. */
  configure(cacheBytes: number, maxmemory: number): void {
    const memoryMax = maxmemory || Infinity;
    this.#keptTrees = cacheBytes === 0 ? 0 : KEPT_TREES;
    this.#smallBytesMax = Math.min(
      cacheBytes,
      memoryMax * SMALL_SHARE,
      this.#bytesMax / 2,
    );
    this.#largeBytesMax = Math.min(
      this.#keptTrees * this.packableBytesMax,
      memoryMax * LARGE_SHARE,
    );
  }

  /** The number of trees. */
  get count(): number {
    return this.#documents.length - 1 - this.#freeHandles.length;
  }

  /**
   * Bytes that trees may grow by; negative if they are over the limit. Evictable trees
   * have an allowance beyond it, so that the result does not depend on what was read.
   */
  get freeBytes(): number {
    const exempt = Math.min(this.#evictableBytes, this.#allowanceBytes);
    return this.#bytesMax - Math.max(0, this.#core.x.jsonTreeBytes() - exempt);
  }

  get #evictableBytes(): number {
    return this.#small.bytes + this.#large.bytes;
  }

  get #allowanceBytes(): number {
    return (KEPT_TREES + 1) * this.packableBytesMax;
  }

  // ---------------------------------------------------------------- documents

  at(handle: number): JsonDocument {
    return this.#documents[handle]!;
  }

  /** The tree of an entry's document, which is expanded if it is packed. */
  of(entry: number): JsonDocument {
    const handle = this.#core.x.jsonHandle(entry);
    const document = handle === 0 ? this.#expand(entry) : this.at(handle);
    this.#touch(document);
    return document;
  }

  #expand(entry: number): JsonDocument {
    // One command can name more documents than V8's heap holds.
    while (
      this.#evictableBytes - this.#allowanceBytes > Math.max(0, this.freeBytes)
    ) {
      const isSmall = this.#small.bytes > this.#large.bytes;
      this.#evict((isSmall ? this.#small : this.#large).oldest!);
    }
    const { x } = this.#core;
    const root = this.parse(entry);
    const document = this.#add(root, this.bytesOf(entry, root));
    document.block = x.jsonExpanded(entry, document.handle, document.bytes);
    this.expansions++;
    return document;
  }

  /** The size that the tree of an entry's document has, or would have. */
  bytesOf(entry: number, root?: JsonValue): number {
    return this.#core.x.jsonBytes(entry) ||
      DOCUMENT_BYTES + valueBytes(root ?? this.parse(entry));
  }

  /** A new tree from the text of an entry's document. */
  parse(entry: number): JsonValue {
    const core = this.#core;
    const text = core.x.jsonText(entry);
    assert(text !== 0, "a document without a tree has a text");
    return parseStored(core.view(text, core.x.jsonTextLength(text)));
  }

  /**
   * The address of a new document that belongs to no key yet. It is packed if it can be.
   *
   * @param roomBytes the size that the tree may have if it cannot be packed
   * @param canonical the text of `root`, if the caller has it; it may be a view of the core
   * @throws OutOfMemory
   */
  create(
    root: JsonValue,
    roomBytes: number,
    canonical?: Uint8Array,
  ): number {
    const bytes = DOCUMENT_BYTES + valueBytes(root);
    if (bytes <= this.packableBytesMax) {
      const packed = this.createPacked(canonical ?? this.#write(root), bytes);
      this.#writer.begin(COMPACT);
      if (packed !== 0) return packed;
    }
    if (bytes > roomBytes) throw new OutOfMemory();
    const document = this.#add(root, bytes);
    const block = this.#core.x.jsonNew(document.handle, 0, bytes);
    if (block === 0) {
      this.release(document.handle);
      throw new OutOfMemory();
    }
    document.block = block;
    this.#touch(document);
    return block;
  }

  /** `create` from a canonical text, whose tree need not have been measured; 0 if there is no space. */
  createPacked(canonical: Uint8Array | undefined, treeBytes = 0): number {
    const text = this.#copyToCore(canonical);
    return text === 0 ? 0 : this.#core.x.jsonNew(0, text, treeBytes);
  }

  #add(root: JsonValue, bytes: number): JsonDocument {
    const handle = this.#freeHandles.pop() ?? this.#documents.length;
    return this.#documents[handle] = new JsonDocument(root, bytes, handle);
  }

  /** Forgets a tree. */
  release(handle: number): void {
    const document = this.at(handle);
    this.#unmark(document);
    document.list?.remove(document);
    document.block = 0;
    this.#documents[handle] = undefined;
    this.#freeHandles.push(handle);
  }

  /**
   * Notes that a tree has grown by `bytes`, and that the number of its edits that can
   * be rolled back has changed by `pins`.
   */
  changed(document: JsonDocument, bytes: number, pins: number): void {
    grow(document, bytes);
    document.pins += pins;
    if (document.block !== 0) this.#touch(document);
  }

  #touch(document: JsonDocument): void {
    const { bytes } = document;
    this.#unmark(document);
    document.usedSeconds = this.#nowSeconds;
    if (document.pins > 0 || bytes > this.packableBytesMax) {
      document.list?.remove(document);
    } else if (document.missingBytes > 0) this.#waiting.touch(document);
    else (bytes > SMALL_BYTES_MAX ? this.#large : this.#small).touch(document);
  }

  #unmark(document: JsonDocument): void {
    if (document === this.#packing?.document) this.#packing = undefined;
  }

  // ------------------------------------------------------------------ packing

  /** The text of a tree; undefined if it is too long to pack. */
  #write(root: JsonValue): Uint8Array | undefined {
    return unlessTooLarge(() => this.#writer.write(root));
  }

  /** A text in the core; 0 if there is no space for it. */
  #copyToCore(bytes: Uint8Array | undefined): number {
    if (bytes === undefined || bytes.length > PACKED_BYTES_MAX) return 0;
    const core = this.#core;
    assert(bytes.length > 0, "the view of a text is not detached");
    const source = lasting(core, bytes);
    const text = core.x.jsonTextNew(bytes.length);
    if (text !== 0) core.u8.set(source(), text >>> 0);
    return text;
  }

  /** Gives an edited document its text; false if it has to wait for space. */
  #setText(document: JsonDocument, bytes: Uint8Array | undefined): boolean {
    const text = this.#copyToCore(bytes);
    if (text === 0) {
      document.missingBytes = bytes?.length ?? Infinity;
      this.#touch(document);
    } else this.#core.x.jsonSetText(document.block, text);
    this.#unmark(document);
    // Frees the buffer of a large text.
    this.#writer.begin(COMPACT);
    return text !== 0;
  }

  #isEdited({ block }: JsonDocument): boolean {
    return this.#core.x.jsonIsEdited(block) !== 0;
  }

  /** Takes a tree out of its list: the document is packed, or waits for space. */
  #evict(document: JsonDocument): void {
    if (
      this.#isEdited(document) &&
      !this.#setText(document, this.#write(document.root))
    ) return;
    this.#core.x.jsonDropTree(document.block);
    this.release(document.handle);
  }

  /** The least recently used tree of a list that is over its budget. */
  #excess(): JsonDocument | undefined {
    const small = this.#small;
    const large = this.#large;
    // A cache that exceeds its allowance shrinks when other trees need the space.
    const isOver = small.bytes > this.#smallBytesMax ||
      small.bytes > this.packableBytesMax &&
        this.freeBytes < this.#bytesMax / 2;
    if (isOver && small.count > this.#keptTrees) return small.oldest;
    return large.bytes > this.#largeBytesMax && large.count > this.#keptTrees
      ? large.oldest
      : undefined;
  }

  /** Evicts a bounded amount of what exceeds the budgets. */
  trim(): void {
    for (let bytes = 0; bytes < STEP_BYTES;) {
      const document = this.#excess();
      if (document === undefined) return;
      bytes += document.bytes;
      this.#evict(document);
    }
  }

  /**
   * Writes the texts of a bounded amount of edited trees while `isShort`, so that they
   * count as text. The trees stay. Returns whether it wrote any.
   */
  writeBack(isShort: () => boolean): boolean {
    const { x } = this.#core;
    let hasWritten = false;
    for (const list of [this.#small, this.#large]) {
      let document = list.newest;
      for (let bytes = 0; document !== undefined && bytes < STEP_BYTES;) {
        const { older } = document;
        if (x.jsonUnpackedBytes() <= this.#waiting.bytes) return hasWritten;
        if (this.#isEdited(document)) {
          if (!isShort()) return hasWritten;
          bytes += document.bytes;
          if (this.#setText(document, this.#write(document.root))) {
            hasWritten = true;
          }
        }
        document = older;
      }
    }
    return hasWritten;
  }

  /** Frees the text of an entry's document, whose tree then waits for space. */
  unpack(entry: number): void {
    const document = this.of(entry);
    document.missingBytes = this.#core.x.jsonDropText(document.block);
    this.#touch(document);
  }

  // --------------------------------------------------------------- background

  /** Evicts idle and excess trees until the time is up; true if more remain. */
  work(nowMs: number, isTimeUp: () => boolean): boolean {
    this.#nowSeconds = Math.floor(nowMs / 1000);
    while (this.#retryWaiting()) if (isTimeUp()) break;
    do {
      const document = this.#packing?.document ?? this.#excess() ??
        this.#idle(this.#small, SMALL_IDLE_SECONDS) ??
        this.#idle(this.#large, LARGE_IDLE_SECONDS);
      if (document === undefined) return false;
      if (document.list === this.#large && this.#isEdited(document)) {
        this.#packStep(document);
      } else this.#evict(document);
    } while (!isTimeUp());
    return true;
  }

  #idle(
    { oldest }: LruList<JsonDocument>,
    seconds: number,
  ): JsonDocument | undefined {
    return oldest !== undefined &&
        this.#nowSeconds - oldest.usedSeconds > seconds
      ? oldest
      : undefined;
  }

  /** Writes a piece of a large tree's text. Any use of the tree abandons the text. */
  #packStep(document: JsonDocument): void {
    const { steps } = this.#packing ??= {
      document,
      steps: new JsonWriter(PACKED_BYTES_MAX).writeInSteps(document.root),
    };
    const step = unlessTooLarge(() => steps.next());
    if (step !== undefined && !step.done) return;
    if (this.#setText(document, step?.value)) this.#evict(document);
  }

  /** Returns the tree that has waited longest to its list if its text would fit now. */
  #retryWaiting(): boolean {
    const document = this.#waiting.oldest;
    if (document === undefined) return false;
    const { x } = this.#core;
    const length = Math.min(
      document.missingBytes,
      document.bytes * TEXT_BYTES_PER_BYTE,
    );
    const text = length > PACKED_BYTES_MAX ? 0 : x.jsonTextNew(length);
    x.jsonTextFree(text);
    if (text !== 0) document.missingBytes = 0;
    this.#touch(document);
    return text !== 0;
  }
}

function unlessTooLarge<T>(write: () => T): T | undefined {
  try {
    return write();
  } catch (error) {
    if (error instanceof JsonTooLarge) return undefined;
    throw error;
  }
}
