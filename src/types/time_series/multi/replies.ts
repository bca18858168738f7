/** The replies of queries over several series. RESP2 has an array of series, and RESP3 a map by key. */

import { lowerCase } from "../../../base/byte_string.ts";
import { sorted, STEP_ITEMS, type Work } from "../../../base/work.ts";
import { isReplyCut } from "../../../framework/long_reply.ts";
import type { Call } from "../../../framework/call.ts";
import type { Label } from "../label.ts";
import { replySample, replySamples } from "../samples.ts";
import { replyLabels } from "../settings.ts";
import type {
  Grouping,
  LastQuery,
  Query,
  RangeQuery,
  ShownLabels,
} from "./query.ts";
import { byBytes } from "./finder.ts";
import { reduce } from "./reduce.ts";
import type { SeriesResult } from "./results.ts";

interface Labelled {
  readonly key: string;
  readonly labels: readonly Label[];
}

function isResp3({ x }: Call): boolean {
  return x.replyProtocol() === 3;
}

export function* replyTextSet<Item>(
  { reply }: Call,
  items: readonly Item[],
  textOf: (item: Item) => string,
): Work<void> {
  reply.set(items.length);
  for (let at = 0; at < items.length; at++) {
    reply.text(textOf(items[at]));
    if (at % STEP_ITEMS === STEP_ITEMS - 1) yield;
  }
}

/** `TS.QUERYINDEX` */
export function replyKeys(
  call: Call,
  found: readonly Pick<Labelled, "key">[],
): Work<void> {
  return replyTextSet(call, found, ({ key }) => key);
}

/** The outer array or map. `write` writes one of its elements, at once or as work, or returns false to skip it. */
export function* replyEach<Item>(
  call: Call,
  items: Iterable<Item>,
  write: (item: Item) => Work<void> | false | void,
): Work<void> {
  const { reply } = call;
  const mark = reply.deferred();
  let count = 0;
  for (const item of items) {
    const rest = write(item);
    if (rest !== false) count++;
    if (rest) yield* rest;
    if (isReplyCut(call)) break;
    yield;
  }
  if (isResp3(call)) reply.deferredMap(mark, count);
  else reply.deferredArray(mark, count);
}

/** The label that `SELECTED_LABELS` means by a name. As in Redis, case is ignored. */
function selected(
  labels: readonly Label[],
  name: string,
): readonly [string, string | undefined] {
  return labels.find(([own]) =>
    own === name ||
    own.length === name.length && lowerCase(own) === lowerCase(name)
  ) ?? [name, undefined];
}

/** Begins an element with its key and labels. In RESP3, `notes` maps come between them and the samples. */
function replyHead(
  call: Call,
  { key, labels }: Labelled,
  shown: ShownLabels,
  notes: number,
): void {
  const { reply } = call;
  if (!isResp3(call)) reply.array(3);
  reply.text(key);
  if (isResp3(call)) reply.array(2 + notes);
  replyLabels(
    call,
    shown === "all" ? labels : shown.map((name) => selected(labels, name)),
  );
}

function replyNote(call: Call, name: string, texts: readonly string[]): void {
  if (!isResp3(call)) return;
  call.reply.map(1);
  call.reply.text(name);
  call.reply.texts(texts);
}

/** Writes a series' element up to its sample or samples. */
export function replySeriesHead(
  call: Call,
  query: LastQuery | RangeQuery,
  series: Labelled,
): void {
  if (query.kind === "last") return replyHead(call, series, query.shown, 0);
  replyHead(call, series, query.shown, 1);
  replyNote(call, "aggregators", query.options.aggregation?.aggregators ?? []);
}

/** The reply to a query whose series have been read, and are ordered by key. */
export function replyResults(
  call: Call,
  query: Query,
  results: readonly SeriesResult[],
): Work<void> {
  if (query.kind === "keys") return replyKeys(call, results);
  if (query.kind === "range" && query.grouping !== undefined) {
    return replyGroups(call, query, query.grouping, results);
  }
  return replyEach(call, results, (series) => {
    replySeriesHead(call, query, series);
    if (query.kind === "range") return replySamples(call, series.samples);
    const { timestamps: [timestamp], values: [value] } = series.samples;
    replySample(
      call,
      timestamp === undefined ? undefined : { timestamp, value },
    );
  });
}

/** The value by which a series is grouped; undefined if it is in no group. */
export function groupOf(
  { labels }: Pick<Labelled, "labels">,
  { label }: Grouping,
): string | undefined {
  return labels.find(([name]) => name === label)?.[1];
}

function* replyGroups(
  call: Call,
  { shown, isReverse, options }: RangeQuery,
  grouping: Grouping,
  results: readonly SeriesResult[],
): Work<void> {
  const { label, reducer } = grouping;
  const groups = Map.groupBy(results, (series) => groupOf(series, grouping)!);
  const values = yield* sorted([...groups.keys()], byBytes);
  yield* replyEach(call, values, function* (value) {
    const members = groups.get(value)!;
    const sources = members.map(({ key }) => key);
    const labels: Label[] = [[label, value]];
    // RESP3 has these as notes, and as labels only if they are selected.
    if (shown === "all" ? !isResp3(call) : shown.length > 0) {
      labels.push(["__reducer__", reducer], ["__source__", sources.join()]);
    }
    replyHead(call, { key: `${label}=${value}`, labels }, shown, 2);
    replyNote(call, "reducers", [reducer]);
    replyNote(call, "sources", sources);
    const group = members.map(({ samples }) => samples);
    const reduced = yield* reduce(group, reducer, isReverse, options.count);
    yield* replySamples(call, reduced);
  });
}
