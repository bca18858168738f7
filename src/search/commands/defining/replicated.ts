/** The commands in which RediSearch replicates definitions. They do nothing if that has been done. */

import type { CommandSpec } from "../../../framework/spec.ts";
import { type Catalog, findIndex } from "../../catalog/catalog.ts";
import {
  addAlias,
  alterIndex,
  type Change,
  createIndex,
  deleteAlias,
  dropIndex,
} from "../../catalog/changes.ts";
import { applying } from "./_changes.ts";
import { ftAliasadd, ftAliasdel, ftAliasupdate } from "./aliases.ts";
import { ftAlter, ftCreate, ftDrop, ftDropindex } from "./indexes.ts";
import { ftDictadd, ftDictdel, ftSynupdate } from "./words.ts";

type IsDone = (catalog: Catalog, args: readonly string[]) => boolean;

const isDropped: IsDone = (catalog, [name]) => !findIndex(catalog, name);

const hasField: IsDone = (catalog, args) => {
  const at = args.findIndex((word, index) => index > 1 && /^add$/i.test(word));
  const name = args[/^as$/i.test(args[at + 2]) ? at + 3 : at + 1];
  const fields = findIndex(catalog, args[0])?.schema.fields ?? [];
  return fields.some((field) => field.name === name);
};

function internal(original: CommandSpec): CommandSpec {
  const name = original.name.toUpperCase();
  const summary =
    `An internal command for replicating ${name} from RediSearch.`;
  const { deprecatedSince: _since, replacedBy: _by, ...rest } = original;
  return { ...rest, summary, docFlags: ["syscmd"] };
}

/** RediSearch 8 puts an underscore before the name. */
function variants(
  name: string,
  original: CommandSpec,
  change: Change,
  isDone: IsDone,
): CommandSpec[] {
  return [`ft.${name}`, `_ft.${name}`].map((fullName) => ({
    ...internal(original),
    name: fullName,
    handler: applying((catalog, args) =>
      isDone(catalog, args) ? catalog : change(catalog, args)
    ),
  }));
}

export const REPLICATED_COMMANDS: readonly CommandSpec[] = [
  variants("_createifnx", ftCreate, createIndex, (c, [n]) => c.indexes.has(n)),
  variants("_alterifnx", ftAlter, alterIndex, hasField),
  // The master sends the deletion of each key by itself.
  variants("_dropindexifx", ftDropindex, dropIndex, isDropped),
  variants("_dropifx", ftDrop, dropIndex, isDropped),
  variants(
    "_aliasaddifnx",
    ftAliasadd,
    addAlias,
    ({ aliases }, [alias, name]) => aliases.get(alias) === name,
  ),
  variants("_aliasdelifx", ftAliasdel, deleteAlias, isDropped),
  // In a cluster, each shard replicates these under their internal names.
  [ftAliasupdate, ftSynupdate, ftDictadd, ftDictdel].map((original) => ({
    ...internal(original),
    name: `_${original.name}`,
  })),
].flat();
