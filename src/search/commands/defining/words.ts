/** Synonym groups, and the dictionaries of the spell check. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  type Handler,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import type { Catalog } from "../../catalog/catalog.ts";
import {
  addWords,
  type Change,
  deleteWords,
  needIndex,
  skipsSynonymScan,
  updateSynonyms,
} from "../../catalog/changes.ts";
import {
  ADDING,
  argumentsOf,
  QUERYING,
  READING,
  REMOVING,
  replySet,
} from "./_changes.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";

/** `FT.SYNUPDATE` */
export const ftSynupdate: CommandSpec = {
  ...ADDING,
  name: "ft.synupdate",
  summary: "Puts terms in a group of synonyms.",
  since: "1.2.0",
  complexity: "O(N) for N terms, plus any reindexing",
  arity: -4,
  arguments: [
    string("index"),
    string("group"),
    token("skipinitialscan", "SKIPINITIALSCAN", OPTIONAL),
    string("term", MULTIPLE),
  ],
  handler: withClientErrors(synupdateHandler),
};

/** `FT.SYNDUMP` */
export const ftSyndump: CommandSpec = {
  ...QUERYING,
  name: "ft.syndump",
  summary: "Lists an index's synonyms with their groups.",
  since: "1.2.0",
  complexity: "O(N) for N terms",
  arity: 2,
  arguments: [string("index")],
  handler: withClientErrors(syndumpHandler),
};

/** `FT.DICTADD` */
export const ftDictadd: CommandSpec = {
  ...ADDING,
  name: "ft.dictadd",
  summary: "Puts terms in a spelling dictionary.",
  since: "1.4.0",
  complexity: "O(N) for N terms",
  arity: -3,
  arguments: [string("dictionary"), string("term", MULTIPLE)],
  handler: changingDictionary(addWords),
};

/** `FT.DICTDEL` */
export const ftDictdel: CommandSpec = {
  ...ftDictadd,
  ...REMOVING,
  name: "ft.dictdel",
  summary: "Takes terms out of a spelling dictionary.",
  handler: changingDictionary(deleteWords),
};

/** `FT.DICTDUMP` */
export const ftDictdump: CommandSpec = {
  ...READING,
  name: "ft.dictdump",
  summary: "Lists a spelling dictionary's terms.",
  since: "1.4.0",
  complexity: "O(N) for N terms",
  arity: 2,
  arguments: [string("dictionary")],
  handler: dictdumpHandler,
};

function synupdateHandler(call: Call): void {
  const args = argumentsOf(call);
  call.services.get(Search).change(call, {
    edit: (catalog) => updateSynonyms(catalog, args),
    skipsScan: skipsSynonymScan(args),
  });
}

function syndumpHandler(call: Call): void {
  const { reply } = call;
  const search = call.services.get(Search);
  const { synonyms } = needIndex(search.catalog, call.argText(1));
  reply.map(synonyms.size);
  for (const [term, groups] of synonyms) {
    reply.text(term);
    reply.texts(groups);
  }
}

/** The handler that replies with the number of terms that were added or deleted. */
function changingDictionary(change: Change): Handler {
  return withClientErrors((call: Call) => {
    const args = argumentsOf(call);
    const sizeIn = ({ dictionaries }: Catalog): number =>
      dictionaries.get(args[0])?.size ?? 0;
    call.services.get(Search).change(call, {
      edit: (catalog) => change(catalog, args),
      onDone: ({ reply }, before, after) =>
        reply.integer(Math.abs(sizeIn(after) - sizeIn(before))),
    });
  });
}

function dictdumpHandler(call: Call): void {
  const { dictionaries } = call.services.get(Search).catalog;
  replySet(call, [...dictionaries.get(call.argText(1))?.keys() ?? []].sort());
}
