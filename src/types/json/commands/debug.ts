/** Documents in the server's own terms: as RESP, and by the memory they take. */

import {
  isLegacyPath,
  type JsonDocument,
  type JsonValue,
  valueBytes,
} from "../../../json/mod.ts";
import { lowerCase } from "../../../base/byte_string.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import { pathText, readDocument, shortText, valuesAt } from "./_documents.ts";
import { JsonError, NO_PATH, replying, wrongArity } from "./_errors.ts";
import { replyEach, replyResp } from "./_replies.ts";

/** `JSON.RESP` */
export const jsonResp: CommandSpec = {
  name: "json.resp",
  summary: "Reads the matched values as nested RESP replies.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N bytes of reply, plus the path search",
  arity: -2,
  flags: ["readonly"],
  docFlags: ["deprecated"],
  deprecatedSince: "2.6",
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("path", OPTIONAL)],
  handler: replying(respHandler),
};

/** `JSON.DEBUG`, one command as in RedisJSON: its MEMORY has a key. */
export const jsonDebug: CommandSpec = {
  name: "json.debug",
  summary: "Measures the memory that JSON values take.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N values measured, plus the path search",
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(2, "RO", "access")],
  arguments: [
    string("subcommand"),
    key("key", OPTIONAL),
    string("path", OPTIONAL),
  ],
  handler: replying(debugHandler),
};

/** Bytes measured in about the time of a step. */
const BYTES_A_STEP = 16;

const HELP = [
  "MEMORY <key> [path] - measures values in bytes",
  "HELP                - lists the subcommands",
];

/** The first of them, for a legacy path. */
function firstAt(call: Call, document: JsonDocument, index: number): JsonValue {
  const values = valuesAt(call, document, index);
  if (values.length === 0) throw new JsonError(NO_PATH);
  return values[0];
}

function respHandler(call: Call): void {
  const document = readDocument(call, 1);
  if (document === undefined) return call.reply.null();
  if (isLegacyPath(pathText(call, 2))) {
    return replyResp(call, firstAt(call, document, 2));
  }
  const values = valuesAt(call, document, 2);
  call.reply.array(values.length);
  for (const value of values) replyResp(call, value);
}

function debugHandler(call: Call): void {
  const subcommand = lowerCase(shortText(call, 1));
  if (subcommand === "help") return call.reply.texts(HELP);
  if (subcommand !== "memory") {
    throw new JsonError("ERR unknown subcommand - try `JSON.DEBUG HELP`");
  }
  if (call.argc < 3) throw wrongArity(call);
  debugMemory(call);
}

function debugMemory(call: Call): void {
  const { reply, services: { json: { work } } } = call;
  const document = readDocument(call, 2);
  const bytesOf = (value: JsonValue) => {
    const bytes = valueBytes(value);
    work.step(bytes / BYTES_A_STEP);
    return bytes;
  };
  if (isLegacyPath(pathText(call, 3))) {
    reply.integer(
      document === undefined ? 0 : valueBytes(firstAt(call, document, 3)),
    );
    return;
  }
  const values = document === undefined ? [] : valuesAt(call, document, 3);
  replyEach(call, values.map(bytesOf), (bytes) => reply.integer(bytes));
}
