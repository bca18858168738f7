/** Creating, altering and dropping indexes. */

import type { Call } from "../../../framework/call.ts";
import { wrongArity } from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  integer,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  alterIndex,
  createIndex,
  dropIndex,
  needDropped,
} from "../../catalog/changes.ts";
import { SearchError } from "../../model/errors.ts";
import { OMISSIONS } from "../../model/schema.ts";
import { ADDING, applying, REMOVING } from "./_changes.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";

const FIELDS = block("field", [
  string("identifier"),
  string("name", { token: "AS", optional: true }),
  oneOf(
    "type",
    ["TEXT", "TAG", "NUMERIC", "GEO", "GEOSHAPE", "VECTOR"]
      .map((type) => token(type.toLowerCase(), type)),
  ),
  string("option", { optional: true, multiple: true }),
], MULTIPLE);

/** `FT.CREATE` */
export const ftCreate: CommandSpec = {
  ...ADDING,
  name: "ft.create",
  summary: "Defines an index over hashes or JSON documents.",
  since: "1.0.0",
  complexity: "O(N) for N keys, scanned in the background",
  arity: -5,
  arguments: [
    string("index"),
    oneOf("on", [token("hash", "HASH"), token("json", "JSON")], {
      token: "ON",
      optional: true,
    }),
    block("prefixes", [
      integer("count", { token: "PREFIX" }),
      string("prefix", MULTIPLE),
    ], OPTIONAL),
    string("filter", { token: "FILTER", optional: true }),
    string("language", { token: "LANGUAGE", optional: true }),
    string("language-field", { token: "LANGUAGE_FIELD", optional: true }),
    double("score", { token: "SCORE", optional: true }),
    string("score-field", { token: "SCORE_FIELD", optional: true }),
    string("payload-field", { token: "PAYLOAD_FIELD", optional: true }),
    integer("seconds", { token: "TEMPORARY", optional: true }),
    ...OMISSIONS.map((name) => token(name.toLowerCase(), name, OPTIONAL)),
    block("stopwords", [
      integer("count", { token: "STOPWORDS" }),
      string("word", { optional: true, multiple: true }),
    ], OPTIONAL),
    token("skipinitialscan", "SKIPINITIALSCAN", OPTIONAL),
    token("schema", "SCHEMA"),
    FIELDS,
  ],
  indexUse: () => "create",
  handler: applying(createIndex),
};

/** `FT.ALTER` */
export const ftAlter: CommandSpec = {
  ...ADDING,
  name: "ft.alter",
  summary: "Extends an index's schema with more fields.",
  since: "1.0.0",
  complexity: "O(N) for N keys, scanned in the background",
  arity: -5,
  arguments: [
    string("index"),
    token("schema", "SCHEMA"),
    token("add", "ADD"),
    FIELDS,
  ],
  handler: applying(alterIndex),
};

/** `FT.DROPINDEX` */
export const ftDropindex: CommandSpec = {
  ...REMOVING,
  name: "ft.dropindex",
  summary: "Removes an index and, with DD, its keys.",
  since: "2.0.0",
  complexity: "O(N) for N documents",
  arity: -2,
  acl: ["dangerous"],
  arguments: [string("index"), token("dd", "DD", OPTIONAL)],
  indexUse: (args) =>
    args.length > 2 && args.equals(2, "dd") ? "delete" : "read",
  handler: withClientErrors((call: Call) => drop(call, hasOption(call, "dd"))),
};

/** The second is the form that RediSearch replicates. */
const KEEPING = ["keepdocs", "_forcekeepdocs"];

/** `FT.DROP` */
export const ftDrop: CommandSpec = {
  ...ftDropindex,
  name: "ft.drop",
  summary: "Removes an index and, without KEEPDOCS, its keys.",
  since: "1.0.0",
  docFlags: ["deprecated"],
  deprecatedSince: "2.0.0",
  replacedBy: "`FT.DROPINDEX`",
  arguments: [string("index"), token("keepdocs", "KEEPDOCS", OPTIONAL)],
  indexUse: (args) =>
    args.length > 2 && KEEPING.some((word) => args.equals(2, word))
      ? "read"
      : "delete",
  handler: withClientErrors((call: Call) =>
    drop(call, !hasOption(call, ...KEEPING))
  ),
};

/** Clients send an empty argument in place of an option that they leave out. */
function hasOption(call: Call, ...forms: string[]): boolean {
  if (call.argc > 3) {
    throw new SearchError(wrongArity(call.entry.fullName), null);
  }
  if (call.argc === 2 || call.argLength(2) === 0) return false;
  if (forms.some((form) => call.argIs(2, form))) return true;
  throw new SearchError("Unknown argument", "ARG_UNRECOGNIZED");
}

function drop(call: Call, deletesKeys: boolean): void {
  const search = call.services.get(Search);
  const name = call.argText(1);
  const index = deletesKeys ? needDropped(search.catalog, name) : undefined;
  search.change(call, {
    edit: (catalog) => dropIndex(catalog, [name]),
    deletesKeysOf: index?.schema.name,
  });
}
