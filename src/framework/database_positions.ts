/** Databases that a call uses, for access control: the client's own, and those that it names. */

import type { Client } from "./client.ts";
import { ACL_BITS, type CommandEntry } from "./entries.ts";
import { FrameArguments } from "./frame_arguments.ts";
import { hasKeys } from "./key_positions.ts";
import type { Services } from "./services.ts";
import type { ArgumentView } from "./spec.ts";
import type {
  DatabaseFinder,
  DatabaseReference,
  DatabaseView,
} from "./traits.ts";

/** Categories of commands that see the data of the client's own database. */
const DATA = ACL_BITS.keyspace | ACL_BITS.read | ACL_BITS.write;

export const allDatabases: DatabaseFinder = (_args, { count }) =>
  Array.from({ length: count }, (_, db) => ({ db, index: 0 }));

/** The databases that the arguments at these positions name. */
export function databasesAt(...indexes: number[]): DatabaseFinder {
  return (args, view) => named(args, view, indexes);
}

/** The values of every occurrence of an option, from the position `first` on. */
export function databasesAfter(option: string, first: number): DatabaseFinder {
  return (args, view) => {
    const places: number[] = [];
    for (let index = first + 1; index < args.length; index++) {
      if (args.equals(index - 1, option)) places.push(index);
    }
    return named(args, view, places);
  };
}

export function withOwnDatabase(find: DatabaseFinder): DatabaseFinder {
  return (args, view) => [...find(args, view), own(view)];
}

function own({ current }: DatabaseView): DatabaseReference {
  return { db: current, index: 0 };
}

/** The databases of arguments; those that do not exist are an error of the command's. */
function named(
  args: ArgumentView,
  { count }: Pick<DatabaseView, "count">,
  indexes: readonly number[],
): DatabaseReference[] {
  return indexes.flatMap((index) => {
    const db = index < args.length ? args.integer(index) : undefined;
    return db !== undefined && db >= 0 && db < count ? [{ db, index }] : [];
  });
}

/**
 * The database that a client's transaction has selected behind the command in the
 * current frame, if any.
 */
export function databaseBehind(
  { queueDb }: Pick<Client, "queueDb">,
  entry: CommandEntry,
  { core, config }: Services,
): number | undefined {
  if (!entry.traits.selectsDatabase) return queueDb;
  const args = new FrameArguments(core, 0);
  const [chosen] = named(args, { count: config.values.databases }, [1]);
  return chosen?.db ?? queueDb;
}

/** The databases of a call; those without data, such as PING, use none. */
export function getDatabases(
  entry: CommandEntry,
  args: ArgumentView,
  view: DatabaseView,
): readonly DatabaseReference[] {
  const find = entry.traits.databases;
  if (find !== undefined) return find(args, view);
  const usesData = (entry.aclBits & DATA) !== 0 || hasKeys(entry.spec);
  if (!usesData) return [];
  // Indexes and dictionaries belong to database 0, whichever is selected.
  const usesCatalog = entry.spec.group === "search" && !hasKeys(entry.spec);
  return usesCatalog ? [own(view), { db: 0, index: 0 }] : [own(view)];
}
