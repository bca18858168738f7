/** The server's status for a component. */

import { useEffect, useReducer } from "preact/hooks";
import type { Session } from "../session.ts";
import { type ServerStatus, statusOf } from "./server_status.ts";

/** Returns the status, and renders the component again after each update. */
export function useStatus(session: Session): ServerStatus {
  const status = statusOf(session);
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => status.follow(() => redraw(undefined)), [status]);
  return status;
}
