/**
 * HIMPORT across shards. Fieldsets stay on the client's node, and each HIMPORT SET that leaves
 * it carries its encoded fieldset in the place of the name, or nothing if there is none. So it
 * can be redirected or retried like any other command.
 */

import { FIELDSETS_BYTES_MAX } from "../../../base/limits.ts";
import type { Core } from "../../../core/mod.ts";
import type { Client } from "../../../framework/client.ts";
import type { Traits } from "../../../framework/traits.ts";
import { FIELDSET_ARGUMENT, Fieldsets } from "../../../types/hash/fieldsets.ts";
import type { Statement } from "../../transactions/statement.ts";

/** Makes the command in the current frame ready to be forwarded; false when out of memory. */
export function inlineFieldset(
  core: Core,
  client: Client,
  { fieldset }: Traits,
): boolean {
  if (fieldset !== "uses") return true;
  const length = core.argLength(FIELDSET_ARGUMENT) >>> 0;
  const name = length <= FIELDSETS_BYTES_MAX &&
    core.text(core.argPtr(FIELDSET_ARGUMENT), length);
  const found = name === false
    ? undefined
    : client.attached(Fieldsets)?.get(name);
  const text = found?.encode() ?? "";
  const ptr = core.putText(text);
  if (ptr !== 0) core.x.frameReplace(FIELDSET_ARGUMENT, ptr, text.length);
  return ptr !== 0;
}

/**
 * The fieldsets as each statement of an EXEC finds them. Commands without keys run after
 * the commit, so their changes are tried on a copy first.
 */
export class QueuedFieldsets {
  #copy: Fieldsets | undefined = undefined;

  constructor(readonly client: Client) {}

  /** Takes the next statement, and returns it ready to be run. */
  next(statement: Statement, { fieldset }: Traits): Statement {
    const { args } = statement;
    if (fieldset === undefined) return statement;
    const copy = this.#copy ??= this.client.attached(Fieldsets)?.copy() ??
      new Fieldsets();
    if (fieldset === "prepares") copy.prepare(args[2], args.slice(3));
    else if (fieldset === "discards") copy.discard(args[2]);
    else if (fieldset === "discards all") copy.discardAll();
    if (fieldset !== "uses") return statement;
    const text = copy.get(args[FIELDSET_ARGUMENT])?.encode() ?? "";
    return { ...statement, args: args.with(FIELDSET_ARGUMENT, text) };
  }
}
