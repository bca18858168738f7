/** The older forms of searching for places. */

import {
  type ArgumentOptions,
  type ArgumentSpec,
  block,
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { storedAt, storingKeys, UNIT_ARGUMENT } from "./_places.ts";
import { search } from "./_search.ts";

const STORE = oneOf("store", [
  key("storekey", { displayText: "key", keySpecIndex: 1, token: "STORE" }),
  key("storedistkey", {
    displayText: "key",
    keySpecIndex: 2,
    token: "STOREDIST",
  }),
], OPTIONAL);

/** The radius and the options after it. Redis documents `ANY` differently for the two centres. */
function searchArguments(anyOptions: ArgumentOptions): ArgumentSpec[] {
  return [
    double("radius"),
    UNIT_ARGUMENT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
    block("count-block", [
      integer("count", { token: "COUNT" }),
      token("any", "ANY", anyOptions),
    ], OPTIONAL),
    oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
  ];
}

/** The metadata of all forms of `GEORADIUS`. */
const BY_RADIUS = {
  group: "geo",
  complexity: "O(log N + M) for M of N members in nearby cells, plus sorting",
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  history: [
    ["6.2.0", "Accepts `ANY`."],
    ["7.0.0", "Units can be in upper case."],
  ],
} as const satisfies Partial<CommandSpec>;

/** `GEORADIUS` */
export const georadius: CommandSpec = {
  ...BY_RADIUS,
  name: "georadius",
  summary: "Lists or stores the members in a circle around a position.",
  since: "3.2.0",
  arity: -6,
  flags: ["write", "denyoom"],
  replacedBy: "`GEOSEARCH` or `GEOSEARCHSTORE` with `BYRADIUS`",
  keys: [
    keyAt(1, "RO", "access"),
    storedAt("STORE", 6),
    storedAt("STOREDIST", 6),
  ],
  arguments: [
    key("key"),
    double("longitude"),
    double("latitude"),
    ...searchArguments({ since: "6.2.0", optional: true }),
    STORE,
  ],
  handler: (call) =>
    search(call, { source: 1, first: 6, from: "place", mayStore: true }),
  parseKeys: storingKeys(6),
};

/** `GEORADIUS_RO` */
export const georadiusRo: CommandSpec = {
  ...BY_RADIUS,
  name: "georadius_ro",
  summary: "Lists the members in a circle around a position.",
  since: "3.2.10",
  arity: -6,
  flags: ["readonly"],
  replacedBy: "`GEOSEARCH` with `BYRADIUS`",
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    double("longitude"),
    double("latitude"),
    ...searchArguments({ since: "6.2.0", optional: true }),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 6, from: "place", mayStore: false }),
};

/** `GEORADIUSBYMEMBER` */
export const georadiusbymember: CommandSpec = {
  ...BY_RADIUS,
  name: "georadiusbymember",
  summary: "Lists or stores the members in a circle around a member.",
  since: "3.2.0",
  arity: -5,
  flags: ["write", "denyoom"],
  replacedBy:
    "`GEOSEARCH` or `GEOSEARCHSTORE` with `BYRADIUS` and `FROMMEMBER`",
  keys: [
    keyAt(1, "RO", "access"),
    storedAt("STORE", 5),
    storedAt("STOREDIST", 5),
  ],
  arguments: [
    key("key"),
    string("member"),
    ...searchArguments(OPTIONAL),
    STORE,
  ],
  handler: (call) =>
    search(call, { source: 1, first: 5, from: "member", mayStore: true }),
  parseKeys: storingKeys(5),
};

/** `GEORADIUSBYMEMBER_RO` */
export const georadiusbymemberRo: CommandSpec = {
  ...BY_RADIUS,
  name: "georadiusbymember_ro",
  summary: "Lists the members in a circle around a member.",
  since: "3.2.10",
  arity: -5,
  flags: ["readonly"],
  replacedBy: "`GEOSEARCH` with `BYRADIUS` and `FROMMEMBER`",
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("member"),
    ...searchArguments(OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 5, from: "member", mayStore: false }),
};
