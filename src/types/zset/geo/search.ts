/** Searching for places: GEOSEARCH and GEOSEARCHSTORE. */

import {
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
import { UNIT_ARGUMENT } from "./_places.ts";
import { search } from "./_search.ts";

const PLACE = [double("longitude"), double("latitude")];

/** The centre; a polygon has its own. */
const FROM = oneOf("from", [
  string("member", { token: "FROMMEMBER" }),
  block("fromlonlat", PLACE, { token: "FROMLONLAT" }),
]);

const BY = oneOf("by", [
  block("circle", [double("radius", { token: "BYRADIUS" }), UNIT_ARGUMENT]),
  block("box", [
    double("width", { token: "BYBOX" }),
    double("height"),
    UNIT_ARGUMENT,
  ]),
  block("polygon", [
    integer("num-vertices", { token: "BYPOLYGON" }),
    block("vertices", PLACE, { multiple: true }),
  ], { since: "9.0.0" }),
]);

const ORDER_AND_COUNT = [
  oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
  block("count-block", [
    integer("count", { token: "COUNT" }),
    token("any", "ANY", OPTIONAL),
  ], OPTIONAL),
];

const SEARCH_HISTORY: CommandSpec["history"] = [
  ["7.0.0", "Units can be in upper case."],
  ["9.0.0", "Accepts `BYPOLYGON`."],
];

/** `GEOSEARCH` */
export const geosearch: CommandSpec = {
  name: "geosearch",
  summary: "Lists the members in a circle, box or polygon.",
  since: "6.2.0",
  group: "geo",
  complexity: "O(log N + M) for M of N members in nearby cells, plus sorting",
  arity: -7,
  flags: ["readonly"],
  history: SEARCH_HISTORY,
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    FROM,
    BY,
    ...ORDER_AND_COUNT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 2, from: "options", mayStore: false }),
};

/** `GEOSEARCHSTORE` */
export const geosearchstore: CommandSpec = {
  name: "geosearchstore",
  summary: "Stores the members in a circle, box or polygon.",
  since: "6.2.0",
  group: "geo",
  complexity: "O(log N + M) for M of N members in nearby cells, plus sorting",
  arity: -8,
  flags: ["write", "denyoom"],
  history: SEARCH_HISTORY,
  keys: [keyAt(1, "OW", "update"), keyAt(2, "RO", "access")],
  arguments: [
    key("destination"),
    key("source", { keySpecIndex: 1 }),
    FROM,
    BY,
    ...ORDER_AND_COUNT,
    token("storedist", "STOREDIST", OPTIONAL),
  ],
  handler: (call) =>
    search(call, {
      source: 2,
      first: 3,
      from: "options",
      mayStore: false,
      destination: 1,
    }),
};
