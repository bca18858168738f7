/**
 * The mapping between the document numbers in use and the dense ones that replace them
 * when the running garbage collection ends. Lists that it has rewritten store new
 * numbers, which their readers map back.
 */
import { wordAt } from "./arrays";

@unmanaged
export class Renumbering {
  /** The numbers below this existed when the collection began. Later ones are all kept. */
  oldLimit: u32;
  droppedCount: u32;
  /** By old number, the new one; for a dropped document, that of the next. */
  newNumbers: u32;
  oldNumbers: u32;

  @inline toNew(doc: u32): u32 {
    return doc < this.oldLimit ? wordAt(this.newNumbers, doc) : doc - this.droppedCount;
  }

  @inline toOld(doc: u32): u32 {
    return doc + this.droppedCount < this.oldLimit ? wordAt(this.oldNumbers, doc) : doc + this.droppedCount;
  }
}
