/** The common parts of the commands that change or read the catalog. */

import { decodeText } from "../../../base/byte_string.ts";
import type { Call } from "../../../framework/call.ts";
import type { CommandSpec, Handler } from "../../../framework/spec.ts";
import { type Catalog, STRING_BYTES } from "../../catalog/catalog.ts";
import { type Change, tooLarge } from "../../catalog/changes.ts";
import { selectorsOf } from "../../catalog/documents.ts";
import { CATALOG_BYTES_MAX } from "../../catalog/limits.ts";
import { SearchError } from "../../model/errors.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";

/** The arguments behind the command's name. Throws `SearchError` if no catalog could hold them. */
export function argumentsOf(call: Call): string[] {
  let bytes = call.argc * STRING_BYTES;
  for (let at = 1; at < call.argc; at++) bytes += call.argLength(at);
  if (bytes > CATALOG_BYTES_MAX) throw tooLarge(CATALOG_BYTES_MAX);
  return Array.from({ length: call.argc - 1 }, (_, at) => call.argText(at + 1));
}

/** The handler that applies a change and replies `OK`. */
export function applying(change: Change): Handler {
  return withClientErrors((call: Call) => {
    const search = call.services.get(Search);
    const args = argumentsOf(call);
    const { isPropagated } = call;
    search.change(call, {
      edit(catalog) {
        const changed = change(catalog, args);
        if (!isPropagated) checkNewPaths(catalog, changed);
        return changed;
      },
    });
  });
}

/** Throws `SearchError` if a change adds a JSON path that is not UTF-8. Stored definitions may have one. */
function checkNewPaths(before: Catalog, after: Catalog): void {
  for (const [name, { schema }] of after.indexes) {
    const old = before.indexes.get(name)?.schema;
    if (schema === old || schema.on !== "JSON") continue;
    const known = old === undefined ? [] : selectorsOf(old);
    for (const path of selectorsOf(schema)) {
      if (decodeText(path) !== undefined || known.includes(path)) continue;
      throw new SearchError(
        `JSONPath '${path}' is not valid UTF-8`,
        "PATH_BAD",
      );
    }
  }
}

export function replySet({ reply }: Call, texts: readonly string[]): void {
  reply.set(texts.length);
  for (const text of texts) reply.text(text);
}

/** The traits of a command that adds to the catalog. */
export const ADDING = {
  group: "search",
  traits: { scope: "cluster" },
  flags: ["write", "denyoom"],
} as const satisfies Partial<CommandSpec>;

/** The traits of one that removes from it. */
export const REMOVING = {
  group: "search",
  traits: { scope: "cluster" },
  flags: ["write"],
} as const satisfies Partial<CommandSpec>;

/** The traits of one that reads it. */
export const READING = {
  group: "search",
  traits: { scope: "cluster" },
  flags: ["readonly"],
} as const satisfies Partial<CommandSpec>;

/** The traits of one that a user who may read a part of an index may run. */
export const QUERYING = {
  ...READING,
  indexUse: () => "query",
} as const satisfies Partial<CommandSpec>;
