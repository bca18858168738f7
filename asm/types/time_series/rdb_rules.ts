/** Compaction rules in RDB. Each has the part of its accumulator that its aggregator needs. */
import { textLength, textPtr } from "../../rdb/input";
import { expect, expectMemory, readAtMost, readDouble, readFlag, readText, readTime, readUnsigned } from "../../rdb/module_checks";
import { putModuleDouble, putModuleString, putModuleUnsigned } from "../../rdb/module_value";
import { Accumulator, aggregate, average, hasInput, NO_TIME, SUM_SCALE, timeAfter } from "./accumulator";
import {
  TS_AVG,
  TS_COUNT_ALL,
  TS_COUNT_NAN,
  TS_FIRST,
  TS_LAST,
  TS_MAX,
  TS_MIN,
  TS_RANGE,
  TS_STD_P,
  TS_SUM,
  TS_TWA,
  TS_VAR_S,
} from "./constants";
import { accumulatorOf, Rule, Series, TEXT_HEADER_BYTES, textBytes } from "./layout";
import {
  VERSION_WITH_ALIGNMENT,
  VERSION_WITH_EMPTY_FLAGS,
  VERSION_WITH_NAN,
  VERSION_WITH_OVERFLOW,
  VERSION_WITH_PLAIN_VALUES,
} from "./rdb_fields";
import { bucketOf, bucketTime } from "./rules";
import { holderOf, ruleNew } from "./series";

/** The start of the bucket of a rule that has none open. */
const NO_BUCKET: u64 = u64.MAX_VALUE;
const COUNT_MAX: u64 = 1 << 53;

function isExtreme(aggregator: u32): bool {
  return aggregator == TS_MIN || aggregator == TS_MAX || aggregator == TS_RANGE;
}

function isDeviation(aggregator: u32): bool {
  return aggregator >= TS_STD_P && aggregator <= TS_VAR_S;
}

function saveWeighted(rule: Rule, state: Accumulator): void {
  const hasPrevious = state.previousTime != NO_TIME;
  const start = rule.isOpen ? bucketTime(state.start) : 0;
  putModuleDouble(state.area);
  putModuleUnsigned(hasPrevious ? <u64>state.previousTime : 0);
  putModuleDouble(state.previousValue);
  putModuleUnsigned(<u64>start);
  putModuleUnsigned(rule.isOpen ? <u64>timeAfter(state.start, rule.bucketMs) : 0);
  putModuleUnsigned(<u64>state.spanStart);
  putModuleUnsigned(state.count == 0 ? 0 : <u64>state.previousTime);
  // Whether no sample precedes the bucket.
  putModuleUnsigned(<u64>(state.count == 0 ? !hasPrevious : state.spanStart != start));
  putModuleUnsigned(state.count);
  // Whether the samples come in reverse.
  putModuleUnsigned(0);
}

function loadWeighted(state: Accumulator): void {
  state.area = readDouble();
  state.previousTime = readTime();
  state.previousValue = readDouble();
  readUnsigned();
  readUnsigned();
  state.spanStart = readTime();
  readUnsigned();
  const isFirstBucket = readFlag();
  state.count = readAtMost(COUNT_MAX);
  readFlag();
  if (state.count == 0 && isFirstBucket) state.previousTime = NO_TIME;
}

function saveState(rule: Rule, state: Accumulator): void {
  const aggregator = rule.aggregator;
  if (aggregator == TS_TWA) saveWeighted(rule, state);
  else if (isExtreme(aggregator)) {
    putModuleDouble(state.count == 0 || aggregator == TS_MIN ? -f64.MAX_VALUE : state.max);
    putModuleDouble(state.count == 0 || aggregator == TS_MAX ? f64.MAX_VALUE : state.min);
  } else if (isDeviation(aggregator)) {
    putModuleDouble(state.sum);
    putModuleDouble(state.squares);
    putModuleUnsigned(state.count);
  } else if (aggregator == TS_AVG) {
    const hasOverflowed = !isFinite(state.sum);
    putModuleDouble(hasOverflowed ? average(state) : state.sum);
    putModuleDouble(<f64>state.count);
    putModuleUnsigned(<u64>hasOverflowed);
  } else if (aggregator == TS_FIRST) {
    putModuleDouble(state.count == 0 ? 0 : state.first);
    putModuleUnsigned(<u64>(state.count == 0));
  } else putModuleDouble(aggregate(state, aggregator));
}

/** A count that is saved as a double. */
function readCounted(): u64 {
  const count = readDouble();
  return expect(count >= 0 && count <= <f64>COUNT_MAX) ? <u64>count : 0;
}

/** Reads a state whose `count` says whether it has input. Only some aggregators save the number. */
function loadState(state: Accumulator, aggregator: u32, version: u32): void {
  if (aggregator == TS_TWA) loadWeighted(state);
  else if (isExtreme(aggregator)) {
    const greatest = readDouble();
    const least = readDouble();
    // Whether the bucket is empty, as a string of one byte.
    if (version < VERSION_WITH_ALIGNMENT) readText();
    if (state.count != 0) {
      state.max = greatest;
      state.min = least;
    }
  } else if (isDeviation(aggregator)) {
    state.sum = readDouble();
    state.squares = readDouble();
    state.count = readAtMost(COUNT_MAX);
  } else if (aggregator == TS_AVG) {
    const value = readDouble();
    state.count = readCounted();
    const hasOverflowed = version >= VERSION_WITH_OVERFLOW && readFlag();
    state.sum = hasOverflowed ? Infinity : value;
    state.scaledSum = value * SUM_SCALE * (hasOverflowed ? <f64>state.count : 1);
  } else if (aggregator == TS_FIRST) {
    const first = readDouble();
    if (version >= VERSION_WITH_EMPTY_FLAGS) state.count = <u64>!readFlag();
    if (state.count != 0) state.first = first;
  } else {
    if (aggregator == TS_LAST) state.last = readDouble();
    else if (aggregator == TS_SUM) state.sum = readDouble();
    else if (aggregator == TS_COUNT_NAN) state.nanCount = readCounted();
    else state.count = readCounted();
    if (version >= VERSION_WITH_EMPTY_FLAGS && version < VERSION_WITH_PLAIN_VALUES) readFlag();
  }
}

export function saveRule(rule: Rule): void {
  const state = accumulatorOf(rule);
  putModuleString(rule.destination + TEXT_HEADER_BYTES, textBytes(rule.destination));
  putModuleUnsigned(<u64>rule.bucketMs);
  putModuleUnsigned(<u64>rule.alignMs);
  putModuleUnsigned(rule.aggregator);
  putModuleUnsigned(rule.isOpen ? <u64>bucketTime(state.start) : NO_BUCKET);
  putModuleUnsigned(<u64>hasInput(state, rule.aggregator));
  saveState(rule, state);
}

/** Reads a rule, and appends it to those of a series. */
export function loadRule(series: Series, version: u32): void {
  if (!readText()) return;
  const rule = changetype<Rule>(ruleNew(textPtr, textLength));
  if (!expectMemory(changetype<u32>(rule) != 0)) return;
  store<u32>(holderOf(series, null), changetype<u32>(rule));
  rule.bucketMs = readTime();
  rule.alignMs = version >= VERSION_WITH_ALIGNMENT ? readTime() : 0;
  rule.aggregator = <u32>readAtMost(TS_COUNT_ALL);
  const start = readUnsigned();
  rule.isOpen = start != NO_BUCKET;
  if (!expect(rule.bucketMs != 0 && rule.aggregator != 0 && (!rule.isOpen || <i64>start >= 0))) return;
  const state = accumulatorOf(rule);
  if (rule.isOpen) state.start = bucketOf(rule, <i64>start);
  state.count = <u64>(version >= VERSION_WITH_NAN ? readFlag() : rule.isOpen);
  loadState(state, rule.aggregator, version);
}
