/**
 * The primitives for the settings, labels and links of a series. Those that change one need
 * an open undo log, and throw when out of memory. A text is given as in layout.ts.
 */
import { need } from "../../paged/host";
import { collectionNew } from "../../keyspace/collection";
import { ENCODING_RAW } from "../../keyspace/entry";
import { put32, undoFree, undoReserve } from "../../keyspace/undo";
import { noteFresh } from "./append";
import { TS_CHUNK_BYTES_MAX, TS_CHUNK_BYTES_MIN, TS_COUNT_ALL, TS_POLICY_SUM } from "./constants";
import { remember, Rule, Series, SERIES_BYTES, seriesOf, STEP_RECORDS } from "./layout";
import { holderOf, ruleNew, seriesFree, seriesNew, textNew } from "./series";
import { TYPE_TIME_SERIES } from "./tag";

/** Creates an empty series under an absent key, and returns its entry. `tsConfigure` must follow. */
export function tsCreate(db: u32, key: u32, keyLength: u32, isUncompressed: bool): u32 {
  const series = changetype<Series>(seriesNew());
  need(changetype<u32>(series) != 0);
  series.isUncompressed = isUncompressed;
  series.chunkSize = TS_CHUNK_BYTES_MIN;
  const entry = collectionNew(db, key, keyLength, TYPE_TIME_SERIES, ENCODING_RAW, changetype<u32>(series));
  if (entry == 0) seriesFree(series);
  need(entry != 0);
  return entry;
}

export function tsConfigure(entry: u32, retentionMs: i64, chunkSize: u32, policy: u32, ignoreMs: i64, ignoreValue: f64): void {
  if (retentionMs < 0 || ignoreMs < 0 || policy > TS_POLICY_SUM) unreachable();
  if (chunkSize < TS_CHUNK_BYTES_MIN || chunkSize > TS_CHUNK_BYTES_MAX) unreachable();
  const series = seriesOf(entry);
  need(remember(series, SERIES_BYTES));
  series.retentionMs = retentionMs;
  series.chunkSize = chunkSize;
  series.policy = <u8>policy;
  series.ignoreMs = ignoreMs;
  series.ignoreValue = ignoreValue;
}

export function tsRetention(entry: u32): i64 {
  return seriesOf(entry).retentionMs;
}

export function tsChunkSize(entry: u32): u32 {
  return seriesOf(entry).chunkSize;
}

export function tsPolicy(entry: u32): u32 {
  return seriesOf(entry).policy;
}

export function tsIgnoreTime(entry: u32): i64 {
  return seriesOf(entry).ignoreMs;
}

export function tsIgnoreValue(entry: u32): f64 {
  return seriesOf(entry).ignoreValue;
}

export function tsIsUncompressed(entry: u32): bool {
  return seriesOf(entry).isUncompressed;
}

/** Replaces the text that a field points to with a copy of some bytes, or with none if `bytes` is 0. */
function replaceText(holder: u32, bytes: u32, length: u32): void {
  need(undoReserve(STEP_RECORDS));
  const text: u32 = bytes == 0 ? 0 : textNew(bytes, length);
  need(bytes == 0 || text != 0);
  if (text != 0) noteFresh(text);
  undoFree(load<u32>(holder));
  put32(holder, text);
}

/** The text of the labels, or 0. */
export function tsLabels(entry: u32): u32 {
  return seriesOf(entry).labels;
}

export function tsSetLabels(entry: u32, bytes: u32, length: u32): void {
  replaceText(changetype<u32>(seriesOf(entry)) + <u32>offsetof<Series>("labels"), length == 0 ? 0 : bytes, length);
}

/** The text of the source key, or 0. */
export function tsSource(entry: u32): u32 {
  return seriesOf(entry).source;
}

/** Sets the source key; a `key` of 0 removes it. */
export function tsSetSource(entry: u32, key: u32, length: u32): void {
  replaceText(changetype<u32>(seriesOf(entry)) + <u32>offsetof<Series>("source"), key, length);
}

/** The first rule, or 0. */
export function tsFirstRule(entry: u32): u32 {
  return changetype<u32>(seriesOf(entry).rules);
}

export function tsNextRule(rule: u32): u32 {
  return changetype<u32>(changetype<Rule>(rule).next);
}

/** The text of a rule's destination key. */
export function tsRuleDestination(rule: u32): u32 {
  return changetype<Rule>(rule).destination;
}

export function tsRuleAggregator(rule: u32): u32 {
  return changetype<Rule>(rule).aggregator;
}

export function tsRuleBucket(rule: u32): i64 {
  return changetype<Rule>(rule).bucketMs;
}

export function tsRuleAlignment(rule: u32): i64 {
  return changetype<Rule>(rule).alignMs;
}

export function tsSetRuleDestination(rule: u32, key: u32, length: u32): void {
  replaceText(rule + <u32>offsetof<Rule>("destination"), key, length);
}

/** Appends a rule, and returns it. */
export function tsAddRule(entry: u32, key: u32, length: u32, aggregator: u32, bucketMs: i64, alignMs: i64): u32 {
  if (aggregator == 0 || aggregator > TS_COUNT_ALL || bucketMs <= 0 || alignMs < 0) unreachable();
  need(undoReserve(STEP_RECORDS));
  const rule = changetype<Rule>(ruleNew(key, length));
  need(changetype<u32>(rule) != 0);
  noteFresh(changetype<u32>(rule));
  noteFresh(rule.destination);
  rule.aggregator = aggregator;
  rule.bucketMs = bucketMs;
  rule.alignMs = alignMs;
  put32(holderOf(seriesOf(entry), null), changetype<u32>(rule));
  return changetype<u32>(rule);
}

export function tsRemoveRule(entry: u32, rule: u32): void {
  need(undoReserve(STEP_RECORDS));
  put32(holderOf(seriesOf(entry), changetype<Rule>(rule)), tsNextRule(rule));
  undoFree(tsRuleDestination(rule));
  undoFree(rule);
}
