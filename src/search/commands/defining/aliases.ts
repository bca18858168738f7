/** Other names for indexes. */

import type { Call } from "../../../framework/call.ts";
import { type CommandSpec, string } from "../../../framework/spec.ts";
import { addAlias, deleteAlias, updateAlias } from "../../catalog/changes.ts";
import { ADDING, applying, QUERYING, REMOVING, replySet } from "./_changes.ts";
import { withClientErrors } from "../../../base/client_error.ts";
import { noSuchIndex } from "../../model/errors.ts";
import { Search } from "../../node/search.ts";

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

/** `FT.ALIASLIST` */
export const ftAliaslist: CommandSpec = {
  ...QUERYING,
  name: "ft.aliaslist",
  summary: "Names an index's aliases.",
  since: "8.10.0",
  complexity: "O(N) for N aliases",
  arity: 2,
  arguments: [string("index")],
  handler: withClientErrors((call: Call) => {
    const { aliases, indexes } = call.services.get(Search).catalog;
    const name = call.argText(1);
    // An alias does not stand for its index here.
    if (!indexes.has(name)) throw noSuchIndex(name);
    replySet(
      call,
      [...aliases.keys()].filter((one) => aliases.get(one) === name),
    );
  }),
};
