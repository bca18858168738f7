/** Searching for places, in all its forms. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { needRounded } from "../../../framework/integers.ts";
import { boundedWork } from "../../../framework/bounded_work.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { storedNothing } from "../commands/_store.ts";
import {
  middleOf,
  type Place,
  placeOf,
  readNumber,
  readPlace,
  readUnit,
} from "./_places.ts";
import { TYPE_ZSET } from "../../../core/mod.ts";

/** How a command gives what it searches. */
export interface SearchForm {
  /** The argument that is the key. */
  readonly source: number;
  /** The first argument that is an option. */
  readonly first: number;
  /** Where the centre stands: arguments 2 and 3, the member at 2, or options. */
  readonly from: "place" | "member" | "options";
  /** STORE and STOREDIST are options. */
  readonly mayStore: boolean;
  /** The argument that is the key to store to, where that is no option. */
  readonly destination?: number;
}

interface SearchOptions {
  centre: Place | undefined;
  /** Which option gave the centre; FROMMEMBER of no key gives none. */
  from: "member" | "place" | undefined;
  /** Metres a unit of what is asked. */
  metres: number;
  /** In that unit. */
  radius: number | undefined;
  box: readonly [width: number, height: number] | undefined;
  /** Its corners. */
  polygon: readonly Place[] | undefined;
  withDistance: boolean;
  withHash: boolean;
  withPlace: boolean;
  /** 0: all. */
  count: number;
  isAny: boolean;
  order: "none" | "asc" | "desc";
  /** The argument that is the key to store to; 0: none. */
  destination: number;
  storesDistance: boolean;
}

const NO_MEMBER = "ERR could not decode requested zset member";

/** A search command, from its arguments to its reply. */
export function search(call: Call, form: SearchForm): void {
  const entry = call.lookupReadOf(form.source, TYPE_ZSET);
  if (entry === WRONG) return;
  const options = readArguments(call, form, entry);
  if (options === undefined || !checkOptions(call, form, options)) return;
  if (options.polygon !== undefined) call.translate();
  if (entry === 0) {
    if (options.destination !== 0) storedNothing(call, options.destination);
    else call.reply.array(0);
    return;
  }
  try {
    const found = boundedWork(call, () => find(call, entry, options));
    const { destination, metres, withDistance, withHash, withPlace } = options;
    if (destination !== 0) return store(call, form, entry, options, found);
    call.x.geoResultsReply(
      entry,
      found,
      metres,
      withDistance,
      withHash,
      withPlace,
    );
  } finally {
    call.x.geoResultsReset(0, 0);
  }
}

// ----------------------------------------------------------------- arguments

function readArguments(
  call: Call,
  form: SearchForm,
  entry: number,
): SearchOptions | undefined {
  const options: SearchOptions = {
    centre: undefined,
    from: undefined,
    metres: 1,
    radius: undefined,
    box: undefined,
    polygon: undefined,
    withDistance: false,
    withHash: false,
    withPlace: false,
    count: 0,
    isAny: false,
    order: "none",
    destination: form.destination ?? 0,
    storesDistance: false,
  };
  if (form.from === "place") {
    options.centre = readPlace(call, 2);
    if (options.centre === undefined) return undefined;
    if (!readRadius(call, 4, options)) return undefined;
  } else if (form.from === "member" && entry !== 0) {
    if (!readMember(call, entry, 2, options)) return undefined;
    if (!readRadius(call, 3, options)) return undefined;
  }
  for (let i = form.first; i < call.argc;) {
    const taken = readPlain(call, i, options) ||
      readOption(call, form, entry, i, options);
    if (taken === undefined) return undefined;
    i += taken;
  }
  return options;
}

/** Reads an option that is a single word; 1, or 0 if it is none. */
function readPlain(call: Call, i: number, options: SearchOptions): number {
  if (call.argIs(i, "withdist")) options.withDistance = true;
  else if (call.argIs(i, "withhash")) options.withHash = true;
  else if (call.argIs(i, "withcoord")) options.withPlace = true;
  else if (call.argIs(i, "any")) options.isAny = true;
  else if (call.argIs(i, "asc")) options.order = "asc";
  else if (call.argIs(i, "desc")) options.order = "desc";
  else return 0;
  return 1;
}

/** Reads any other option; how many arguments it takes, undefined after an error. */
function readOption(
  call: Call,
  form: SearchForm,
  entry: number,
  i: number,
  options: SearchOptions,
): number | undefined {
  const behind = call.argc - i - 1;
  if (behind >= 1 && call.argIs(i, "count")) {
    const count = needRounded(call, i + 1);
    if (count === undefined) return undefined;
    if (count <= 0) return call.refuse("ERR COUNT must be > 0");
    options.count = count;
    return 2;
  }
  if (form.mayStore && behind >= 1) {
    const storesDistance = call.argIs(i, "storedist");
    if (storesDistance || call.argIs(i, "store")) {
      options.destination = i + 1;
      options.storesDistance = storesDistance;
      return 2;
    }
  }
  if (form.destination !== undefined && call.argIs(i, "storedist")) {
    options.storesDistance = true;
    return 1;
  }
  if (form.from === "options") return readShape(call, entry, i, options);
  return call.refuse(errors.SYNTAX);
}

/** Reads FROMMEMBER, FROMLONLAT, BYRADIUS, BYBOX or BYPOLYGON, as `readOption`. */
function readShape(
  call: Call,
  entry: number,
  i: number,
  options: SearchOptions,
): number | undefined {
  const behind = call.argc - i - 1;
  if (behind >= 2 && call.argIs(i, "bypolygon")) {
    return readPolygon(call, i + 1, options);
  }
  // A polygon has a centre of its own.
  if (options.polygon !== undefined) return call.refuse(errors.SYNTAX);
  if (
    behind >= 1 && options.from !== "place" && call.argIs(i, "frommember")
  ) {
    options.from = "member";
    if (entry === 0) return 2;
    return readMember(call, entry, i + 1, options) ? 2 : undefined;
  }
  if (
    behind >= 2 && options.from !== "member" && call.argIs(i, "fromlonlat")
  ) {
    options.from = "place";
    options.centre = readPlace(call, i + 1);
    return options.centre === undefined ? undefined : 3;
  }
  if (behind >= 2 && options.box === undefined && call.argIs(i, "byradius")) {
    return readRadius(call, i + 1, options) ? 3 : undefined;
  }
  if (behind >= 3 && options.radius === undefined && call.argIs(i, "bybox")) {
    return readBox(call, i + 1, options) ? 4 : undefined;
  }
  return call.refuse(errors.SYNTAX);
}

/** The centre is where a member is; false after an error. */
function readMember(
  call: Call,
  entry: number,
  index: number,
  options: SearchOptions,
): boolean {
  options.centre = placeOf(call, entry, index);
  if (options.centre === undefined) call.refuse(NO_MEMBER);
  return options.centre !== undefined;
}

/** A radius and its unit; false after an error. */
function readRadius(
  call: Call,
  index: number,
  options: SearchOptions,
): boolean {
  const radius = readNumber(call, index, "ERR need numeric radius");
  if (radius === undefined) return false;
  if (radius < 0) {
    call.refuse("ERR radius cannot be negative");
    return false;
  }
  options.radius = radius;
  return readMetres(call, index + 1, options);
}

/** A width, a height and their unit; false after an error. */
function readBox(call: Call, index: number, options: SearchOptions): boolean {
  const width = readNumber(call, index, "ERR need numeric width");
  if (width === undefined) return false;
  const height = readNumber(call, index + 1, "ERR need numeric height");
  if (height === undefined) return false;
  if (width < 0 || height < 0) {
    call.refuse("ERR height or width cannot be negative");
    return false;
  }
  options.box = [width, height];
  return readMetres(call, index + 2, options);
}

/** The number of corners and their places; how many arguments the option takes. */
function readPolygon(
  call: Call,
  index: number,
  options: SearchOptions,
): number | undefined {
  const { box, from, radius } = options;
  if ((from ?? radius ?? box) !== undefined) return call.refuse(errors.SYNTAX);
  const count = call.needIntegerIn(
    index,
    -(2 ** 31),
    2 ** 31 - 1,
    "ERR invalid number of vertices",
  );
  if (count === undefined) return undefined;
  if (count < 3 || count * 2 >= call.argc - index) {
    return call.refuse("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices");
  }
  const polygon: Place[] = [];
  for (let i = 0; i < count; i++) {
    const corner = readPlace(call, index + 1 + i * 2);
    if (corner === undefined) return undefined;
    polygon.push(corner);
  }
  options.polygon = polygon;
  options.centre = middleOf(polygon);
  return 2 + polygon.length * 2;
}

function readMetres(
  call: Call,
  index: number,
  options: SearchOptions,
): boolean {
  const metres = readUnit(call, index);
  if (metres === undefined) return false;
  options.metres = metres;
  return true;
}

/** Whether the options go together; if not, replies an error. */
function checkOptions(
  call: Call,
  form: SearchForm,
  options: SearchOptions,
): boolean {
  const { withDistance, withHash, withPlace } = options;
  if (options.destination !== 0 && (withDistance || withHash || withPlace)) {
    const what = form.destination === undefined
      ? "STORE option in GEORADIUS"
      : "GEOSEARCHSTORE";
    call.refuse(
      `ERR ${what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`,
    );
    return false;
  }
  if (form.from === "options" && options.polygon === undefined) {
    const missing = options.from === undefined
      ? "FROMMEMBER or FROMLONLAT can be specified for"
      : options.radius === undefined && options.box === undefined
      ? "BYRADIUS and BYBOX can be specified for"
      : undefined;
    if (missing !== undefined) {
      call.refuse(`ERR exactly one of ${missing} ${call.argText(0)}`);
      return false;
    }
  }
  if (options.isAny && options.count === 0) {
    call.refuse("ERR the ANY argument requires COUNT argument");
    return false;
  }
  return true;
}

// ------------------------------------------------------------------- results

/** Has the core find what is in the shape; false when out of memory. */
function searchShape(
  call: Call,
  entry: number,
  options: SearchOptions,
): boolean {
  const { core, x } = call;
  const { centre, metres, radius, box, polygon } = options;
  const limit = options.isAny ? options.count : 0;
  if (polygon !== undefined) {
    const ptr = core.scratch(polygon.length * 16);
    if (ptr === 0) return false;
    core.f64.set(polygon.flatMap(({ x, y }) => [x, y]), (ptr >>> 0) >>> 3);
    const { length } = polygon;
    return x.geoSearchPolygon(
      ...[entry, centre!.x, centre!.y, ptr, length, limit] as const,
    ) !== 0;
  }
  return x.geoSearch(
    entry,
    centre!.x,
    centre!.y,
    (box === undefined ? radius! : box[0]) * metres,
    box === undefined ? -1 : box[1] * metres,
    limit,
  ) !== 0;
}

/** Has the core find the results and put them in order; how many of them are asked for. */
function find(call: Call, entry: number, options: SearchOptions): number {
  const { x } = call;
  const { count, isAny, order } = options;
  x.geoResultsReset(isAny ? 0 : count, order === "desc" ? 1 : 0);
  if (!searchShape(call, entry, options)) throw new OutOfMemory();
  const total = x.geoResultCount() >>> 0;
  // The nearest so many: that takes an order.
  if (order !== "none" || (count !== 0 && !isAny)) x.geoResultsSort();
  return count === 0 ? total : Math.min(count, total);
}

function store(
  call: Call,
  form: SearchForm,
  entry: number,
  options: SearchOptions,
  found: number,
): void {
  const { keyspace, x } = call;
  const { destination, storesDistance, metres } = options;
  if (found === 0) {
    storedNothing(call, destination);
    return;
  }
  const key = x.argPtr(destination);
  const keyLength = x.argLength(destination);
  const old = keyspace.typeOf(keyspace.peek(call.db, key, keyLength));
  keyspace.need(x.geoStoreBegin());
  for (let index = 0; index < found; index++) {
    const score = storesDistance
      ? x.geoResultDistance(index) / metres
      : x.geoResultScore(index);
    keyspace.need(x.geoStoreAdd(entry, index, score));
  }
  keyspace.need(x.geoStoreEnd(call.db, key, keyLength));
  // Storing counts as one change.
  call.addDirty(found - 1);
  call.notifyPut(old, destination);
  const event = form.destination === undefined
    ? "georadiusstore"
    : "geosearchstore";
  call.notify("zset", event, destination);
  call.reply.integer(found);
}
