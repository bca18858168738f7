/** The common parts of the commands that change the catalog. */

import type { Call } from "../../../framework/call.ts";
import type { CommandSpec, Handler } from "../../../framework/spec.ts";
import { STRING_BYTES } from "../../catalog/catalog.ts";
import { type Change, tooLarge } from "../../catalog/changes.ts";
import { withSearchErrors } from "../../catalog/errors.ts";
import { CATALOG_BYTES_MAX } from "../../catalog/limits.ts";
import { Search } from "../../node/search.ts";

/** The arguments behind the command's name. Throws `SearchError` if no catalog could hold them. */
export function argumentsOf(call: Call): string[] {
  let bytes = call.argc * STRING_BYTES;
  for (let at = 1; at < call.argc; at++) bytes += call.argLength(at);
  if (bytes > CATALOG_BYTES_MAX) throw tooLarge(CATALOG_BYTES_MAX);
  return Array.from({ length: call.argc - 1 }, (_, at) => call.argText(at + 1));
}

/** The handler that applies a change and replies `OK`. */
export function applying(change: Change): Handler {
  return withSearchErrors((call: Call) => {
    const search = call.services.get(Search);
    const args = argumentsOf(call);
    search.change(call, { edit: (catalog) => change(catalog, args) });
  });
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
