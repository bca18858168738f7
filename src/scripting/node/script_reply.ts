/** The error reply of a script that has failed, or may not begin. */

import type { Reply } from "../../core/mod.ts";
import {
  ALLOW_OOM,
  COMPATIBLE,
  errorFacts,
  LUA_TTABLE,
  NO_CLUSTER,
  NO_WRITES,
  type Runnable,
  type Table,
  textOf,
  type TValue,
} from "../mod.ts";

/** Writes the error that a script has ended with. */
export function replyScriptError(
  reply: Reply,
  { name }: Runnable,
  error: TValue,
  isKilled: boolean,
): void {
  if (error.type !== LUA_TTABLE) {
    const text = textOf(error) ?? "execution failure";
    // The error that ends a script passes by the script's own handler of errors.
    const killed = isKilled ? /^(\w+):(\d+): (.*)$/s.exec(text) : null;
    return reply.error(
      killed === null
        ? `ERR Error running script ${name}, ${text.slice(0, 100)}`
        : `ERR ${killed[3]} script: ${name}, on @${killed[1]}:${killed[2]}.`,
    );
  }
  const { text, source, line, isCounted } = errorFacts(error.value as Table);
  const place = source !== undefined && line !== undefined
    ? ` script: ${name}, on ${source}:${line}.`
    : "";
  if (isCounted) reply.errorAgain(text + place);
  else reply.error(text + place);
}

/** Why a script is not even begun. */
export function startRefusal(
  { flags }: Runnable,
  isReadOnly: boolean,
  isInCluster: boolean,
  isOutOfMemory: boolean,
): string | undefined {
  if ((flags & COMPATIBLE) !== 0) return undefined;
  if ((flags & NO_CLUSTER) !== 0 && isInCluster) {
    return "ERR Can not run script on cluster, 'no-cluster' flag is set.";
  }
  if (isReadOnly && (flags & NO_WRITES) === 0) {
    return "ERR Can not execute a script with write flag using *_ro command.";
  }
  return isOutOfMemory && (flags & (ALLOW_OOM | NO_WRITES)) === 0
    ? "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'"
    : undefined;
}
