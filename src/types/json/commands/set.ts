/** Storing values in documents. */

import {
  asPrinted,
  compilePath,
  FLOAT_FORMATS,
  type JsonEdit,
  type JsonLocation,
  JsonObject,
  type JsonPath,
  type JsonValue,
  type JsonWork,
  keysTo,
  type NewDocument,
  type Rounding,
  type Span,
  withRoot,
  writeBson,
} from "../../../json/mod.ts";
import { lowerCase } from "../../../base/byte_string.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  documentAt,
  documentEntry,
  pathText,
  shortText,
  valueAt,
} from "./_documents.ts";
import {
  JsonError,
  NEW_AT_ROOT,
  NO_PATH,
  replying,
  wrongArity,
} from "./_errors.ts";
import { perKey } from "../../../framework/forwarding_policy.ts";

/** `JSON.SET` */
export const jsonSet: CommandSpec = {
  name: "json.set",
  summary: "Writes a document, or a value at a path.",
  since: "1.0.0",
  group: "json",
  complexity: "O(N) for N bytes written, plus the path search",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [
    key("key"),
    string("path"),
    string("value"),
    oneOf("condition", [token("nx", "NX"), token("xx", "XX")], OPTIONAL),
    oneOf(
      "fpha",
      [...FLOAT_FORMATS.keys()].map((name) => token(name, name.toUpperCase())),
      { token: "FPHA", optional: true, since: "8.8.0" },
    ),
  ],
  handler: replying(setHandler),
};

/** `JSON.MSET` */
export const jsonMset: CommandSpec = {
  name: "json.mset",
  summary: "Writes values to several documents or paths, either all or none.",
  since: "2.6.0",
  group: "json",
  complexity: "O(N) for N bytes written, plus the path search",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyRange(1, -1, 3, "RW", "access", "update")],
  arguments: [
    block("triplet", [key("key"), string("path"), string("value")], MULTIPLE),
  ],
  traits: { ...perKey(3, "first"), spanning: "all or none" },
  handler: replying(msetHandler),
};

/** `JSON.MERGE` */
export const jsonMerge: CommandSpec = {
  name: "json.merge",
  summary: "Applies a JSON merge patch to each match.",
  since: "2.6.0",
  group: "json",
  complexity: "O(N) for N bytes of patch and target, plus the path search",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("path"), string("value")],
  handler: replying(mergeHandler),
};

/** Whether the path must lead somewhere (`xx`) or nowhere (`nx`) now. */
type Condition = "nx" | "xx" | undefined;

/** A value to replace, or a key to add to an object. */
interface Update {
  readonly location: JsonLocation;
  readonly newKey?: string;
}

interface SetOptions {
  readonly condition: Condition;
  /** `FPHA`: a key of `FLOAT_FORMATS`. */
  readonly floatFormat: string | undefined;
  /** `FORMAT BSON` */
  readonly isBson: boolean;
}

/** @throws JsonError about an option that is none */
function optionsFrom(
  call: Call,
  index: number,
  isSet: boolean,
): SetOptions {
  let condition: Condition = undefined;
  let floatFormat: string | undefined = undefined;
  let isBson = false;
  for (let i = index; i < call.argc; i++) {
    const word = lowerCase(shortText(call, i));
    if (isSet && condition === undefined && isCondition(word)) {
      condition = word;
    } else if (word === "format") {
      if (++i === call.argc) throw wrongArity(call);
      const format = shortText(call, i);
      isBson = format === "BSON";
      if (!isBson && format !== "STRING" && format !== "JSON") {
        throw new JsonError("ERR wrong format");
      }
    } else if (word === "fpha" && (isSet || call.isReplay)) {
      if (++i === call.argc) throw wrongArity(call);
      floatFormat = lowerCase(shortText(call, i));
      if (!FLOAT_FORMATS.has(floatFormat)) {
        throw new JsonError("ERR invalid FPHA type");
      }
    } else throw new JsonError(errors.SYNTAX);
  }
  return { condition, floatFormat, isBson };
}

function isCondition(word: string): word is "nx" | "xx" {
  return word === "nx" || word === "xx";
}

/** Effect that storing at a path has on a document. */
function findUpdates(
  text: string,
  root: JsonValue,
  condition: Condition,
  work: JsonWork,
): Update[] {
  const path = compilePath(text, work);
  if (condition !== "nx") {
    const found = path.find(root, work);
    if (found.length > 0) {
      return found.map((node) => ({ location: keysTo(node, work) }));
    }
  }
  return condition === "xx" ? [] : findAdditions(path, root);
}

/** A path that leads nowhere may name a key to be added to an object. */
function findAdditions(path: JsonPath, root: JsonValue): Update[] {
  const keys = path.staticKeys;
  if (keys === undefined) throw new JsonError("Err wrong static path");
  if (keys.length === 0) {
    throw new JsonError("Err path must end with object key to set");
  }
  const newKey = keys[keys.length - 1];
  if (typeof newKey === "string") {
    const parent = path.findParent(root);
    return parent === undefined ? [] : [{ location: keysTo(parent), newKey }];
  }
  if (path.find(root).length > 0) return [];
  throw new JsonError("ERR array index out of range");
}

/** Whether anything was stored. */
function applyUpdates(
  edit: JsonEdit,
  updates: readonly Update[],
  value: Span,
  how: "replaceAt" | "merge" = "replaceAt",
): boolean {
  let isChanged = false;
  edit.reserve(updates.length, value);
  for (const { location, newKey } of updates) {
    if (newKey === undefined) {
      isChanged = edit[how](location, value) || isChanged;
      continue;
    }
    const object = edit.valueAt(location);
    if (!(object instanceof JsonObject) || object.has(newKey)) continue;
    edit.addKey(object, location.length, newKey, value);
    isChanged = true;
  }
  return isChanged;
}

function storeNew(call: Call, index: number, document: NewDocument): void {
  const { services: { json }, db } = call;
  json.store(db, call.argPtr(index), call.argLength(index), document);
}

/** Replies whether a value was stored, and tells listeners. */
function replyStored(call: Call, isStored: boolean, isNew = false): void {
  if (!isStored) return call.reply.null();
  if (isNew) call.notify("new", "new", 1);
  call.notify("module", call.entry.fullName, 1);
  call.reply.ok();
}

/**
 * The value of JSON.SET or JSON.MERGE, with `FORMAT` and `FPHA` applied. A client's command is
 * propagated with the result and without these options, so that every replica stores the same.
 */
function givenDocument(call: Call, options: SetOptions): NewDocument {
  const { condition, floatFormat, isBson } = options;
  if (floatFormat === undefined && !isBson) return documentAt(call, 3);
  const { core, isReplay, services: { effects, json } } = call;
  let document = isBson
    ? json.transcode(
      (writer) =>
        writeBson(writer, core.view(call.argPtr(3), call.argLength(3))),
    )
    : documentAt(call, 3);
  if (floatFormat !== undefined) {
    document = json.rounded(document, roundingOf(call, floatFormat));
  }
  if (isReplay || !effects.isRecording) return document;
  // The text is copied twice on its way into the effect.
  if (2 * json.spanOf(document).length > json.work.bytesLeft) {
    throw new JsonError(errors.WORK_TOO_LARGE);
  }
  call.rewrite([
    call.entry.fullName.toUpperCase(),
    ...call.effectArgs(1, 2),
    json.copyOfNew(document),
    ...condition === undefined ? [] : [condition.toUpperCase()],
  ]);
  call.translate();
  return document;
}

/** It throws `JsonError` for a number that is out of range. */
function roundingOf(call: Call, floatFormat: string): Rounding {
  const exact = FLOAT_FORMATS.get(floatFormat)!;
  // The commands of a Redis master must match its snapshots, which have the exact values.
  const round = call.isReplay ? exact : asPrinted(exact);
  return (value) => {
    const rounded = round(value);
    if (Number.isFinite(rounded)) return rounded;
    const name = floatFormat.toUpperCase().replace("FP", "F");
    throw new JsonError(`ERR value out of range for ${name}`);
  };
}

function setHandler(call: Call): void {
  const { services: { json }, db } = call;
  const options = optionsFrom(call, 4, true);
  const { condition } = options;
  const text = pathText(call, 2);
  const isRoot = withRoot(text) === "$";
  const entry = documentEntry(call, 1);
  const document = givenDocument(call, options);
  if (isRoot) {
    if (condition === (entry === 0 ? "xx" : "nx")) {
      return replyStored(call, false);
    }
    if (entry === 0) storeNew(call, 1, document);
    else json.replace(db, entry, document);
    return replyStored(call, true, entry === 0);
  }
  if (entry === 0) {
    if (condition === "xx") return replyStored(call, false);
    throw new JsonError(NEW_AT_ROOT);
  }
  const isStored = json.edit(db, entry, (edit) => {
    const updates = findUpdates(text, edit.document.root, condition, json.work);
    return applyUpdates(edit, updates, json.spanOf(document));
  });
  replyStored(call, isStored);
}

/** One key of JSON.MSET: a whole document, or a value for some places. */
type Action =
  | { readonly index: number; readonly document: NewDocument }
  | {
    readonly index: number;
    readonly value: Span;
    readonly updates: readonly Update[];
  };

/** Action for the key at an argument, found out before anything is done. */
function actionAt(call: Call, index: number): Action {
  const { services: { json } } = call;
  const entry = documentEntry(call, index);
  const text = pathText(call, index + 1);
  if (withRoot(text) === "$") {
    return { index, document: documentAt(call, index + 2) };
  }
  if (entry === 0) throw new JsonError(NEW_AT_ROOT);
  const updates = findUpdates(text, json.of(entry).root, undefined, json.work);
  return { index, value: valueAt(call, index + 2), updates };
}

/** Outcome of an action. */
type Outcome = "new" | "changed" | "unchanged";

function act(call: Call, action: Action): Outcome {
  const { services: { json }, db } = call;
  const entry = documentEntry(call, action.index);
  if (entry === 0) {
    const whole = "document" in action ? action.document : action.value.source;
    storeNew(call, action.index, whole);
    return "new";
  }
  if ("document" in action) {
    json.replace(db, entry, action.document);
    return "changed";
  }
  const isStored = json.edit(
    db,
    entry,
    (edit) => applyUpdates(edit, action.updates, action.value),
  );
  // RedisJSON drops such a value, and stores the others.
  if (!isStored && !call.isPropagated) throw new JsonError(NO_PATH);
  return isStored ? "changed" : "unchanged";
}

function msetHandler(call: Call): void {
  if (call.argc % 3 !== 1) throw wrongArity(call);
  const actions: Action[] = [];
  for (let i = 1; i < call.argc; i += 3) actions.push(actionAt(call, i));
  const outcomes: Outcome[] = [];
  allOrNone(call, () => {
    for (const action of actions) outcomes.push(act(call, action));
    return 0;
  });
  actions.forEach(({ index }, place) => {
    if (outcomes[place] === "new") call.notify("new", "new", index);
    if (outcomes[place] !== "unchanged") {
      call.notify("module", "json.mset", index);
    }
  });
  call.reply.ok();
}

function mergeHandler(call: Call): void {
  const { services: { json }, db } = call;
  const options = optionsFrom(call, 4, false);
  const text = pathText(call, 2);
  const isRoot = withRoot(text) === "$";
  const entry = documentEntry(call, 1);
  const document = givenDocument(call, options);
  if (entry === 0) {
    if (!isRoot) throw new JsonError(NEW_AT_ROOT);
    storeNew(call, 1, document);
    return replyStored(call, true, true);
  }
  const value = json.spanOf(document);
  const isMerged = json.edit(db, entry, (edit) => {
    if (isRoot) return edit.merge([], value);
    const updates = findUpdates(text, edit.document.root, undefined, json.work);
    return applyUpdates(edit, updates, value, "merge");
  });
  replyStored(call, isMerged);
}
