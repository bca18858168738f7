/** Lengths, keys and places: what containers hold. */

import {
  elementsOf,
  forReadingWhole,
  isContainer,
  isLegacyPath,
  isSame,
  JsonObject,
  type JsonValue,
  type JsonWork,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import {
  integerAt,
  pathText,
  readDocument,
  valueAt,
  valuesAt,
} from "./_documents.ts";
import {
  JsonError,
  NO_PATH,
  noPathOr,
  replying,
  wrongArity,
  wrongValueType,
} from "./_errors.ts";
import { replyEach, replyKeys, replyMatches } from "./_replies.ts";

const READ_KEY = keyAt(1, "RO", "access");
const O1 = "O(1) per match, plus the path search";

/** `JSON.ARRLEN` */
export const jsonArrlen: CommandSpec = {
  name: "json.arrlen",
  summary: "Counts the elements of each matched array.",
  since: "1.0.0",
  group: "json",
  complexity: "O(1) per match, plus the path search",
  arity: -2,
  flags: ["readonly"],
  keys: [READ_KEY],
  arguments: [key("key"), string("path", OPTIONAL)],
  handler: replying(arrlenHandler),
};

/** `JSON.ARRINDEX` */
export const jsonArrindex: CommandSpec = {
  name: "json.arrindex",
  summary: "Finds where a value first occurs in each matched array.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) per match, for N elements, plus the path search",
  arity: -4,
  flags: ["readonly"],
  keys: [READ_KEY],
  arguments: [
    key("key"),
    string("path"),
    string("value"),
    block("range", [integer("start"), integer("stop", OPTIONAL)], OPTIONAL),
  ],
  handler: replying(arrindexHandler),
};

/** `JSON.OBJKEYS` */
export const jsonObjkeys: CommandSpec = {
  ...jsonArrlen,
  name: "json.objkeys",
  summary: "Lists the member names of each matched object.",
  complexity: "O(N) for N names, plus the path search",
  handler: replying(objkeysHandler),
};

/** `JSON.OBJLEN` */
export const jsonObjlen: CommandSpec = {
  ...jsonArrlen,
  name: "json.objlen",
  summary: "Counts the members of each matched object.",
  complexity: O1,
  handler: replying(objlenHandler),
};

function arrlenHandler(call: Call): void {
  replyMatches(
    call,
    Array.isArray,
    ({ length }) => call.reply.integer(length),
    {
      noPath: NO_PATH,
      wrongType: () => noPathOr("not an array"),
    },
  );
}

/** Where JSON.ARRINDEX looks; `stop` 0 is the end. */
interface SearchRange {
  readonly start: number;
  readonly stop: number;
}

/** The index of a value in an array, -1 if it is not there; null if that is no array. */
function indexIn(
  array: JsonValue,
  value: JsonValue,
  { start, stop }: SearchRange,
  work: JsonWork,
): number | null {
  if (!Array.isArray(array)) return null;
  const { length } = array;
  const from = start < 0
    ? Math.max(0, length + start)
    : Math.min(start, length - 1);
  const to = stop === 0
    ? length
    : stop < 0
    ? Math.max(0, length + stop)
    : Math.min(stop, length);
  const elementAt = elementsOf(array);
  for (let i = Math.max(0, from); i < to; i++) {
    if (isSame(elementAt(i), value, work)) return i;
  }
  return -1;
}

function arrindexHandler(call: Call): void {
  const { reply, services: { json: { work } } } = call;
  const range = {
    start: integerAt(call, 4),
    stop: integerAt(call, 5),
  };
  if (call.argc > 6) throw wrongArity(call);
  const document = readDocument(call, 1);
  const given = valueAt(call, 3).toValue();
  const value = isContainer(given) ? forReadingWhole(given) : given;
  const text = pathText(call, 2);
  if (document === undefined) throw new JsonError(NO_PATH);
  const values = valuesAt(call, document, 2);
  if (!isLegacyPath(text)) {
    const indexes = values.map((each) => indexIn(each, value, range, work));
    return replyEach(call, indexes, (index) => reply.integer(index));
  }
  if (values.length === 0) throw new JsonError(NO_PATH);
  const index = indexIn(values[0], value, range, work);
  if (index === null) throw wrongValueType("array");
  reply.integer(index);
}

function isObject(value: JsonValue): value is JsonObject {
  return value instanceof JsonObject;
}

function objkeysHandler(call: Call): void {
  replyMatches(call, isObject, (object) => replyKeys(call, object), {
    wrongType: () => noPathOr("not an object"),
  });
}

function objlenHandler(call: Call): void {
  replyMatches(call, isObject, ({ size }) => call.reply.integer(size), {
    noKey: `${NO_PATH} or not an object`,
    wrongType: () => wrongValueType("object"),
  });
}
