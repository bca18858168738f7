/** Listing indexes, and what they hold. */

import type { Call } from "../../../framework/call.ts";
import { type CommandSpec, string } from "../../../framework/spec.ts";
import { catalogCommands } from "../../catalog/catalog.ts";
import { UNKNOWN_TO_INFO } from "../../catalog/changes.ts";
import { SearchError } from "../../model/errors.ts";
import type { TagField } from "../../model/schema.ts";
import type { Work } from "../../../base/work.ts";
import { QUERYING, READING, replySet } from "./_changes.ts";
import { type Figures, mergedFigures, withFigures } from "./_figures.ts";
import { replyInfo } from "./_info_reply.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";
import { withClientErrors } from "../../../base/client_error.ts";

/** `FT._LIST` */
export const ftList: CommandSpec = {
  ...READING,
  name: "ft._list",
  summary: "Names every index.",
  since: "2.0.0",
  complexity: "O(N) for N indexes",
  arity: 1,
  acl: ["admin"],
  handler: (call) =>
    replySet(call, [...call.services.get(Search).catalog.indexes.keys()]),
};

/** `FT._DUMP` */
export const ftDump: CommandSpec = {
  ...READING,
  name: "ft._dump",
  summary:
    "Returns the commands that recreate all indexes, aliases, synonyms and dictionaries.",
  since: "2.10.0",
  complexity: "O(N) for N bytes of reply",
  arity: 1,
  acl: ["admin"],
  handler: ({ reply, services }) => {
    const search = services.get(Search);
    const commands = catalogCommands(search.catalog);
    reply.array(commands.length);
    for (const command of commands) reply.texts(command);
  },
};

/** `FT.INFO` */
export const ftInfo: CommandSpec = {
  ...QUERYING,
  name: "ft.info",
  summary: "Reports an index's schema, size and indexing progress.",
  since: "1.0.0",
  complexity: "O(N) for N fields",
  arity: 2,
  arguments: [string("index")],
  handler: withClientErrors(infoHandler),
};

/** `FT.TAGVALS` */
export const ftTagvals: CommandSpec = {
  ...READING,
  name: "ft.tagvals",
  summary: "Lists the tags that occur in a field.",
  since: "1.0.0",
  complexity: "O(N) for N tags",
  arity: 3,
  acl: ["dangerous"],
  arguments: [string("index"), string("field")],
  handler: withClientErrors(tagvalsHandler),
};

/** `FT._INSPECT` */
export const ftInspect: CommandSpec = {
  ...READING,
  name: "ft._inspect",
  summary:
    "An internal command that returns the statistics, tags or keys of a shard's part of an index.",
  since: "2.10.0",
  complexity: "O(N) for N bytes of reply",
  arity: -4,
  flags: ["readonly", "noscript"],
  docFlags: ["syscmd"],
  arguments: [
    string("scope"),
    string("subject"),
    string("index"),
    string("field", { optional: true }),
  ],
  indexUse: (args) =>
    args.equals(2, "figures") ? "query" : args.length > 4 ? "read" : "delete",
  partOf: (args) =>
    args.equals(2, "figures")
      ? ["ft.info"]
      : args.length > 4
      ? ["ft.tagvals"]
      : ["ft.dropindex", "ft.drop"],
  handler: withClientErrors(inspectHandler),
};

/** Unlike `Search.need`, it does not renew a temporary index. */
function inspectedIndex(call: Call, at: number): LiveIndex {
  const index = call.services.get(Search).open(call, call.argText(at));
  if (index === undefined) throw new SearchError(UNKNOWN_TO_INFO, null);
  return index;
}

/** Calls `onDone` with what each shard has of a subject. */
function askShards<Part>(
  call: Call,
  args: readonly string[],
  onDone: (call: Call, parts: Part[]) => void,
): void {
  call.services.get(Search).askShards(
    call,
    "FT._INSPECT",
    args,
    (later, replies) => onDone(later, replies.map((text) => JSON.parse(text))),
  );
}

function infoHandler(call: Call): void {
  const index = inspectedIndex(call, 1);
  if (!call.services.get(Search).spansShards) {
    return withFigures(
      call,
      index,
      (later, figures) => replyInfo(later, index, figures),
    );
  }
  askShards<Figures>(
    call,
    ["figures", index.schema.name],
    (later, parts) => replyInfo(later, index, mergedFigures(parts)),
  );
}

function tagField(call: Call, { schema }: LiveIndex, at: number): TagField {
  const field = schema.fields.find(({ name }) => name === call.argText(at));
  if (field === undefined) throw new SearchError("No such field", "ATTR_BAD");
  if (field.type !== "TAG") {
    throw new SearchError("Not a tag field", "ATTR_BAD");
  }
  return field;
}

function tagvalsHandler(call: Call): void {
  const search = call.services.get(Search);
  const index = search.need(call, call.argText(1));
  const field = tagField(call, index, 2);
  if (search.spansShards) {
    return askShards<string[]>(
      call,
      ["tags", index.schema.name, field.name],
      (later, parts) => replySet(later, [...new Set(parts.flat())].sort()),
    );
  }
  search.run(call, index, tagsOf(search, index, field), {
    timeoutMs: search.options.searchTimeout,
    onDone: replySet,
  });
}

function* tagsOf(
  { memory }: Search,
  index: LiveIndex,
  field: TagField,
): Work<string[]> {
  return (yield* index.engine.tagValues(field, {}, { memory })).sort();
}

function* keysOf(
  index: LiveIndex,
  isVisible: (key: string) => boolean = () => true,
): Work<string[]> {
  yield;
  return [...index.engine.keys()].filter(isVisible);
}

function inspectHandler(call: Call): void {
  const search = call.services.get(Search);
  if (call.client.origin === undefined) {
    throw new SearchError(
      "ERR FT._INSPECT is for the nodes of a cluster",
      null,
    );
  }
  const index = inspectedIndex(call, 3);
  const onDone = ({ reply }: Call, part: unknown): void =>
    reply.text(JSON.stringify(part));
  if (call.argIs(2, "figures")) return withFigures(call, index, onDone);
  const work = call.argc > 4
    ? tagsOf(search, index, tagField(call, index, 4))
    : keysOf(index, search.readerOf(call, index).accepts);
  const timeoutMs = search.options.searchTimeout;
  search.run(call, index, work, { timeoutMs, scope: call.argText(1), onDone });
}
