/**
 * HIMPORT across shards. Fieldsets stay on the client's node, and each HIMPORT SET that leaves
 * it carries its encoded fieldset in the place of the name, or nothing if there is none. So it
 * can be redirected or retried like any other command.
 */

import { FIELDSETS_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../commands/client.ts";
import type { CommandEntry } from "../../../commands/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { FIELDSET_ARGUMENT, Fieldsets } from "../../../types/hash/fieldsets.ts";
import type { Statement } from "../../transactions/messages.ts";

const SET = "himport|set";

/** Makes the command in the current frame ready to be forwarded; false when out of memory. */
export function inlineFieldset(
  core: Core,
  { fieldsets }: Client,
  { fullName }: CommandEntry,
): boolean {
  if (fullName !== SET) return true;
  const length = core.argLength(FIELDSET_ARGUMENT) >>> 0;
  const fieldset = length > FIELDSETS_BYTES_MAX
    ? undefined
    : fieldsets?.get(core.text(core.argPtr(FIELDSET_ARGUMENT), length));
  const text = fieldset?.encode() ?? "";
  const ptr = core.putText(text);
  if (ptr !== 0) core.x.frameReplace(FIELDSET_ARGUMENT, ptr, text.length);
  return ptr !== 0;
}

/** The same for a statement of a cross-shard transaction. */
export function withFieldset(
  statement: Statement,
  fieldsets: Fieldsets | undefined,
): Statement {
  const { name, args } = statement;
  if (name !== SET) return statement;
  const text = fieldsets?.get(args[FIELDSET_ARGUMENT])?.encode() ?? "";
  return { ...statement, args: args.with(FIELDSET_ARGUMENT, text) };
}

/**
 * The fieldsets as each command of an EXEC finds them. Commands without keys run after
 * the commit, so their changes are tried on a copy first.
 */
export class QueuedFieldsets {
  readonly #client: Client;
  #copy: Fieldsets | undefined = undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Takes the next statement, and returns it ready to be run. */
  next(statement: Statement): Statement {
    const { name, args } = statement;
    if (!name.startsWith("himport|")) return statement;
    const copy = this.#copy ??= this.#client.fieldsets?.copy() ??
      new Fieldsets();
    if (name === "himport|prepare") copy.prepare(args[2], args.slice(3));
    else if (name === "himport|discard") copy.discard(args[2]);
    else if (name === "himport|discardall") copy.discardAll();
    return withFieldset(statement, copy);
  }
}
