/** Reading places: where they are, and how far apart. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import { reading } from "../../_handlers.ts";
import { readUnit, UNIT } from "./_places.ts";
import { TYPE_ZSET } from "../../../core/mod.ts";

/** `GEODIST` */
export const geodist: CommandSpec = {
  name: "geodist",
  summary: "Measures how far apart two members are.",
  since: "3.2.0",
  group: "geo",
  complexity: "O(1)",
  arity: -4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("member1"),
    string("member2"),
    oneOf("unit", UNIT, OPTIONAL),
  ],
  handler: geodistHandler,
};

/** `GEOHASH` */
export const geohash: CommandSpec = {
  name: "geohash",
  summary: "Encodes the positions of members as geohashes.",
  since: "3.2.0",
  group: "geo",
  complexity: "O(N) for N members given",
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("member", { optional: true, multiple: true })],
  handler: reading(TYPE_ZSET, ({ x }, entry) => x.geohashReply(entry)),
};

/** `GEOPOS` */
export const geopos: CommandSpec = {
  ...geohash,
  name: "geopos",
  summary: "Reads the coordinates of members.",
  handler: reading(TYPE_ZSET, ({ x }, entry) => x.geoposReply(entry)),
};

function geodistHandler(call: Call): void {
  if (call.argc > 5) {
    call.reply.error(errors.SYNTAX);
    return;
  }
  const metres = call.argc === 5 ? readUnit(call, 4) : 1;
  if (metres === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_ZSET);
  if (entry !== WRONG) call.x.geodistReply(entry, metres);
}
