/** The host's say in which documents a query returns. */
import { addEffort } from "../effort";
import { Query } from "./plan";

// @ts-ignore: declared by the host
@external("host", "accepts")
declare function hostAccepts(id: u32): bool;

/** The effort of a call to the host. */
const HOST_EFFORT: u32 = 100;

/** Whether the running query may return the live document with this number. */
export function isAccepted(query: Query, doc: u32): bool {
  addEffort(HOST_EFFORT);
  return hostAccepts(query.firstId + doc);
}
