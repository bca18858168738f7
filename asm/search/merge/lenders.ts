/** The first and the last step of a merge, which carry over the lenders (`../lenders.ts`). */
import { allocZeroed } from "../arrays";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { documentFindSame } from "../keys";
import { lendersToChange } from "../lenders";
import { Live } from "../live";
import { needed } from "../pages";
import { Borrower, Input, Merge } from "./state";

const LOOKUP_EFFORT: u32 = 200;

/** Looks for the borrower of each lender, and keeps the lender if no input has it. True while there is more. */
export function mergeBorrowers(handle: u32, workspace: u32): bool {
  const merge = changetype<Merge>(handle);
  for (resetEffort(); merge.inputIndex < merge.inputCount; addEffort(4)) {
    if (effort >= STEP_EFFORT) return true;
    const input = merge.input(merge.inputIndex);
    const lender = merge.position = input.lenders.after(merge.position);
    if (lender == 0) merge.inputIndex++;
    else if (!findBorrower(merge, workspace, input, lender)) {
      input.kept = input.kept.toChange(input.kept.limit);
      input.kept.add(lender);
    }
  }
  merge.endPart();
  return false;
}

function findBorrower(merge: Merge, workspace: u32, input: Input, lender: u32): bool {
  const source = changetype<u32>(input.segment);
  for (let i = merge.inputIndex + 1; i < merge.inputCount; i++) {
    const later = merge.input(i);
    const doc = documentFindSame(workspace, source, lender, changetype<u32>(later.segment), changetype<u32>(later.live));
    addEffort(LOOKUP_EFFORT);
    if (doc == 0) continue;
    if (input.borrowers == 0) input.borrowers = needed(allocZeroed(input.live.limit * <u32>offsetof<Borrower>()));
    input.borrowerOf(lender).input = later;
    input.borrowerOf(lender).doc = doc;
    return true;
  }
  return false;
}

/** Gives the output the lenders that the inputs have now. It must directly follow `mergeRemovals`. */
export function mergeLenders(handle: u32): void {
  const merge = changetype<Merge>(handle);
  for (let i: u32 = 0; i < merge.inputCount; i++) {
    const input = merge.input(i);
    const lenders = input.segment.lenders;
    for (let doc = lenders.after(0); doc != 0; doc = lenders.after(doc)) {
      const heir = input.heirOf(doc);
      if (heir == 0) unreachable();
      if (!merge.output.live.has(heir)) changetype<Live>(lendersToChange(changetype<u32>(merge.output))).add(heir);
    }
  }
}
