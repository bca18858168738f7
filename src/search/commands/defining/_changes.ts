/** The common parts of the commands that change the catalog. */

import type { Call } from "../../../commands/call.ts";
import type { CommandSpec, Handler } from "../../../commands/spec.ts";
import type { Change } from "../../catalog/changes.ts";
import { withSearchErrors } from "../../catalog/errors.ts";

/** The arguments behind the command's name. */
export function argumentsOf(call: Call): string[] {
  return Array.from({ length: call.argc - 1 }, (_, at) => call.argText(at + 1));
}

/** The handler that applies a change and replies `OK`. */
export function applying(change: Change): Handler {
  return withSearchErrors((call: Call) => {
    const { isReplay, services: { search } } = call;
    const args = argumentsOf(call);
    search.change(call, { edit: (catalog) => change(catalog, args, isReplay) });
  });
}

/** The traits of a command that adds to the catalog. */
export const ADDING = {
  group: "search",
  flags: ["write", "denyoom"],
} as const satisfies Partial<CommandSpec>;

/** The traits of one that removes from it. */
export const REMOVING = {
  group: "search",
  flags: ["write"],
} as const satisfies Partial<CommandSpec>;

/** The traits of one that reads it. */
export const READING = {
  group: "search",
  flags: ["readonly"],
} as const satisfies Partial<CommandSpec>;
