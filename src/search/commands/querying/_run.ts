/**
 * Executes a query on this node, or on all shards of a cluster. A shard parses the same
 * arguments again, and replies with lines of JSON: a `Summary`, and then its rows.
 */

import { pooledBytes } from "../../../base/byte_pool.ts";
import type { Call } from "../../../framework/call.ts";
import { decodeRow, encodeRow } from "../../aggregate/distribution.ts";
import type { Budget } from "../../aggregate/memory.ts";
import { paced, type Row, type Rows } from "../../aggregate/rows.ts";
import { valueBytes } from "../../expression/value.ts";
import { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { Work } from "../../../base/work.ts";
import { parseAggregate } from "./_aggregate_request.ts";
import { Execution } from "./_execution.ts";
import { parseHybrid } from "./_hybrid_request.ts";
import { Pages, runToReply } from "./_pages.ts";
import { Profiler, type Report } from "./_profile.ts";
import type { Request, RequestParser } from "./_request.ts";
import { parseSearch } from "./_search_request.ts";
import { Search } from "../../node/search.ts";
import { isResp3 } from "./_replies.ts";

export const SHARD_COMMAND = "ft._shard";

const PARSERS = new Map<string, RequestParser>([
  ["search", parseSearch],
  ["aggregate", parseAggregate],
  ["hybrid", parseHybrid],
]);

export function isQueryKind(word: string): boolean {
  return PARSERS.has(word);
}

/** A query as every node takes it. `profile` is `off`, `full` or `limited`. */
export type QueryWords = readonly [
  kind: string,
  profile: string,
  indexName: string,
  ...rest: string[],
];

interface Summary {
  readonly total: number;
  readonly warnings: readonly string[];
  readonly profile: Report | undefined;
}

/** Among more words, it takes longer to find a vector than to encode it. */
const SEARCHED_WORDS_MAX = 64;

/** The words must be the call's last arguments. */
function argumentsOf(call: Call, words: readonly string[]): Arguments {
  return new Arguments(words, (word) => {
    const at = words.length > SEARCHED_WORDS_MAX ? -1 : words.indexOf(word);
    if (at < 0) return undefined;
    const bytes = pooledBytes(word.length);
    bytes.set(
      call.core.view(call.argPtr(call.argc - words.length + at), word.length),
    );
    return bytes;
  });
}

function prepare(
  call: Call,
  words: QueryWords,
  role: "coordinator" | "shard",
): [Request, Execution] {
  const [kind, profile, indexName] = words;
  const { clock } = call.services;
  const search = call.services.get(Search);
  const index = search.need(call, indexName);
  const profiler = profile === "off"
    ? undefined
    : new Profiler(clock, profile === "limited");
  const parse = () =>
    PARSERS.get(kind)!(
      argumentsOf(call, words.slice(3)),
      index,
      search.options,
    );
  let request: Request;
  try {
    request = profiler?.time("Parsing time", parse) ?? parse();
  } catch (error) {
    search.activity[role].noteRefusal(error);
    throw error;
  }
  if (profiler !== undefined && request.cursor !== undefined) {
    throw new SearchError("FT.PROFILE does not support cursor", null);
  }
  index.usedDialects.add(request.options.dialect);
  search.activity.queryCount++;
  return [request, new Execution(call, index, profiler)];
}

function build({ profiler }: Execution, make: () => Rows): Rows {
  return profiler?.time("Pipeline creation time", make) ?? make();
}

/** Executes a client's query, and replies. */
export function runQuery(call: Call, words: QueryWords): void {
  const [request, execution] = prepare(call, words, "coordinator");
  const { plan, options: { expands, timeoutMs } } = request;
  if (
    expands && !(isResp3(call) && execution.index.schema.on === "JSON")
  ) {
    throw new SearchError(
      `EXPAND format is only supported with ${
        isResp3(call) ? "JSON" : "RESP3"
      }`,
      "VALUE_BAD",
    );
  }
  const search = call.services.get(Search);
  const reply = (call: Call, make: () => Rows): void =>
    new Pages(call, request, execution, build(execution, make)).read(
      call,
      undefined,
    );
  if (!search.spansShards) return reply(call, () => plan.rows(execution));
  search.askShards(call, SHARD_COMMAND, words, (call, parts) => {
    for (const part of parts) {
      const summary: Summary = JSON.parse(part.slice(0, part.indexOf("\n")));
      execution.total += summary.total;
      for (const warning of summary.warnings) execution.warnings.add(warning);
      if (summary.profile) execution.profiler?.shards.push(summary.profile);
    }
    reply(
      call,
      () => plan.mergedRows(execution, paced(rowsOf(parts, execution.budget))),
    );
  }, timeoutMs);
}

function* rowsOf(parts: readonly string[], budget: Budget): Generator<Row> {
  budget.hold(parts.reduce((sum, { length }) => sum + length, 0));
  for (const part of parts) {
    for (let start = part.indexOf("\n") + 1; start < part.length;) {
      const end = part.indexOf("\n", start);
      yield decodeRow(part.slice(start, end));
      start = end + 1;
    }
  }
}

/** Executes one shard's part of a query over the slots that `scope` names, and replies. */
export function runShardPart(
  call: Call,
  scope: string,
  words: QueryWords,
): void {
  const [{ plan, options }, execution] = prepare(call, words, "shard");
  const { timeoutMs } = options;
  const rows = build(execution, () => plan.shardRows(execution));
  const lines: string[] = [];
  const work = encodeInto(lines, rows, execution.budget);
  runToReply(call, execution, work, { timeoutMs, scope }, (call) => {
    const { total, profiler } = execution;
    const warnings = [...execution.warnings];
    const profile = profiler?.report(warnings);
    const summary: Summary = { total, warnings, profile };
    execution.budget.reserve(
      lines.reduce((sum, { length }) => sum + length, 0),
    );
    call.reply.text([JSON.stringify(summary), ...lines, ""].join("\n"));
  });
}

/** JSON spells a control byte with six. */
const ESCAPED_BYTES_MAX = 6;

function* encodeInto(lines: string[], rows: Rows, budget: Budget): Work<void> {
  try {
    for (const row of rows) {
      if (row === undefined) {
        yield;
        continue;
      }
      budget.hold(ESCAPED_BYTES_MAX * row.bytes);
      const line = encodeRow(row);
      budget.release(ESCAPED_BYTES_MAX * row.bytes - valueBytes(line));
      lines.push(line);
    }
  } finally {
    budget.close();
  }
}
