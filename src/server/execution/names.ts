/** Tells the core the names of all commands, and which kernels they have. */

import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import {
  type Core,
  KERNEL_NONE,
  NAME_CONTAINER as CONTAINER,
  NAME_SUBCOMMAND as SUBCOMMAND,
  PLACE_ANY,
  PLACE_NONE,
} from "../../core/mod.ts";

/**
 * Fills the core's name table.
 *
 * @throws Error if a name is longer than the core takes (128 bytes), which a
 * new name of `rename-command` can be
 */
export function registerNames(core: Core, table: CommandTable): void {
  const places = core.x.effectPlaces() >>> 0;
  for (const entry of table.entries) {
    core.u8[places + entry.id] = placeOf(entry);
  }
  for (const [name, entry] of table.names) {
    const isContainer = entry.subcommands.length > 0;
    addName(
      core,
      name,
      entry,
      core.kernels.get(entry.fullName) ?? KERNEL_NONE,
      isContainer ? CONTAINER : 0,
    );
    // Subcommands hang on the container's own name, whatever it is called by.
    if (!isContainer) continue;
    const own = entry.fullName;
    core.x.nameContainer(core.putText(own), own.length, entry.id);
    for (const subcommand of entry.subcommands) {
      addName(core, subcommand.fullName, subcommand, 0, SUBCOMMAND);
    }
  }
}

/** Place of an effect's first key among its arguments, as effect_slots.ts wants it. */
function placeOf({ firstKey, flagBits, subcommands }: CommandEntry): number {
  if (subcommands.length > 0) {
    return Math.max(...subcommands.map((each) => each.firstKey));
  }
  if (firstKey > 0) return firstKey;
  return (flagBits & FLAG_BITS.write) !== 0 ? PLACE_ANY : PLACE_NONE;
}

function addName(
  core: Core,
  name: string,
  entry: CommandEntry,
  kernel: number,
  flags: number,
): void {
  const ptr = core.putText(name);
  if (!core.x.nameAdd(ptr, name.length, entry.id, kernel, flags)) {
    throw new Error(`the command name '${name}' is too long`);
  }
}
