/** Places, distances and units as the geo commands take and give them. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { optionPositions } from "../../../framework/key_positions.ts";
import type {
  ArgumentSpec,
  KeyFinder,
  KeyFlag,
  KeySpec,
} from "../../../framework/spec.ts";
import { oneOf, token } from "../../../framework/spec.ts";

/** A longitude and a latitude in degrees. */
export interface Place {
  readonly x: number;
  readonly y: number;
}

const RADIANS_A_DEGREE = Math.PI / 180;

/** The units of distances, by the words for them. */
const UNITS: readonly { readonly word: string; readonly metres: number }[] = [
  { word: "m", metres: 1 },
  { word: "km", metres: 1000 },
  { word: "ft", metres: 0.3048 },
  { word: "mi", metres: 1609.34 },
];

/** The words for the units, as an argument. */
export const UNIT: readonly ArgumentSpec[] = [
  token("m", "M"),
  token("km", "KM"),
  token("ft", "FT"),
  token("mi", "MI"),
];

/** The argument that names a unit. */
export const UNIT_ARGUMENT: ArgumentSpec = oneOf("unit", UNIT);

/** The key spec of the key behind a word. */
export function storedAt(keyword: string, startFrom: number): KeySpec {
  return {
    flags: STORED,
    beginSearch: { type: "keyword", keyword, startFrom },
    findKeys: { type: "range", lastKey: 0, keyStep: 1, limit: 0 },
  };
}

/** The keys of a search that may store, and does so for the last word that says so. */
export function storingKeys(first: number): KeyFinder {
  return (args) => [
    { index: 1, flags: ["RO", "access"] },
    ...[...optionPositions(args, first, OPTION_ARGUMENTS, STORING)]
      .filter((index) => index + 1 < args.length)
      .slice(-1)
      .map((index) => ({ index: index + 1, flags: STORED })),
  ];
}

const OPTION_ARGUMENTS = { count: 1, store: 1, storedist: 1 };
const STORING = ["store", "storedist"];
const STORED: readonly KeyFlag[] = ["OW", "update"];

/** An argument as a number; replies the error and returns undefined if it is none. */
export function readNumber(
  call: Call,
  index: number,
  error: string,
): number | undefined {
  const value = call.argDouble(index);
  if (value === undefined) call.reply.error(error);
  return value;
}

/** The longitude and latitude from an argument on; replies and returns undefined. */
export function readPlace(call: Call, index: number): Place | undefined {
  const x = readNumber(call, index, errors.NOT_A_FLOAT);
  if (x === undefined) return undefined;
  const y = readNumber(call, index + 1, errors.NOT_A_FLOAT);
  if (y === undefined) return undefined;
  if (call.x.geoIsValid(x, y)) return { x, y };
  return call.refuse(
    `ERR invalid longitude,latitude pair ${fixed(x, 6)},${fixed(y, 6)}`,
  );
}

/** Metres a unit; replies and returns undefined if there is no such unit. */
export function readUnit(call: Call, index: number): number | undefined {
  for (const { word, metres } of UNITS) {
    if (call.argIs(index, word)) return metres;
  }
  return call.refuse("ERR unsupported unit provided. please use M, KM, FT, MI");
}

/** The place of a member, undefined if it is not there. */
export function placeOf(
  call: Call,
  entry: number,
  index: number,
): Place | undefined {
  const { x } = call;
  if (!x.zsetFind(entry, x.argPtr(index), x.argLength(index))) return undefined;
  x.geoDecode(x.zsetFoundScore());
  return { x: x.geoLongitude(), y: x.geoLatitude() };
}

/** The place below the middle of several, which are points in space. */
export function middleOf(places: readonly Place[]): Place {
  let [east, north, up] = [0, 0, 0];
  for (const place of places) {
    const longitude = place.x * RADIANS_A_DEGREE;
    const latitude = place.y * RADIANS_A_DEGREE;
    east += Math.cos(latitude) * Math.cos(longitude);
    north += Math.cos(latitude) * Math.sin(longitude);
    up += Math.sin(latitude);
  }
  const across = Math.sqrt(east * east + north * north);
  return {
    x: Math.atan2(north, east) / RADIANS_A_DEGREE,
    y: Math.atan2(up, across) / RADIANS_A_DEGREE,
  };
}

/** C's `%.*f`. */
function fixed(value: number, digits: number): string {
  if (!Number.isFinite(value)) return value < 0 ? "-inf" : "inf";
  if (Math.abs(value) < 1e21) return value.toFixed(digits);
  return `${BigInt(value)}.${"0".repeat(digits)}`;
}
