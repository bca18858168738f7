/** Kernels of the fast lane for time series. */
import { parsedI64, parseI64 } from "../../base/number";
import {
  effectNumber,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { nowMs } from "../../keyspace/clock";
import { effectArgument, effectBegin, effectEnd, effectsRecording } from "../../keyspace/effects_log";
import { touchedElements } from "../../keyspace/touched";
import { undoOpen } from "../../keyspace/undo";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyInteger } from "../../resp/reply";
import { appendToTail, bytesWith, dataLimit, isNegligible } from "./append";
import { TS_POLICY_NONE } from "./constants";
import { nextRule, remember, RULE_BYTES, Series, seriesOf } from "./layout";
import { isInOpenBucket, ruleFeed } from "./rules";
import { TYPE_TIME_SERIES } from "./tag";
import { INVALID_VALUE, tsParseValue, tsReplyValue } from "./value_text";

const ARGUMENTS_MAX: u32 = 64;
const VALUE_TEXT_BYTES_MAX: u32 = 64;
const STAR: u8 = 0x2a;
/** The length of ON_DUPLICATE, the only option that matters for a series that exists. */
const ON_DUPLICATE_BYTES: u32 = 12;

function mayHavePolicy(): bool {
  for (let i: u32 = 4; i < frameArgc; i++) {
    if (argLength(i) >= ON_DUPLICATE_BYTES && (load<u16>(argPtr(i)) | 0x2020) == 0x6e6f) return true;
  }
  return false;
}

/** Appends a sample that closes no chunk and no bucket; false if it would. */
function tryAppend(series: Series, timestamp: i64, value: f64): bool {
  const tail = series.tail;
  if (!tail || timestamp <= tail.last || isNegligible(series, tail, timestamp, value)) return false;
  for (let rule = series.rules; rule; rule = nextRule(rule)) {
    if (!isInOpenBucket(rule, timestamp) || undoOpen && !remember(rule, RULE_BYTES)) return false;
  }
  const bytes = bytesWith(tail, timestamp, value);
  if (bytes > dataLimit(series) || !appendToTail(series, timestamp, value, bytes)) return false;
  for (let rule = series.rules; rule; rule = nextRule(rule)) ruleFeed(rule, timestamp, value);
  return true;
}

/** The effect names the timestamp, and has no options. */
function recordAdd(timestamp: i64): void {
  effectBegin(laneDb, 4);
  effectArgument(argPtr(0), argLength(0));
  effectArgument(argPtr(1), argLength(1));
  effectNumber(timestamp);
  effectArgument(argPtr(3), argLength(3));
  effectEnd();
}

export function laneTsAdd(): bool {
  if (frameArgc < 4 || frameArgc > ARGUMENTS_MAX || argLength(3) > VALUE_TEXT_BYTES_MAX) return false;
  if (mayHavePolicy() || !hasMemory()) return false;
  const isNow = argLength(2) == 1 && load<u8>(argPtr(2)) == STAR;
  if (!isNow && !parseI64(argPtr(2), argLength(2))) return false;
  const timestamp = isNow ? nowMs : parsedI64();
  const value = tsParseValue(argPtr(3), argLength(3));
  if (value == INVALID_VALUE) return false;
  const entry = peekOf(TYPE_TIME_SERIES);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const series = seriesOf(entry);
  if (series.policy == TS_POLICY_NONE || !tryAppend(series, timestamp, value)) return false;
  touchFound(entry);
  touchedElements(laneDb, entry, 1);
  if (frameArgc == 4 && !isNow) propagate();
  else if (effectsRecording()) recordAdd(timestamp);
  replyInteger(timestamp);
  return true;
}

export function laneTsGet(): bool {
  if (frameArgc != 2 || peekOf(TYPE_TIME_SERIES) <= KEY_OTHER) return false;
  const tail = seriesOf(findToRead(TYPE_TIME_SERIES)).tail;
  replyArray(tail ? 2 : 0);
  if (tail) {
    replyInteger(tail.last);
    tsReplyValue(reinterpret<f64>(tail.lastValue));
  }
  return true;
}
