/** Commands whose meaning has changed, replayed from a log. */

import { type Ambiguity, SEMANTICS } from "../base/semantics.ts";
import type { Call } from "./call.ts";

/** The semantics that a command had when it first ran. */
export function semanticsOf({ isReplay, services: { state } }: Call): number {
  return isReplay ? state.logSemantics ?? SEMANTICS : SEMANTICS;
}

/** Undefined unless the command, whose key is at this argument, is from a log that names no release. */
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
