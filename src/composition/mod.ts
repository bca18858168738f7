/**
 * The composition root: the one list of subsystems, and the tables that follow from it.
 * Nothing registers itself.
 *
 * @module
 */

import { ADMIN } from "../admin/subsystem.ts";
import { BACKUP } from "../backup/subsystem.ts";
import { CLUSTER } from "../cluster/subsystem.ts";
import { GENERAL } from "../commands/subsystem.ts";
import { OptionTable } from "../config/mod.ts";
import {
  type CommandOwner,
  CommandTable,
  type Rename,
} from "../framework/entries.ts";
import type { CommandSpec } from "../framework/spec.ts";
import { MIGRATE } from "../migrate/subsystem.ts";
import { PERSISTENCE } from "../persistence/subsystem.ts";
import { REPLICATION } from "../replication/subsystem.ts";
import { REST } from "../rest/subsystem.ts";
import { SCRIPTING } from "../scripting/subsystem.ts";
import { SEARCH } from "../search/subsystem.ts";
import type { Subsystem } from "../server/server.ts";
import { DATA_TYPES } from "../types/registry.ts";
import { TYPES } from "../types/subsystem.ts";

/** Each may use those before it. */
export const SUBSYSTEMS: readonly Subsystem[] = [
  TYPES,
  GENERAL,
  SCRIPTING,
  PERSISTENCE,
  REPLICATION,
  MIGRATE,
  ADMIN,
  CLUSTER,
  SEARCH,
  BACKUP,
  REST,
];

/** The data types and the subsystems, each with its commands. */
export function commandOwners(
  subsystems: readonly Subsystem[] = SUBSYSTEMS,
): CommandOwner<CommandSpec>[] {
  return [...DATA_TYPES, ...subsystems];
}

/** Every top-level command, sorted by name. Containers carry their subcommands. */
export function commandSpecs(
  subsystems: readonly Subsystem[] = SUBSYSTEMS,
): CommandSpec[] {
  return commandOwners(subsystems).flatMap(({ commands }) => commands)
    .sort((one, other) => one.name < other.name ? -1 : 1);
}

/** The table of all commands after some `rename-command` lines. */
export function commandTable(
  renames: readonly Rename[] = [],
  subsystems: readonly Subsystem[] = SUBSYSTEMS,
): CommandTable<CommandSpec> {
  return new CommandTable(
    commandSpecs(subsystems),
    renames,
    commandOwners(subsystems),
  );
}

export function optionTable(
  subsystems: readonly Subsystem[] = SUBSYSTEMS,
): OptionTable {
  return new OptionTable(subsystems.flatMap(({ options }) => options ?? []));
}

export const COMMAND_TABLE: CommandTable<CommandSpec> = commandTable();
export const OPTION_TABLE: OptionTable = optionTable();
