/**
 * HIMPORT across shards. Fieldsets stay on the client's node, and each HIMPORT SET that leaves
 * it carries its encoded fieldset in the place of the name, or nothing if there is none. So it
 * can be redirected or retried like any other command.
 */

import { FIELDSETS_BYTES_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { FIELDSET_ARGUMENT, Fieldsets } from "../../../types/hash/fieldsets.ts";

/** Makes the command in the current frame ready to be forwarded; false when out of memory. */
export function inlineFieldset(
  core: Core,
  client: Client,
  { traits }: CommandEntry,
): boolean {
  if (traits.fieldset !== "uses") return true;
  const length = core.argLength(FIELDSET_ARGUMENT) >>> 0;
  const fieldset = length > FIELDSETS_BYTES_MAX
    ? undefined
    : client.attached(Fieldsets)?.get(
      core.text(core.argPtr(FIELDSET_ARGUMENT), length),
    );
  const text = fieldset?.encode() ?? "";
  const ptr = core.putText(text);
  if (ptr !== 0) core.x.frameReplace(FIELDSET_ARGUMENT, ptr, text.length);
  return ptr !== 0;
}
