/** The older forms of searching for places. */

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
import { storedAt, storingKeys, UNIT_ARGUMENT } from "./_places.ts";
import { search } from "./_search.ts";

/** `GEORADIUS` */
export const georadius: CommandSpec = {
  name: "georadius",
  summary:
    "Queries a geospatial index for members within a distance from a coordinate, optionally stores the result.",
  since: "3.2.0",
  group: "geo",
  complexity:
    "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
  arity: -6,
  flags: ["write", "denyoom"],
  acl: ["geo"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument",
  history: [["6.2.0", "Added the `ANY` option for `COUNT`."], [
    "7.0.0",
    "Added support for uppercase unit names.",
  ]],
  keys: [
    keyAt(1, "RO", "access"),
    storedAt("STORE", 6),
    storedAt("STOREDIST", 6),
  ],
  arguments: [
    key("key"),
    double("longitude"),
    double("latitude"),
    double("radius"),
    UNIT_ARGUMENT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
    block("count-block", [
      integer("count", { token: "COUNT" }),
      token("any", "ANY", { since: "6.2.0", optional: true }),
    ], OPTIONAL),
    oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
    oneOf("store", [
      key("storekey", { displayText: "key", keySpecIndex: 1, token: "STORE" }),
      key("storedistkey", {
        displayText: "key",
        keySpecIndex: 2,
        token: "STOREDIST",
      }),
    ], OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 6, from: "place", mayStore: true }),
  parseKeys: storingKeys(6),
};

/** `GEORADIUS_RO` */
export const georadiusRo: CommandSpec = {
  name: "georadius_ro",
  summary:
    "Returns members from a geospatial index that are within a distance from a coordinate.",
  since: "3.2.10",
  group: "geo",
  complexity:
    "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
  arity: -6,
  flags: ["readonly"],
  acl: ["geo"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`GEOSEARCH` with the `BYRADIUS` argument",
  history: [["6.2.0", "Added the `ANY` option for `COUNT`."], [
    "7.0.0",
    "Added support for uppercase unit names.",
  ]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    double("longitude"),
    double("latitude"),
    double("radius"),
    UNIT_ARGUMENT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
    block("count-block", [
      integer("count", { token: "COUNT" }),
      token("any", "ANY", { since: "6.2.0", optional: true }),
    ], OPTIONAL),
    oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 6, from: "place", mayStore: false }),
};

/** `GEORADIUSBYMEMBER` */
export const georadiusbymember: CommandSpec = {
  name: "georadiusbymember",
  summary:
    "Queries a geospatial index for members within a distance from a member, optionally stores the result.",
  since: "3.2.0",
  group: "geo",
  complexity:
    "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
  arity: -5,
  flags: ["write", "denyoom"],
  acl: ["geo"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy:
    "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments",
  history: [["6.2.0", "Added the `ANY` option for `COUNT`."], [
    "7.0.0",
    "Added support for uppercase unit names.",
  ]],
  keys: [
    keyAt(1, "RO", "access"),
    storedAt("STORE", 5),
    storedAt("STOREDIST", 5),
  ],
  arguments: [
    key("key"),
    string("member"),
    double("radius"),
    UNIT_ARGUMENT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
    block("count-block", [
      integer("count", { token: "COUNT" }),
      token("any", "ANY", OPTIONAL),
    ], OPTIONAL),
    oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
    oneOf("store", [
      key("storekey", { displayText: "key", keySpecIndex: 1, token: "STORE" }),
      key("storedistkey", {
        displayText: "key",
        keySpecIndex: 2,
        token: "STOREDIST",
      }),
    ], OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 5, from: "member", mayStore: true }),
  parseKeys: storingKeys(5),
};

/** `GEORADIUSBYMEMBER_RO` */
export const georadiusbymemberRo: CommandSpec = {
  name: "georadiusbymember_ro",
  summary:
    "Returns members from a geospatial index that are within a distance from a member.",
  since: "3.2.10",
  group: "geo",
  complexity:
    "O(N+log(M)) where N is the number of elements inside the bounding box of the circular area delimited by center and radius and M is the number of items inside the index.",
  arity: -5,
  flags: ["readonly"],
  acl: ["geo"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments",
  history: [["6.2.0", "Added the `ANY` option for `COUNT`."], [
    "7.0.0",
    "Added support for uppercase unit names.",
  ]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("member"),
    double("radius"),
    UNIT_ARGUMENT,
    token("withcoord", "WITHCOORD", OPTIONAL),
    token("withdist", "WITHDIST", OPTIONAL),
    token("withhash", "WITHHASH", OPTIONAL),
    block("count-block", [
      integer("count", { token: "COUNT" }),
      token("any", "ANY", OPTIONAL),
    ], OPTIONAL),
    oneOf("order", [token("asc", "ASC"), token("desc", "DESC")], OPTIONAL),
  ],
  handler: (call) =>
    search(call, { source: 1, first: 5, from: "member", mayStore: false }),
};
