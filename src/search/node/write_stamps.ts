/** Tells queries which keys of an index may have been written since they matched. */

/** A power of two. Keys that share a bucket cause needless checks, and nothing worse. */
const BUCKETS = 8192;
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** FNV-1a. */
function bucketOf(key: string): number {
  let hash = FNV_OFFSET;
  for (let at = 0; at < key.length; at++) {
    hash = Math.imul(hash ^ key.charCodeAt(at), FNV_PRIME);
  }
  return (hash ^ hash >>> 16) & BUCKETS - 1;
}

export class WriteStamps {
  #count = 0;
  /** The stamp of each bucket's latest write; undefined before the first query. */
  #latest: Float64Array | undefined = undefined;

  /** The stamp of the present. */
  now(): number {
    this.#latest ??= new Float64Array(BUCKETS);
    return this.#count;
  }

  note(key: string): void {
    if (this.#latest !== undefined) this.#latest[bucketOf(key)] = ++this.#count;
  }

  /** False only if the key has not been written since `now` returned the stamp. */
  mayHaveChanged(key: string, stamp: number): boolean {
    return this.#count > stamp && this.#latest![bucketOf(key)] > stamp;
  }
}
