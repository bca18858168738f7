/** Flags of commands that run scripts. */

import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { ALLOW_OOM, ALLOW_STALE, COMPATIBLE, NO_WRITES } from "../mod.ts";

/**
 * The flags of a command that runs a script which says what it does; others
 * keep theirs (Redis: getCommandFlags).
 *
 * @param declared bits of the script's own flags; undefined: there is no script
 */
export function flagsOfScript(
  { flagBits }: CommandEntry,
  declared: number | undefined,
): number {
  if (declared === undefined) return flagBits;
  if ((declared & COMPATIBLE) !== 0) return flagBits & ~FLAG_BITS.stale;
  let flags = flagBits &
    ~(FLAG_BITS.stale | FLAG_BITS.denyoom | FLAG_BITS.write |
      FLAG_BITS.may_replicate);
  if ((declared & (ALLOW_OOM | NO_WRITES)) === 0) flags |= FLAG_BITS.denyoom;
  if ((declared & NO_WRITES) === 0) flags |= FLAG_BITS.write;
  if ((declared & ALLOW_STALE) !== 0) flags |= FLAG_BITS.stale;
  return flags;
}
