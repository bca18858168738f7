/**
 * The best hits of a query, in a binary heap with the worst at the root. Without a limit,
 * it is a plain list in the order of arrival. A hit owns the copy of its sort text.
 */
import { bytesCompare } from "../../base/bytes";
import { free } from "../../base/memory";
import { siftDown, siftUp } from "../../base/priority_queue";
import { grown } from "../arrays";
import { boxData, boxLength, boxNew } from "../column";
import { Segment } from "../segment";

/** Bytes of a sort text that fit in a rank exactly. */
const RANK_BYTES: u32 = 6;

@unmanaged
export class Hit {
  /** Higher is better. It is NaN for a document that lacks the sort value. */
  rank: f64;
  score: f64;
  id: u32;
  /** The order of arrival, which breaks ties. */
  sequence: u32;
  /** A box that decides between equal ranks, or 0. */
  text: u32;
  padding: u32;
}

const candidate = changetype<Hit>(memory.data(offsetof<Hit>(), 16));

// @ts-ignore: decorator
@inline
function copyHit(target: Hit, source: Hit): void {
  v128.store(changetype<u32>(target), v128.load(changetype<u32>(source)));
  v128.store(changetype<u32>(target), v128.load(changetype<u32>(source), 16), 16);
}

/** The first bytes of a text as a number with the same order. */
function prefixRank(box: u32): f64 {
  const length = min(boxLength(box), RANK_BYTES);
  const prefix = load<u64>(boxData(box)) & (<u64>1 << (length << 3)) - 1;
  return <f64><i64>(bswap(prefix) >> 16);
}

@unmanaged
export class TopK {
  hits: u32;
  count: u32;
  /** The most hits to keep; negative for the list of all. */
  limit: i32;
  sequence: u32;
  /** The column to sort by; 0 for descending scores. */
  column: u32;
  isText: bool;
  isAscending: bool;

  @inline get arity(): u32 {
    return 2;
  }

  @inline move(to: u32, source: u32): void {
    copyHit(this.hit(to), this.hit(source));
  }

  @inline keyAt(index: u32): Hit {
    return this.hit(index);
  }

  @inline hit(index: u32): Hit {
    return changetype<Hit>(this.hits + index * offsetof<Hit>());
  }

  @inline get isFull(): bool {
    return this.count == <u32>this.limit;
  }

  /** The score that a document must exceed to become a hit. */
  @inline get threshold(): f64 {
    return this.isFull && !this.column ? this.hit(0).rank : -Infinity;
  }

  /** Whether the zone map rules out every document in the window of this number. */
  rejectsWindow(segment: Segment, doc: u32): bool {
    if (this.limit == 0) return true;
    if (!this.isFull || !this.column || this.isText || isNaN(this.hit(0).rank)) return false;
    const rank = this.hit(0).rank;
    const column = segment.column(this.column);
    return this.isAscending ? !column.mayHold(segment, doc, -Infinity, -rank) : !column.mayHold(segment, doc, rank, Infinity);
  }

  /** Whether `a` is the worse hit, which belongs nearer to the root. */
  precedes(a: Hit, b: Hit): bool {
    if (a.rank < b.rank) return true;
    if (a.rank > b.rank) return false;
    if (isNaN(a.rank) != isNaN(b.rank)) return isNaN(a.rank);
    const order = a.text == 0
      ? 0
      : bytesCompare(boxData(a.text), boxLength(a.text), boxData(b.text), boxLength(b.text));
    return (order == 0 ? a.sequence > b.sequence : order > 0) == this.isAscending;
  }

  /** Keeps a document if it is among the best so far; false if out of memory. */
  offer(segment: Segment, doc: u32, id: u32, score: f64): bool {
    candidate.rank = score;
    candidate.text = 0;
    if (this.column) {
      const column = segment.column(this.column);
      const box = this.isText ? column.box(segment, doc) : 0;
      const value = box != 0 ? prefixRank(box) : this.isText ? NaN : column.firstNumber(segment, doc);
      candidate.rank = this.isAscending ? -value : value;
      candidate.text = box;
    }
    if (this.isFull && candidate.rank < this.hit(0).rank) return true;
    candidate.score = score;
    candidate.id = id;
    candidate.sequence = this.sequence++;
    if (this.isFull) {
      if (this.precedes(candidate, this.hit(0))) return true;
    } else {
      const hits = grown(this.hits, <u64>(this.count + 16 & ~15) * offsetof<Hit>());
      if (hits == 0) return false;
      this.hits = hits;
    }
    if (candidate.text != 0) {
      candidate.text = boxNew(boxData(candidate.text), boxLength(candidate.text));
      if (candidate.text == 0) return false;
    }
    if (this.isFull) this.replaceWorst(candidate);
    else this.push(candidate);
    return true;
  }

  private push(hit: Hit): void {
    const last = this.count++;
    copyHit(this.hit(this.limit > 0 ? siftUp<TopK, Hit>(this, last, hit) : last), hit);
  }

  private replaceWorst(hit: Hit): void {
    free(this.hit(0).text);
    copyHit(this.hit(siftDown<TopK, Hit>(this, 0, this.count, hit)), hit);
  }

  /** Removes the worst hit, or the last of a list. The result is valid until the next call. */
  pop(): Hit {
    const last = this.hit(--this.count);
    if (this.limit < 0) return last;
    copyHit(candidate, this.hit(0));
    this.replaceWorst(last);
    return candidate;
  }

  free(): void {
    for (let i: u32 = 0; i < this.count; i++) free(this.hit(i).text);
    free(this.hits);
    free(changetype<u32>(this));
  }
}
