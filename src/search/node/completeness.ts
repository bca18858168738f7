/** Refuses commands whose result would be wrong because their index lacks keys. */

import { LOADING } from "../../framework/errors.ts";
import type { ObserverFailure } from "../../framework/services.ts";
import { SearchError } from "../model/errors.ts";
import type { LiveIndex } from "./live_index.ts";

const ERRORS: Readonly<Record<ObserverFailure, string>> = {
  memory:
    "OOM The index is incomplete, because there is no memory for some documents. Delete documents, or drop an index without DD.",
  read:
    "ERR The index is incomplete, because some documents cannot be read from disk. See the server log.",
};

/** Throws `SearchError` if keys are missing for another reason than a running backfill. */
export function checkNoFailure({ progress: { failure } }: LiveIndex): void {
  if (failure !== undefined) throw new SearchError(ERRORS[failure], null);
}

/** Throws `SearchError` if any key is missing after a backfill has got as far as it can. */
export function checkComplete(index: LiveIndex): void {
  if (index.progress.isComplete) return;
  checkNoFailure(index);
  // Only a load stops a backfill without a failure.
  throw new SearchError(LOADING, null);
}
