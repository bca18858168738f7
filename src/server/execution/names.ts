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
  NAME_SUBCOMMAND as HIDDEN,
  PLACE_ANY,
  PLACE_NONE,
} from "../../core/mod.ts";

/**
 * Fills the core's name table with the commands' own names. The core does not find a command
 * that `rename-command` concerns, and so leaves it to `RenamedCommands`.
 */
export function registerNames(core: Core, table: CommandTable): void {
  const places = core.x.effectPlaces() >>> 0;
  for (const entry of table.entries) {
    core.u8[places + entry.id] = placeOf(entry);
  }
  const renamed = new Set(table.renamed.values());
  for (const entry of table.entries) {
    const { fullName, parent, subcommands } = entry;
    const isContainer = subcommands.length > 0;
    const isHidden = parent !== undefined || renamed.has(entry);
    const kernel = core.kernels.get(fullName) ?? KERNEL_NONE;
    const flags = isHidden ? HIDDEN : isContainer ? CONTAINER : 0;
    const ptr = core.putText(fullName);
    if (!core.x.nameAdd(ptr, fullName.length, entry.id, kernel, flags)) {
      throw new Error(`no room for the command name '${fullName}'`);
    }
    if (isContainer) core.x.nameContainer(ptr, fullName.length, entry.id);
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
