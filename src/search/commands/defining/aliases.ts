/** Other names for indexes. */

import { type CommandSpec, string } from "../../../framework/spec.ts";
import { addAlias, deleteAlias, updateAlias } from "../../catalog/changes.ts";
import { ADDING, applying, REMOVING } from "./_changes.ts";

/** `FT.ALIASADD` */
export const ftAliasadd: CommandSpec = {
  ...ADDING,
  name: "ft.aliasadd",
  summary: "Adds an alias for an index.",
  since: "1.0.0",
  complexity: "O(1)",
  arity: 3,
  arguments: [string("alias"), string("index")],
  handler: applying(addAlias),
};

/** `FT.ALIASUPDATE` */
export const ftAliasupdate: CommandSpec = {
  ...ftAliasadd,
  name: "ft.aliasupdate",
  summary: "Adds an alias for an index, or moves it from another index.",
  handler: applying(updateAlias),
};

/** `FT.ALIASDEL` */
export const ftAliasdel: CommandSpec = {
  ...REMOVING,
  name: "ft.aliasdel",
  summary: "Deletes an alias.",
  since: "1.0.0",
  complexity: "O(1)",
  arity: 2,
  arguments: [string("alias")],
  handler: applying(deleteAlias),
};
