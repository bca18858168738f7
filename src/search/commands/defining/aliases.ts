/** Other names for indexes. */

import { type CommandSpec, string } from "../../../framework/spec.ts";
import { addAlias, deleteAlias, updateAlias } from "../../catalog/changes.ts";
import { ADDING, applying, REMOVING } from "./_changes.ts";

/** `FT.ALIASADD` */
export const ftAliasadd: CommandSpec = {
  ...ADDING,
  name: "ft.aliasadd",
  summary: "Gives an index another name.",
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
  summary: "Points a new or existing alias at an index.",
  handler: applying(updateAlias),
};

/** `FT.ALIASDEL` */
export const ftAliasdel: CommandSpec = {
  ...REMOVING,
  name: "ft.aliasdel",
  summary: "Removes an alias.",
  since: "1.0.0",
  complexity: "O(1)",
  arity: 2,
  arguments: [string("alias")],
  handler: applying(deleteAlias),
};
