/** Commands whose meaning has changed, replayed from a log that names no release. */

import type { Ambiguity } from "../base/semantics.ts";
import type { Call } from "./call.ts";

/** Undefined unless the command, whose key is at this argument, is from such a log. */
export function ambiguityOf(call: Call, key: number): Ambiguity | undefined {
  const log = call.isReplay ? call.services.state.unsignedLog : undefined;
  return log && {
    isFirstRelease: log.isFirstRelease,
    report(cause) {
      const command = call.entry.fullName.toUpperCase().replace("|", " ");
      log.report(command, call.db, call.argText(key), cause);
    },
  };
}
