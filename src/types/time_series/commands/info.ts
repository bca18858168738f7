/** `TS.INFO`: the settings and statistics of a series. */

import type { Call } from "../../../framework/call.ts";
import { wrongArityOf } from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { aggregatorOfNumber } from "../aggregators.ts";
import {
  destinationsOf,
  isIntact,
  keyOf,
  type Link,
  sourceOf,
} from "../links.ts";
import { labelsOf, readText, replyLabels, settingsOf } from "../settings.ts";
import { needSeries } from "./_series.ts";

/** `TS.INFO` */
export const tsInfo: CommandSpec = {
  name: "ts.info",
  summary: "Reports a series' size, settings, labels and rules.",
  since: "1.0.0",
  group: "timeseries",
  complexity: "At most O(N) for N labels, rules and chunks",
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  acl: ["fast", "slow"],
  arguments: [key("key"), token("debug", "DEBUG", OPTIONAL)],
  handler: infoHandler,
};

/** The fields of a map, each with the function that replies with its value. */
type Fields = Readonly<Record<string, () => void>>;

function replyFields({ reply }: Call, fields: Fields): void {
  const entries = Object.entries(fields);
  reply.map(entries.length);
  for (const [name, replyValue] of entries) {
    reply.simple(name);
    replyValue();
  }
}

function replyRules({ core, reply, x }: Call, links: readonly Link[]): void {
  const isMap = x.replyProtocol() === 3;
  if (isMap) reply.map(links.length);
  else reply.array(links.length);
  for (const { rule } of links) {
    if (!isMap) reply.array(4);
    reply.text(readText(core, x.tsRuleDestination(rule)));
    if (isMap) reply.array(3);
    reply.bigInteger(x.tsRuleBucket(rule));
    reply.simple(aggregatorOfNumber(x.tsRuleAggregator(rule)).toUpperCase());
    reply.bigInteger(x.tsRuleAlignment(rule));
  }
}

/** Replies with a chunk, or for 0 with the one that Redis shows for an empty series. */
function replyChunk(call: Call, chunk: number, chunkSize: number): void {
  const { reply, x } = call;
  const isReal = chunk !== 0;
  const samples = isReal ? x.tsChunkSamples(chunk) : 0;
  const size = Math.max(chunkSize, isReal ? x.tsChunkBytes(chunk) : 0);
  replyFields(call, {
    startTimestamp: () =>
      reply.bigInteger(isReal ? x.tsChunkFirstTime(chunk) : -1n),
    endTimestamp: () =>
      reply.bigInteger(isReal ? x.tsChunkLastTime(chunk) : -1n),
    samples: () => reply.integer(samples),
    size: () => reply.integer(size),
    bytesPerSample: () =>
      reply.double(isReal ? Math.fround(size / samples) : 0),
  });
}

function replyChunks(call: Call, entry: number): void {
  const { reply, x } = call;
  const count = x.tsChunkCount(entry);
  reply.array(count);
  for (let i = 0, after = -1n; i < count; i++) {
    const chunk = x.tsChunkAfter(entry, after);
    if (chunk !== 0) after = x.tsChunkFirstTime(chunk);
    replyChunk(call, chunk, x.tsChunkSize(entry));
  }
}

function infoHandler(call: Call): void {
  const { core, reply, x } = call;
  if (call.argc > 3) return reply.error(wrongArityOf(call.entry));
  const entry = needSeries(call, call.lookupRead(1));
  if (entry === undefined) return;
  const isVisible = call.client.user.visibleKeys(call.db);
  const isShown = (link: Link | undefined): boolean =>
    link !== undefined && isIntact(link) &&
    (isVisible?.(keyOf(call, link.other)) ?? true);
  const isCompaction = isShown(sourceOf(call, entry));
  const links = destinationsOf(call, entry).filter(isShown);
  const { retentionMs, chunkSize, policy, ignoreMs, ignoreValue } = settingsOf(
    x,
    entry,
  );
  const last = x.tsLastTime(entry);
  const isDebug = call.argc === 3 && call.argIs(2, "debug");
  const debugFields: Fields = {
    keySelfName: () => reply.bulk(call.argPtr(1), call.argLength(1)),
    Chunks: () => replyChunks(call, entry),
  };
  replyFields(call, {
    totalSamples: () => reply.integer(x.tsSampleCount(entry)),
    memoryUsage: () => reply.integer(x.tsMemoryUsage(entry)),
    firstTimestamp: () => reply.bigInteger(x.tsFirstTime(entry)),
    lastTimestamp: () => reply.bigInteger(last < 0n ? 0n : last),
    retentionTime: () => reply.bigInteger(retentionMs),
    chunkCount: () => reply.integer(x.tsChunkCount(entry)),
    chunkSize: () => reply.integer(chunkSize),
    chunkType: () =>
      reply.simple(x.tsIsUncompressed(entry) ? "uncompressed" : "compressed"),
    duplicatePolicy: () =>
      policy === undefined ? reply.null() : reply.simple(policy),
    labels: () => replyLabels(call, labelsOf(core, entry)),
    sourceKey: () =>
      isCompaction
        ? reply.text(readText(core, x.tsSource(entry)))
        : reply.null(),
    rules: () => replyRules(call, links),
    ignoreMaxTimeDiff: () => reply.bigInteger(ignoreMs),
    ignoreMaxValDiff: () => reply.double(ignoreValue),
    ...isDebug ? debugFields : {},
  });
}
