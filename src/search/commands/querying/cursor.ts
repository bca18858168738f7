/** `FT.CURSOR`: further pages of an aggregation. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import type { Cursor } from "../../aggregate/cursors.ts";
import { excerpt } from "../../expression/value.ts";
import { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import { wordsOf } from "./_options.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";

const TRAITS = {
  group: "search",
  traits: { scope: "node" },
  since: "1.1.0",
  flags: ["readonly"],
  indexUse: () => "query" as const,
} as const;
const ARGUMENTS = [string("index"), integer("cursor_id")];

const read: CommandSpec = {
  ...TRAITS,
  name: "read",
  summary: "Fetches the next rows of an aggregation.",
  complexity: "O(N) for N rows",
  arity: -4,
  arguments: [...ARGUMENTS, integer("count", { ...OPTIONAL, token: "COUNT" })],
  handler: withClientErrors((call: Call) => {
    const args = new Arguments(wordsOf(call, 4));
    const count = args.accept("count") ? args.text("COUNT") : "0";
    if (!/^\+?\d+$/.test(count)) {
      throw new SearchError(`Bad value for COUNT: \`${excerpt(count)}\``);
    }
    if (!args.isAtEnd) throw args.unknown("FT.CURSOR READ");
    const [id, cursor] = findCursor(call);
    if (cursor === undefined) {
      throw new SearchError(`Cursor not found, id: ${id}`, null);
    }
    if (!cursor.isReadable(call)) {
      throw new SearchError(
        "NOPERM The user has lost key permissions since the cursor was created",
        null,
      );
    }
    cursor.read(call, Number(count) || undefined);
  }),
};

const del: CommandSpec = {
  ...TRAITS,
  name: "del",
  summary: "Closes a cursor.",
  complexity: "O(1)",
  arity: 4,
  arguments: ARGUMENTS,
  handler: withClientErrors((call: Call) => {
    const [id, cursor] = findCursor(call);
    if (cursor === undefined) {
      throw new SearchError("Cursor does not exist", null);
    }
    call.services.get(Search).cursors.delete(id);
    call.reply.ok();
  }),
};

const gc: CommandSpec = {
  ...TRAITS,
  name: "gc",
  summary: "Closes the cursors that have been idle too long.",
  complexity: "O(N) for N cursors",
  arity: 4,
  arguments: ARGUMENTS,
  handler: withClientErrors((call: Call) => {
    const search = call.services.get(Search);
    search.need(call, call.argText(2));
    const count = search.cursors.count();
    search.cursors.expire(call.services.clock.monotonicMs());
    call.reply.integer(count - search.cursors.count());
  }),
};

export const cursor: CommandSpec = {
  ...TRAITS,
  name: "ft.cursor",
  summary: "Manages the cursors of aggregations.",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  subcommands: [del, gc, read],
};

/** The id in the arguments, and its cursor if that is idle and of this index and user. */
function findCursor(call: Call): [number, Cursor<Call> | undefined] {
  const { clock } = call.services;
  const search = call.services.get(Search);
  const id = Number(call.argInteger(3));
  if (Number.isNaN(id)) throw new SearchError("Bad cursor ID", null);
  const index = search.need(call, wordsOf(call, 2)[0]);
  search.cursors.expire(clock.monotonicMs());
  const cursor = search.cursors.find(id);
  const isOwn = cursor?.index === index &&
    cursor?.userName === call.client.user.name;
  return [id, isOwn ? cursor : undefined];
}
