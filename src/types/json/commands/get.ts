/** Reading documents. */

import {
  COMPACT,
  compilePath,
  type JsonDocument,
  type JsonFormat,
  type JsonPath,
  type JsonValue,
  type JsonWork,
  needText,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import {
  DEFAULT_PATH,
  pathAt,
  pathText,
  readEntry,
  shortText,
} from "./_documents.ts";
import {
  JsonError,
  NO_PATH,
  replying,
  RESP3_ONLY,
  WRONG_REPLY_FORMAT,
  wrongArity,
} from "./_errors.ts";
import {
  isResp3,
  replyBytes,
  replyExpanded,
  type ReplyFormat,
  replyJson,
  replyWhole,
} from "./_replies.ts";
import { TYPE_JSON } from "../../../core/mod.ts";
import { inGroups } from "../../../framework/forwarding_policy.ts";

/** `JSON.GET` */
export const jsonGet: CommandSpec = {
  name: "json.get",
  summary: "Reads a document, or the matches of paths, as JSON text.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N bytes of reply, plus the path search",
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("indent", { token: "INDENT", optional: true }),
    string("newline", { token: "NEWLINE", optional: true }),
    string("space", { token: "SPACE", optional: true }),
    string("path", { optional: true, multiple: true }),
  ],
  handler: replying(getHandler),
};

/** `JSON.MGET` */
export const jsonMget: CommandSpec = {
  name: "json.mget",
  summary: "Reads the same path from several documents.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N bytes of reply, plus the path search",
  arity: -3,
  flags: ["readonly"],
  keys: [keyRange(1, -2, 1, "RO", "access")],
  arguments: [key("key", MULTIPLE), string("path")],
  traits: { holdsOneKey: true, forwarding: inGroups(1, "places", 1) },
  handler: replying(mgetHandler),
};

/** Longest text that INDENT, NEWLINE and SPACE may have. */
const OPTION_BYTES_MAX = 64 * 1024;

interface GetOptions {
  readonly format: JsonFormat;
  readonly replyFormat: ReplyFormat;
  /** Texts of paths, as byte strings. */
  readonly paths: readonly string[];
}

/** The value of the option at an argument. */
function optionText(call: Call, index: number): string {
  if (index >= call.argc) throw wrongArity(call);
  if (call.argLength(index) > OPTION_BYTES_MAX) {
    throw new JsonError("ERR option too long");
  }
  return needText(call.core.view(call.argPtr(index), call.argLength(index)));
}

function replyFormatOf(text: string): ReplyFormat {
  if (text === "STRING" || text === "EXPAND1" || text === "EXPAND") return text;
  throw new JsonError(WRONG_REPLY_FORMAT);
}

/** Whether an argument begins with `$` or `.`, as no option does. */
function isRootedPath(call: Call, index: number): boolean {
  const byte = call.core.u8[call.argPtr(index) >>> 0];
  return byte === 0x24 || byte === 0x2e;
}

/** Options and paths may stand in any order. */
function optionsOf(call: Call): GetOptions {
  const formatting = { indent: "", newline: "", space: "" };
  let isFormatted = false;
  let replyFormat: ReplyFormat = "STRING";
  const paths: string[] = [];
  for (let i = 2; i < call.argc; i++) {
    const word = isRootedPath(call, i) ? "" : shortText(call, i).toLowerCase();
    if (word === "indent" || word === "newline" || word === "space") {
      formatting[word] = optionText(call, ++i);
      isFormatted = true;
    } else if (word === "format") {
      // RedisJSON forgives it to RESP2 behind a path, and does nothing then.
      if (!isResp3(call) && paths.length === 0) throw new JsonError(RESP3_ONLY);
      const given = replyFormatOf(optionText(call, ++i));
      if (isResp3(call)) replyFormat = given;
    } else if (word !== "noescape") paths.push(pathText(call, i));
  }
  return {
    format: isFormatted ? formatting : COMPACT,
    replyFormat,
    paths: paths.length === 0 ? [DEFAULT_PATH] : paths,
  };
}

function getHandler(call: Call): void {
  const { format, replyFormat, paths } = optionsOf(call);
  const entry = readEntry(call, 1);
  if (entry === 0) return call.reply.null();
  const { json } = call.services;
  const { work } = json;
  const compiled = paths.map((path) => compilePath(path, work));
  const isWhole = compiled.length === 1 && compiled[0].isRoot &&
    replyFormat === "STRING" && format === COMPACT;
  if (isWhole) return replyWhole(call, entry, compiled[0]);
  const document = json.of(entry);
  if (replyFormat !== "STRING") {
    replyValues(call, document, compiled, replyFormat);
  } else if (compiled.length === 1) {
    const [path] = compiled;
    replyJson(call, valueOf(document, path, work), format);
  } else replyMembers(call, document, compiled, format);
}

/** Reply for a path: an array of all values, or the first alone if it is a legacy one. */
function valueOf(
  { root }: JsonDocument,
  path: JsonPath,
  work: JsonWork,
  isLegacy = path.isLegacy,
): JsonValue {
  const found = path.values(root, work);
  if (!isLegacy) return found;
  if (found.length === 0) throw new JsonError(NO_PATH);
  return found[0];
}

/** An object with a member for each path; one path that is not legacy makes arrays of all. */
function replyMembers(
  call: Call,
  document: JsonDocument,
  paths: readonly JsonPath[],
  format: JsonFormat,
): void {
  const { writer, work } = call.services.json;
  const isLegacy = paths.every((path) => path.isLegacy);
  const members = new Map(
    paths.map((path) => [
      path.text,
      valueOf(document, path, work, isLegacy),
    ]),
  );
  writer.begin(format, work);
  writer.object(
    [...members].map(([text, value]) => [text, () => writer.value(value, 1)]),
  );
  replyBytes(call, writer.end());
}

/** For each path an array of its values. */
function replyValues(
  call: Call,
  { root }: JsonDocument,
  paths: readonly JsonPath[],
  format: ReplyFormat,
): void {
  call.reply.array(paths.length);
  for (const path of paths) {
    const found = path.values(root, call.services.json.work);
    call.reply.array(found.length);
    for (const value of found) replyExpanded(call, value, format);
  }
}

function mgetHandler(call: Call): void {
  const { reply, x, services: { json } } = call;
  const last = call.argc - 1;
  const path = pathAt(call, last);
  reply.array(last - 1);
  for (let i = 1; i < last; i++) {
    const entry = call.lookupRead(i);
    const isDocument = entry !== 0 && x.entryType(entry) === TYPE_JSON;
    if (isDocument && path.isRoot) {
      replyWhole(call, entry, path);
      continue;
    }
    const found = isDocument
      ? path.values(json.of(entry).root, json.work)
      : undefined;
    const value = path.isLegacy ? found?.[0] : found;
    if (value === undefined) reply.null();
    else replyJson(call, value);
  }
}
