/** HIMPORT in cross-shard transactions: each HIMPORT SET carries its fieldset to the shard. */

import type { Client } from "../../../framework/client.ts";
import { FIELDSET_ARGUMENT, Fieldsets } from "../../../types/hash/fieldsets.ts";
import type { Statement } from "../statement.ts";
import type { Traits } from "../../../framework/traits.ts";

/** A statement with the encoded fieldset, or nothing, in the place of its name. */
export function withFieldset(
  statement: Statement,
  { fieldset }: Traits,
  fieldsets: Fieldsets | undefined,
): Statement {
  if (fieldset !== "uses") return statement;
  const { args } = statement;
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
  next(statement: Statement, traits: Traits): Statement {
    const { args } = statement;
    const { fieldset } = traits;
    if (fieldset === undefined) return statement;
    const copy = this.#copy ??= this.#client.attached(Fieldsets)?.copy() ??
      new Fieldsets();
    if (fieldset === "prepares") copy.prepare(args[2], args.slice(3));
    else if (fieldset === "discards") copy.discard(args[2]);
    else if (fieldset === "discards all") copy.discardAll();
    return withFieldset(statement, traits, copy);
  }
}
