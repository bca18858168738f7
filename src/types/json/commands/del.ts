/** Removing and clearing values. */

import {
  isContainer,
  isNumber,
  type JsonEdit,
  type JsonNode,
  JsonObject,
  type JsonValue,
  toDouble,
  withRoot,
} from "../../../json/mod.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  type Handler,
  key,
  keyAt,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import {
  changeEach,
  documentEntry,
  dropsMark,
  needDocumentEntry,
  pathAt,
  pathText,
} from "./_documents.ts";
import { JsonError, replying } from "./_errors.ts";
import { KEEP_EMPTIED } from "../options.ts";

const DEL = {
  summary: "Removes the matched values, or the key for the root path.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N values removed or shifted, plus the path search",
  arity: -2,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [key("key"), string("path", OPTIONAL)],
} as const;

const del: Handler = replying(delHandler);

/** `JSON.DEL` */
export const jsonDel: CommandSpec = { name: "json.del", ...DEL, handler: del };

/** `JSON.FORGET` */
export const jsonForget: CommandSpec = {
  name: "json.forget",
  ...DEL,
  handler: del,
};

/** `JSON.CLEAR` */
export const jsonClear: CommandSpec = {
  name: "json.clear",
  summary:
    "Empties the matched arrays and objects, and zeroes the matched numbers.",
  since: "2.0.0",
  group: "json",
  complexity: "O(N) for N values removed, plus the path search",
  arity: -2,
  flags: ["write"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path", OPTIONAL)],
  handler: replying(clearHandler),
};

function delHandler(call: Call): void {
  const { services: { json }, db } = call;
  const entry = documentEntry(call, 1);
  if (entry === 0) return call.reply.integer(0);
  let deleted = 1;
  let deletesKey = withRoot(pathText(call, 2)) === "$";
  if (deletesKey && call.argc > 2 && dropsMark(call, call.argText(2))) {
    deletesKey = false;
    deleted = json.edit(db, entry, removeFirstMember);
  } else if (!deletesKey) {
    const path = pathAt(call, 2);
    deleted = json.edit(db, entry, (edit) => {
      const { root } = edit.document;
      const nodes = path.find(root, edit.work);
      if (!hasAllChildren(nodes, root)) return edit.removeNodes(nodes);
      deletesKey = deletesEmptied(call);
      // Either outcome is propagated in words that all servers take alike.
      const empty = Array.isArray(root) ? "[]" : "{}";
      call.rewrite(
        deletesKey
          ? call.effectArgs(0, 2)
          : ["JSON.SET", call.effectArg(1), "$", empty],
      );
      return deletesKey ? childCount(root) : edit.removeNodes(nodes);
    });
  }
  if (deletesKey) call.keyspace.need(call.x.deleteEntry(db, entry));
  if (deleted > 0) call.notify("module", "json.del", 1);
  call.reply.integer(deleted);
}

/**
 * Whether a document goes with its last member. A propagated command must do what it did
 * at its origin. If that is unknown it fails, so that a replica resynchronizes and
 * `aikv-follow` copies the key.
 */
function deletesEmptied(call: Call): boolean {
  if (!call.isPropagated) return true;
  const { config, state } = call.services;
  if (call.isReplay) {
    if (state.emptiedJson !== undefined) return state.emptiedJson === "deleted";
    const isLog = state.logSemantics !== undefined;
    if (isLog || config.of([KEEP_EMPTIED]).values.jsonKeepEmptied) return false;
  }
  throw new JsonError(
    "ERR cannot tell whether the master keeps a document that JSON.DEL empties",
  );
}

/** What semantics 2 made of the root path behind a U+FEFF. */
function removeFirstMember(edit: JsonEdit): number {
  const { root: value } = edit.document;
  if (childCount(value) === 0) return 0;
  const key = value instanceof JsonObject ? value.keyAt(0) : 0;
  const parent = { value, parent: undefined, key: "" };
  return edit.removeNodes([{ value: null, parent, key }]);
}

function childCount(value: JsonValue): number {
  if (Array.isArray(value)) return value.length;
  return value instanceof JsonObject ? value.size : 0;
}

/** Whether there are nodes, and every child of the root is among them. */
function hasAllChildren(nodes: readonly JsonNode[], root: JsonValue): boolean {
  const count = childCount(root);
  if (count === 0 || nodes.length < count) return false;
  const keys = new Set<string | number>();
  for (const { parent, key } of nodes) {
    if (parent?.value === root) keys.add(key);
  }
  return keys.size === count;
}

/** Whether there is anything to clear in a value. */
function canBeCleared(value: JsonValue): value is JsonValue {
  return isNumber(value) ? toDouble(value) !== 0 : childCount(value) > 0;
}

/** Remains of a value that is cleared. */
function cleared(value: JsonValue): JsonValue {
  if (!isContainer(value)) return 0;
  return Array.isArray(value) ? [] : new JsonObject();
}

function clearHandler(call: Call): void {
  const { services: { json }, db } = call;
  const entry = needDocumentEntry(call, 1);
  const path = pathAt(call, 2);
  const results = json.edit(db, entry, (edit) =>
    changeEach(
      edit,
      path,
      canBeCleared,
      (value, location) => edit.replaceAt(location, cleared(value)),
    ));
  const count = results.filter((result) => result === true).length;
  if (count > 0) call.notify("module", "json.clear", 1);
  call.reply.integer(count);
}
