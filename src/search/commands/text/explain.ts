/** `FT.EXPLAIN` and `FT.EXPLAINCLI`: a query as it has been understood. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import { Arguments } from "../../model/arguments.ts";
import { explainQuery } from "../../query/mod.ts";
import { defaultOptions, wordsOf } from "../querying/_options.ts";
import { parseSearchArguments } from "../querying/_search_request.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";
import { QUERYING } from "../defining/_changes.ts";

const EXPLAINING = {
  ...QUERYING,
  since: "1.0.0",
  complexity: "O(N) for N query terms",
  arity: -3,
  arguments: [
    string("index"),
    string("query"),
    integer("dialect", { ...OPTIONAL, token: "DIALECT" }),
  ],
} as const;

export const ftExplain: CommandSpec = {
  ...EXPLAINING,
  name: "ft.explain",
  summary: "Shows how a query is parsed, as one text.",
  handler: withClientErrors((call: Call) => call.reply.text(explanation(call))),
};

export const ftExplaincli: CommandSpec = {
  ...EXPLAINING,
  name: "ft.explaincli",
  summary: "Shows how a query is parsed, as an array of lines.",
  handler: withClientErrors((call: Call) => {
    const lines = explanation(call).split("\n");
    call.reply.array(lines.length);
    for (const line of lines) call.reply.simple(line.replaceAll("\r", "\\r"));
  }),
};

function explanation(call: Call): string {
  const search = call.services.get(Search);
  const name = call.argText(1);
  const index = search.need(call, name);
  const options = defaultOptions(index, search.options);
  parseSearchArguments(new Arguments(wordsOf(call, 3)), options);
  return explainQuery(call.argText(2), options);
}
