/** Listing the aliases of an index. */

import type { Call } from "../../../framework/call.ts";
import { type CommandSpec, string } from "../../../framework/spec.ts";
import { withSearchErrors } from "../../catalog/errors.ts";
import { noSuchIndex } from "../../model/errors.ts";
import { READING } from "./_changes.ts";
import { Search } from "../../node/search.ts";

/** `FT.ALIASLIST` */
export const ftAliaslist: CommandSpec = {
  ...READING,
  name: "ft.aliaslist",
  summary: "Names an index's aliases.",
  since: "8.10.0",
  complexity: "O(N) for N aliases",
  arity: 2,
  arguments: [string("index")],
  indexUse: () => "query",
  handler: withSearchErrors(aliaslistHandler),
};

function aliaslistHandler(call: Call): void {
  const { reply } = call;
  const { catalog } = call.services.get(Search);
  const name = call.argText(1);
  // An alias does not stand for its index here.
  if (!catalog.indexes.has(name)) throw noSuchIndex(name);
  const aliases = [...catalog.aliases].filter(([, index]) => index === name);
  reply.set(aliases.length);
  for (const [alias] of aliases) reply.text(alias);
}
