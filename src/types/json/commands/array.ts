/** Changing arrays in documents. */

import {
  fromWithin,
  type JsonArray,
  type JsonEdit,
  type JsonPath,
  type JsonValue,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import {
  changeEach,
  type ChangeOptions,
  integerAt,
  needDocumentEntry,
  pathAt,
  shortText,
  valuesFrom,
} from "./_documents.ts";
import {
  JsonError,
  noPathOr,
  NOT_AN_INTEGER,
  replying,
  RESP3_ONLY,
  WRONG_REPLY_FORMAT,
  wrongArity,
} from "./_errors.ts";
import {
  isResp3,
  replyEach,
  replyExpanded,
  type ReplyFormat,
  replyJson,
} from "./_replies.ts";

const WRITE_KEY = keyAt(1, "RW", "access", "update");
const ON_ARRAY = "O(N) per match, for N elements, plus the path search";

/** `JSON.ARRAPPEND` */
export const jsonArrappend: CommandSpec = {
  name: "json.arrappend",
  summary: "Pushes values onto the end of each matched array.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) per match, for N bytes added, plus the path search",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [WRITE_KEY],
  arguments: [key("key"), string("path", OPTIONAL), string("value", MULTIPLE)],
  handler: replying(arrappendHandler),
};

/** `JSON.ARRINSERT` */
export const jsonArrinsert: CommandSpec = {
  name: "json.arrinsert",
  summary: "Puts values before an index of each matched array.",
  since: "1.0.0",
  group: "json",
  complexity: ON_ARRAY,
  arity: -5,
  flags: ["write", "denyoom"],
  keys: [WRITE_KEY],
  arguments: [
    key("key"),
    string("path"),
    integer("index"),
    string("value", MULTIPLE),
  ],
  handler: replying(arrinsertHandler),
};

/** `JSON.ARRPOP` */
export const jsonArrpop: CommandSpec = {
  name: "json.arrpop",
  summary: "Takes one element, by default the last, out of each matched array.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) per match, for N elements shifted, plus the path search",
  arity: -2,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [
    key("key"),
    block("path", [string("path"), integer("index", OPTIONAL)], OPTIONAL),
  ],
  handler: replying(arrpopHandler),
};

/** `JSON.ARRTRIM` */
export const jsonArrtrim: CommandSpec = {
  name: "json.arrtrim",
  summary: "Cuts each matched array down to an index range.",
  since: "1.0.0",
  group: "json",
  complexity: ON_ARRAY,
  arity: -5,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [
    key("key"),
    string("path"),
    integer("start"),
    integer("stop"),
  ],
  handler: replying(arrtrimHandler),
};

function isArray(value: JsonValue): value is JsonArray {
  return Array.isArray(value);
}

/**
 * Changes the arrays that a path names, and replies how long each is then; for
 * a legacy path, the one that was changed last.
 */
function changeArrays(
  call: Call,
  change: (edit: JsonEdit, array: JsonArray, depth: number) => void,
  options: ChangeOptions = { order: fromWithin },
): void {
  const { services: { json }, db, reply } = call;
  const entry = needDocumentEntry(call, 1);
  const path = pathAt(call, 2);
  let last: number | undefined = undefined;
  const results = json.edit(
    db,
    entry,
    (edit) =>
      changeEach(edit, path, isArray, (array, { length }) => {
        change(edit, array, length);
        return last = array.length;
      }, options),
  );
  if (last !== undefined) call.notify("module", call.entry.fullName, 1);
  if (!path.isLegacy) replyEach(call, results, (size) => reply.integer(size));
  else if (last === undefined) throw noPathOr("not an array");
  else reply.integer(last);
}

function arrappendHandler(call: Call): void {
  const values = valuesFrom(call, 3);
  changeArrays(
    call,
    (edit, array, depth) => {
      edit.insert(array, depth, array.length, values);
    },
    { values },
  );
}

function arrinsertHandler(call: Call): void {
  const given = integerAt(call, 3);
  const values = valuesFrom(call, 4);
  changeArrays(call, (edit, array, depth) => {
    const index = given < 0 ? array.length + given : given;
    if (index < 0 || index > array.length) {
      throw new JsonError("ERR index out of bounds");
    }
    edit.insert(array, depth, index, values);
  }, { order: fromWithin, values });
}

function arrtrimHandler(call: Call): void {
  if (call.argc > 5) throw wrongArity(call);
  const start = integerAt(call, 3);
  const stop = integerAt(call, 4);
  changeArrays(call, (edit, array) => {
    const { length } = array;
    const last = stop < 0
      ? Math.max(0, length + stop)
      : Math.min(stop, length - 1);
    const first = start < 0 ? Math.max(0, length + start) : start;
    if (first > last) edit.remove(array, 0, length);
    else {
      edit.remove(array, last + 1, length - last - 1);
      edit.remove(array, 0, first);
    }
  });
}

interface PopOptions {
  readonly format: ReplyFormat;
  readonly path: JsonPath;
  readonly index: number;
}

/** FORMAT alone is a path. */
function popOptions(call: Call): PopOptions {
  const hasFormat = call.argc > 3 && call.argIs(2, "format");
  const format = hasFormat ? popFormat(call, shortText(call, 3)) : "STRINGS";
  const place = hasFormat ? 4 : 2;
  const index = place + 1 < call.argc ? call.argInteger(place + 1) : -1;
  // RedisJSON takes the last element then.
  if (index === undefined && !call.isPropagated) {
    throw new JsonError(NOT_AN_INTEGER);
  }
  return { format, path: pathAt(call, place), index: Number(index ?? -1) };
}

function popFormat(call: Call, text: string): ReplyFormat {
  if (text !== "STRINGS" && text !== "EXPAND1" && text !== "EXPAND") {
    throw new JsonError(WRONG_REPLY_FORMAT);
  }
  if (!isResp3(call)) throw new JsonError(RESP3_ONLY);
  return text;
}

/** Removes an element and returns it; null if there is none. */
function pop(
  call: Call,
  edit: JsonEdit,
  array: JsonArray,
  index: number,
): Popped | null {
  if (array.length === 0) return null;
  const place = index < 0
    ? Math.max(0, array.length + index)
    : Math.min(index, array.length - 1);
  const value = call.services.json.copyOf(array[place]);
  edit.remove(array, place, 1);
  return { value };
}

interface Popped {
  readonly value: JsonValue;
}

function arrpopHandler(call: Call): void {
  const { services: { json }, db, reply } = call;
  const entry = needDocumentEntry(call, 1);
  const { format, path, index } = popOptions(call);
  if (path.isLegacy && format !== "STRINGS") {
    throw new JsonError("Legacy paths are supported only with FORMAT STRINGS");
  }
  /** Of the array that was changed last; undefined: there is none. */
  let last: Popped | null | undefined = undefined;
  const results = json.edit(
    db,
    entry,
    (edit) =>
      changeEach(edit, path, isArray, (array) => {
        last = pop(call, edit, array, index);
        return last;
      }, { order: fromWithin }),
  );
  if (results.some((result) => result !== null)) {
    call.notify("module", "json.arrpop", 1);
    // Logs and replicas run commands in RESP2, which refuses FORMAT.
    if (call.argc > 3 && call.argIs(2, "format")) {
      const kept = [0, 1, 4, 5].filter((at) => at < call.argc);
      call.rewrite(kept.map((at) => call.effectArg(at)));
    }
  }
  const replyOne = ({ value }: Popped) => {
    if (format === "STRINGS") replyJson(call, value);
    else replyExpanded(call, value, format);
  };
  if (!path.isLegacy) return replyEach(call, results, replyOne);
  if (last === undefined) throw noPathOr("not an array");
  if (last === null) reply.null();
  else replyOne(last);
}
