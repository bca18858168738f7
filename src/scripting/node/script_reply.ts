/** The reply of a script: its result, or an error if it has failed or may not begin. */

import type { Reply } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import { REPLY_TOO_LARGE } from "../../framework/errors.ts";
import type { Invoker } from "../../server/execution/invoker.ts";
import {
  ALLOW_OOM,
  COMPATIBLE,
  errorFacts,
  LUA_TTABLE,
  NO_CLUSTER,
  NO_WRITES,
  ReplyWriter,
  type Runnable,
  type Table,
  textOf,
  type TValue,
  untagged,
} from "../mod.ts";

/** Writes the results of scripts, within the bound of a reply. */
export class ResultWriter {
  readonly #call: Call;
  readonly #invoker: Pick<Invoker, "boundReply">;
  readonly #writer: ReplyWriter;

  /** @param call the one that every handler is given */
  constructor(call: Call, invoker: Pick<Invoker, "boundReply">) {
    this.#call = call;
    this.#invoker = invoker;
    this.#writer = new ReplyWriter(call.core, call.reply);
  }

  /** Returns false if an error has taken the result's place, and the script is to be rolled back. */
  write(result: TValue, protocol: number, canRollBack: boolean): boolean {
    const call = this.#call;
    const output = call.x.outputSelected();
    const isBounded = canRollBack && !call.isReplay;
    const start = isBounded ? this.#invoker.boundReply(call) : 0;
    const isWritten = this.#writer.write(untagged(result), protocol);
    if (call.x.outputUnbound(output, start) === 0) {
      return isWritten || !isBounded;
    }
    call.reply.error(REPLY_TOO_LARGE);
    return false;
  }
}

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
