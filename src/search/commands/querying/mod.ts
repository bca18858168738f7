/** The commands that query an index. */

import type { Call } from "../../../framework/call.ts";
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
import { SearchError } from "../../model/errors.ts";
import { cursor } from "./cursor.ts";
import { wordsOf } from "./_options.ts";
import {
  isQueryKind,
  type QueryWords,
  runQuery,
  runShardPart,
  SHARD_COMMAND,
} from "./_run.ts";
import { withClientErrors } from "../../../base/client_error.ts";
import { QUERYING } from "../defining/_changes.ts";

type Argument = ReturnType<typeof string>;

function flag(text: string): Argument {
  return token(text.toLowerCase(), text, OPTIONAL);
}

/** A keyword with its arguments. */
function option(text: string, ...parts: Argument[]): Argument {
  return block(text.toLowerCase(), parts, { ...OPTIONAL, token: text });
}

/** A keyword, a count, and that many arguments. */
function list(text: string, name: string): Argument {
  return option(text, integer("count"), string(name, MULTIPLE));
}

const LIMIT = option("LIMIT", integer("offset"), integer("num"));
const RUN_OPTIONS = [
  list("PARAMS", "name-or-value"),
  option("TIMEOUT", integer("milliseconds")),
];
const QUERY_OPTIONS = [
  ...["VERBATIM", "NOSTOPWORDS", "INORDER"].map(flag),
  option("EXPANDER", string("expander")),
  option("SLOP", integer("slop")),
  option("LANGUAGE", string("language")),
  option("SCORER", string("scorer")),
  option("PAYLOAD", string("payload")),
  option("FORMAT", string("format")),
  list("INKEYS", "key"),
  list("INFIELDS", "field"),
  ...RUN_OPTIONS,
  option("DIALECT", integer("dialect")),
];
const PIPELINE = [
  list("LOAD", "field"),
  option(
    "GROUPBY",
    integer("count"),
    string("property", MULTIPLE),
    option(
      "REDUCE",
      string("function"),
      integer("count"),
      string("arg", MULTIPLE),
      option("AS", string("name")),
    ),
  ),
  option(
    "SORTBY",
    integer("count"),
    string("property-or-order", MULTIPLE),
    option("MAX", integer("num")),
  ),
  option("APPLY", string("expression"), option("AS", string("name"))),
  option("FILTER", string("expression")),
  LIMIT,
];

const TRAITS = {
  ...QUERYING,
  complexity: "O(N) for N index entries visited, plus sorting",
} as const;

function handlerOf(kind: string): (call: Call) => void {
  return withClientErrors((call: Call) => {
    const words = wordsOf(call, 2);
    runQuery(call, [kind, "off", call.argText(1), ...words]);
  });
}

const search: CommandSpec = {
  ...TRAITS,
  name: "ft.search",
  summary: "Finds and ranks the documents that match a query.",
  since: "1.0.0",
  arity: -3,
  arguments: [
    string("index"),
    string("query"),
    ...[
      "NOCONTENT",
      "WITHSCORES",
      "EXPLAINSCORE",
      "WITHPAYLOADS",
      "WITHSORTKEYS",
    ].map(flag),
    option("FILTER", string("field"), double("min"), double("max")),
    option(
      "GEOFILTER",
      string("field"),
      double("lon"),
      double("lat"),
      double("radius"),
      string("unit"),
    ),
    list("RETURN", "field"),
    option(
      "SUMMARIZE",
      list("FIELDS", "field"),
      option("FRAGS", integer("num")),
      option("LEN", integer("words")),
      option("SEPARATOR", string("separator")),
    ),
    option(
      "HIGHLIGHT",
      list("FIELDS", "field"),
      option("TAGS", string("open"), string("close")),
    ),
    option(
      "SORTBY",
      string("field"),
      oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
    ),
    LIMIT,
    ...QUERY_OPTIONS,
  ],
  handler: handlerOf("search"),
};

const aggregate: CommandSpec = {
  ...TRAITS,
  name: "ft.aggregate",
  summary: "Groups, transforms and sorts the matches of a query.",
  since: "1.1.0",
  arity: -3,
  arguments: [
    string("index"),
    string("query"),
    ...["ADDSCORES", "WITHCOUNT"].map(flag),
    ...PIPELINE,
    option(
      "WITHCURSOR",
      option("COUNT", integer("num")),
      option("MAXIDLE", integer("milliseconds")),
    ),
    ...QUERY_OPTIONS,
  ],
  handler: handlerOf("aggregate"),
};

const SCORE_NAME = option("YIELD_SCORE_AS", string("name"));

const hybrid: CommandSpec = {
  ...TRAITS,
  name: "ft.hybrid",
  summary: "Fuses the rankings of a text query and a vector query.",
  since: "8.4.0",
  arity: -7,
  arguments: [
    string("index"),
    block("search", [
      string("query"),
      option("SCORER", string("scorer")),
      SCORE_NAME,
    ], { token: "SEARCH" }),
    block("vsim", [
      string("field"),
      string("vector"),
      list("KNN", "arg"),
      list("RANGE", "arg"),
      option("FILTER", string("query")),
      SCORE_NAME,
    ], { token: "VSIM" }),
    option("COMBINE", list("RRF", "arg"), list("LINEAR", "arg"), SCORE_NAME),
    ...PIPELINE,
    flag("NOSORT"),
    ...RUN_OPTIONS,
  ],
  handler: handlerOf("hybrid"),
};

const profile: CommandSpec = {
  ...TRAITS,
  name: "ft.profile",
  summary: "Runs a query and reports where its time went.",
  since: "2.2.0",
  arity: -5,
  arguments: [
    string("index"),
    oneOf(
      "type",
      ["SEARCH", "AGGREGATE", "HYBRID"].map((text) =>
        token(text.toLowerCase(), text)
      ),
    ),
    flag("LIMITED"),
    string("query", { ...MULTIPLE, token: "QUERY" }),
  ],
  handler: withClientErrors((call: Call) => {
    const words = wordsOf(call, 0);
    const kind = call.argWord(2);
    if (!isQueryKind(kind)) {
      throw new SearchError(
        "No `SEARCH`, `AGGREGATE`, or `HYBRID` provided",
        null,
      );
    }
    const isLimited = call.argIs(3, "limited");
    const at = isLimited ? 4 : 3;
    if (!call.argIs(at, "query")) {
      throw new SearchError("The QUERY keyword is expected", null);
    }
    const mode = isLimited ? "limited" : "full";
    runQuery(call, [kind, mode, words[1], ...words.slice(at + 1)]);
  }),
};

const shard: CommandSpec = {
  ...TRAITS,
  name: SHARD_COMMAND,
  summary: "An internal command that runs one shard's part of a query.",
  since: "8.0.0",
  arity: -6,
  docFlags: ["syscmd"],
  arguments: [
    string("scope"),
    string("kind"),
    string("profile"),
    string("index"),
    string("arg", MULTIPLE),
  ],
  partOf: (
    args,
  ) => [args.text(3) === "off" ? `ft.${args.text(2)}` : profile.name],
  handler: withClientErrors((call: Call) => {
    const words = wordsOf(call, 2) as readonly string[] as QueryWords;
    if (!isQueryKind(words[0])) throw new SearchError("Unknown kind of query");
    runShardPart(call, call.argText(1), words);
  }),
};

export const QUERYING_COMMANDS: readonly CommandSpec[] = [
  search,
  aggregate,
  cursor,
  hybrid,
  profile,
  shard,
];
