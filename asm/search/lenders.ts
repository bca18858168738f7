/**
 * A write that leaves a document's vectors unchanged does not index them again. The removed
 * version becomes a *lender*: its nodes stay in the graph, and stand for the live document of
 * its key, the *borrower*, which has none.
 *
 * 1. A key has at most one lender, which is not live and is in a sealed segment.
 * 2. Its borrower is in a later segment. A merge of both gives the nodes to the borrower.
 * 3. A lender without a borrower, which a failed write may leave, matches nothing.
 */
import { Live } from "./live";
import { documentRemove, Segment } from "./segment";

/** The current set of lenders, or 0. The next change may free it unless it is held. */
export function segmentLenders(handle: u32): u32 {
  return changetype<u32>(changetype<Segment>(handle).lenders);
}

/** Makes sure that the set exists and that nobody else holds it, and returns it. */
export function lendersToChange(handle: u32): u32 {
  const segment = changetype<Segment>(handle);
  segment.lenders = segment.lenders ? segment.lenders.toChange(segment.limit) : Live.create(segment.limit);
  return segmentLenders(handle);
}

/** Turns a live document into a lender. If it throws, nothing has changed. */
export function lenderAdd(handle: u32, doc: u32): void {
  const lenders = changetype<Live>(lendersToChange(handle));
  documentRemove(handle, doc);
  lenders.add(doc);
}

/** Turns a lender into garbage. */
export function lenderRemove(handle: u32, doc: u32): void {
  const lenders = changetype<Live>(lendersToChange(handle));
  if (!lenders.has(doc)) unreachable();
  lenders.remove(doc);
}
