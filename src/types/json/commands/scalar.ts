/** Types of values, booleans, and strings. */

import {
  CHARACTERS_A_STEP,
  compilePath,
  type JsonValue,
  QUOTE,
  type Span,
  typeOf,
  utf8Length,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import {
  changeEach,
  DEFAULT_PATH,
  needDocumentEntry,
  pathAt,
  pathText,
  readDocument,
  valueAt,
} from "./_documents.ts";
import { NO_PATH, noPathOr, replying, wrongValueType } from "./_errors.ts";
import { isResp3, replyEach, replyMatches } from "./_replies.ts";

const O1 = "O(1) per match, or a string's length, plus the path search";

/** `JSON.TYPE` */
export const jsonType: CommandSpec = {
  name: "json.type",
  summary: "Names the JSON type of each match.",
  since: "1.0.0",
  group: "json",
  complexity: O1,
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("path", OPTIONAL)],
  handler: replying(typeHandler),
};

/** `JSON.TOGGLE` */
export const jsonToggle: CommandSpec = {
  name: "json.toggle",
  summary: "Negates each matched boolean.",
  since: "2.0.0",
  group: "json",
  complexity: O1,
  arity: -3,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path")],
  handler: replying(toggleHandler),
};

/** `JSON.STRAPPEND` */
export const jsonStrappend: CommandSpec = {
  name: "json.strappend",
  summary: "Extends each matched string.",
  since: "1.0.0",
  group: "json",
  complexity: O1,
  arity: -3,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path", OPTIONAL), string("value")],
  handler: replying(strappendHandler),
};

/** `JSON.STRLEN` */
export const jsonStrlen: CommandSpec = {
  ...jsonType,
  name: "json.strlen",
  summary: "Measures each matched string.",
  handler: replying(strlenHandler),
};

function isString(value: JsonValue): value is string {
  return typeof value === "string";
}

function isBoolean(value: JsonValue): value is boolean {
  return typeof value === "boolean";
}

function typeHandler(call: Call): void {
  const { reply } = call;
  const document = readDocument(call, 1);
  if (isResp3(call)) reply.array(1);
  if (document === undefined) return reply.null();
  const path = pathAt(call, 2);
  const found = path.values(document.root, call.services.json.work);
  if (!path.isLegacy) {
    reply.texts(found.map(typeOf));
  } else if (found.length === 0) reply.null();
  else reply.text(typeOf(found[0]));
}

function toggleHandler(call: Call): void {
  const { services: { json }, db, reply } = call;
  const entry = needDocumentEntry(call, 1);
  const path = pathAt(call, 2);
  const results = json.edit(
    db,
    entry,
    (edit) =>
      changeEach(edit, path, isBoolean, (value, location) => {
        edit.replaceAt(location, !value);
        return !value;
      }),
  );
  const last = results.findLast((result) => result !== null);
  if (last !== undefined) call.notify("module", "json.toggle", 1);
  if (!path.isLegacy) replyEach(call, results, (value) => reply.flag(value));
  else if (last === undefined) throw noPathOr("not a bool");
  else reply.text(String(last));
}

/** Bytes of a string, which take the longer to count the more there are. */
function lengthOf(call: Call, text: string): number {
  call.services.json.work.step(text.length / CHARACTERS_A_STEP);
  return utf8Length(text);
}

/** The string at the last argument. */
function suffixOf(call: Call, index: number): Span {
  const value = valueAt(call, index);
  if (value.firstByte === QUOTE) return value;
  throw wrongValueType("string");
}

function strappendHandler(call: Call): void {
  const { services: { json }, db, reply } = call;
  const hasPath = call.argc > 3;
  const text = hasPath ? pathText(call, 2) : DEFAULT_PATH;
  const entry = needDocumentEntry(call, 1);
  const path = compilePath(text, json.work);
  let suffix: Span | undefined = undefined;
  const results = json.edit(
    db,
    entry,
    (edit) =>
      changeEach(edit, path, isString, (value, location) => {
        suffix ??= suffixOf(call, hasPath ? 3 : 2);
        const length = edit.extend(location, value, suffix);
        edit.work.step(length / CHARACTERS_A_STEP);
        return length;
      }),
  );
  const last = results.findLast((result) => result !== null);
  if (last !== undefined) call.notify("module", "json.strappend", 1);
  if (!path.isLegacy) {
    replyEach(call, results, (length) => reply.integer(length));
  } else if (last === undefined) throw noPathOr("not a string");
  else reply.integer(last);
}

function strlenHandler(call: Call): void {
  replyMatches(
    call,
    isString,
    (text) => call.reply.integer(lengthOf(call, text)),
    {
      noPath: NO_PATH,
      wrongType: () => wrongValueType("string"),
    },
  );
}
