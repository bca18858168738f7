/** Parts of the world that masters and replicas are given. */

import type { MessageLog } from "../../monitoring/log/log.ts";

/** Log of the server. */
export type Log = Pick<MessageLog, "notice" | "warning">;
