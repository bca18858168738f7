/**
 * A map for names that come and go, in the order in which they were added.
 *
 * V8's `Map` and `Set` keep deleted entries until they are rehashed. A new iterator walks
 * all those at the front, a key that is deleted and set again lengthens its hash chain each
 * time, and a rehash of a million entries stalls. This map has none of those costs: it uses
 * linear hashing, so each insertion splits one bucket and each deletion merges one.
 *
 * There are as many buckets as entries, and both are numbered from 0 without gaps: the last
 * entry takes the index of a deleted one. An index takes 36 bytes, in pages:
 *
 *   items   key | value
 *   words   hash | next in its chain | older | newer | first of the bucket with this index
 */

const PAGE_BITS = 8;
const PAGE_ENTRIES = 1 << PAGE_BITS;
const PAGE_MASK = PAGE_ENTRIES - 1;
/** The first page begins with so many entries and doubles, because most maps stay small. */
const FIRST_ENTRIES = 2;
/** So few keys are compared in less time than it takes to hash one. */
const SCANNED_MAX = 4;

const HASH = 0;
const CHAIN = 1;
const OLDER = 2;
const NEWER = 3;
const BUCKET = 4;
const WORDS = 5;
const NONE = -1;

/** A hash table with string keys, whose operations take constant time whatever its history. */
export class LinkedMap<Value> {
  readonly #seed: number;
  #items: unknown[][] = [];
  #words: Int32Array[] = [];
  #size = 0;
  #oldest = NONE;
  #newest = NONE;

  /** @param seed `core.hashSeed`, so that clients cannot choose keys that collide; any number for a small map */
  constructor(seed: number) {
    this.#seed = seed;
  }

  get size(): number {
    return this.#size;
  }

  /** The key that was added first. */
  get oldest(): string | undefined {
    return this.#size === 0 ? undefined : this.#keyAt(this.#oldest);
  }

  has(key: string): boolean {
    return this.#find(key) !== NONE;
  }

  get(key: string): Value | undefined {
    const index = this.#find(key);
    return index === NONE ? undefined : this.#valueAt(index);
  }

  /** A key that is already there keeps its place in the order. */
  set(key: string, value: Value): void {
    const hash = this.#hashOf(key);
    const index = this.#findHashed(key, hash);
    if (index === NONE) this.#add(key, hash, value);
    else this.#items[index >> PAGE_BITS][2 * (index & PAGE_MASK) + 1] = value;
  }

  /** Returns whether the key was there. */
  delete(key: string): boolean {
    const index = this.#find(key);
    if (index !== NONE) this.#remove(index);
    return index !== NONE;
  }

  /** Deletes a key, and returns its value. */
  take(key: string): Value | undefined {
    const index = this.#find(key);
    if (index === NONE) return undefined;
    const value = this.#valueAt(index);
    this.#remove(index);
    return value;
  }

  clear(): void {
    this.#items = [];
    this.#words = [];
    this.#size = 0;
    this.#oldest = this.#newest = NONE;
  }

  /** A copy of the keys, oldest first. */
  keys(): string[] {
    return this.#map((index) => this.#keyAt(index));
  }

  /** A copy of the values, oldest first. */
  values(): Value[] {
    return this.#map((index) => this.#valueAt(index));
  }

  /** A copy of the entries, oldest first. */
  entries(): [key: string, value: Value][] {
    return this.#map((index) => [this.#keyAt(index), this.#valueAt(index)]);
  }

  /**
   * The keys in any order, while the map may change. As with SCAN, a key that is there
   * throughout comes at least once.
   */
  *scan(): Generator<string> {
    // Entries only move to lower indexes, so none can move behind this walk.
    for (let end = this.#size; (end = Math.min(end, this.#size)) > 0;) {
      yield this.#keyAt(--end);
    }
  }

  #map<Item>(itemAt: (index: number) => Item): Item[] {
    const items: Item[] = [];
    for (let at = this.#oldest; at !== NONE; at = this.#word(at, NEWER)) {
      items.push(itemAt(at));
    }
    return items;
  }

  // ------------------------------------------------------------------- pages

  #keyAt(index: number): string {
    return this.#items[index >> PAGE_BITS][2 * (index & PAGE_MASK)] as string;
  }

  #valueAt(index: number): Value {
    const items = this.#items[index >> PAGE_BITS];
    return items[2 * (index & PAGE_MASK) + 1] as Value;
  }

  #setItems(index: number, key: string, value: Value | undefined): void {
    const items = this.#items[index >> PAGE_BITS];
    items[2 * (index & PAGE_MASK)] = key;
    items[2 * (index & PAGE_MASK) + 1] = value;
  }

  #word(index: number, field: number): number {
    return this.#words[index >> PAGE_BITS][WORDS * (index & PAGE_MASK) + field];
  }

  #setWord(index: number, field: number, word: number): void {
    this.#words[index >> PAGE_BITS][WORDS * (index & PAGE_MASK) + field] = word;
  }

  /** Makes sure that the pages have an index, which is the next after those in use. */
  #reserve(index: number): void {
    const page = index >> PAGE_BITS;
    if (this.#words.length === 0) {
      this.#words = [new Int32Array(WORDS * FIRST_ENTRIES)];
      this.#items = [new Array(2 * FIRST_ENTRIES)];
    } else if (page === this.#words.length) {
      this.#words.push(new Int32Array(WORDS * PAGE_ENTRIES));
      this.#items.push(new Array(2 * PAGE_ENTRIES));
    } else if (page === 0 && WORDS * index === this.#words[0].length) {
      const words = new Int32Array(2 * WORDS * index);
      words.set(this.#words[0]);
      this.#words[0] = words;
      this.#items[0] = this.#items[0].concat(new Array(2 * index));
    }
  }

  // ----------------------------------------------------------------- buckets

  #hashOf(key: string): number {
    let hash = this.#seed ^ key.length;
    for (let i = 0; i < key.length; i++) {
      hash = Math.imul(hash ^ key.charCodeAt(i), 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    hash = Math.imul(hash, 0x85ebca6b);
    return hash ^ hash >>> 16;
  }

  /** There must be a bucket. */
  #bucketOf(hash: number): number {
    const mask = (1 << 32 - Math.clz32(this.#size - 1)) - 1;
    return (hash & mask) < this.#size ? hash & mask : hash & mask >> 1;
  }

  #find(key: string): number {
    if (this.#size > SCANNED_MAX) {
      return this.#findHashed(key, this.#hashOf(key));
    }
    for (let index = 0; index < this.#size; index++) {
      if (this.#keyAt(index) === key) return index;
    }
    return NONE;
  }

  #findHashed(key: string, hash: number): number {
    if (this.#size === 0) return NONE;
    let at = this.#word(this.#bucketOf(hash), BUCKET);
    for (; at !== NONE; at = this.#word(at, CHAIN)) {
      if (this.#word(at, HASH) === hash && this.#keyAt(at) === key) break;
    }
    return at;
  }

  #chain(index: number): void {
    const bucket = this.#bucketOf(this.#word(index, HASH));
    this.#setWord(index, CHAIN, this.#word(bucket, BUCKET));
    this.#setWord(bucket, BUCKET, index);
  }

  #unchain(index: number): void {
    let at = this.#bucketOf(this.#word(index, HASH));
    let field = BUCKET;
    while (this.#word(at, field) !== index) {
      at = this.#word(at, field);
      field = CHAIN;
    }
    this.#setWord(at, field, this.#word(index, CHAIN));
  }

  /** Moves the entries of a bucket to where they belong with the present count of buckets. */
  #redistribute(bucket: number): void {
    let at = this.#word(bucket, BUCKET);
    this.#setWord(bucket, BUCKET, NONE);
    while (at !== NONE) {
      const next = this.#word(at, CHAIN);
      this.#chain(at);
      at = next;
    }
  }

  // ----------------------------------------------------------------- entries

  /** Makes two entries neighbors in the order. */
  #join(older: number, newer: number): void {
    if (older === NONE) this.#oldest = newer;
    else this.#setWord(older, NEWER, newer);
    if (newer === NONE) this.#newest = older;
    else this.#setWord(newer, OLDER, older);
  }

  #add(key: string, hash: number, value: Value): void {
    const index = this.#size++;
    this.#reserve(index);
    this.#setWord(index, BUCKET, NONE);
    // The new bucket splits from the one that lacks its highest bit.
    if (index > 0) this.#redistribute(index ^ 1 << 31 - Math.clz32(index));
    this.#setItems(index, key, value);
    this.#setWord(index, HASH, hash);
    this.#chain(index);
    this.#join(this.#newest, index);
    this.#join(index, NONE);
  }

  #remove(index: number): void {
    const last = this.#size - 1;
    this.#unchain(index);
    this.#join(this.#word(index, OLDER), this.#word(index, NEWER));
    if (index !== last) this.#move(last, index);
    this.#setItems(last, "", undefined);
    this.#size = last;
    this.#redistribute(last);
    // One page is kept in reserve, for a size that goes up and down.
    if (this.#words.length > (last >> PAGE_BITS) + 2) {
      this.#words.pop();
      this.#items.pop();
    }
  }

  #move(from: number, to: number): void {
    this.#unchain(from);
    this.#setItems(to, this.#keyAt(from), this.#valueAt(from));
    this.#setWord(to, HASH, this.#word(from, HASH));
    this.#chain(to);
    this.#join(this.#word(from, OLDER), to);
    this.#join(to, this.#word(from, NEWER));
  }
}
