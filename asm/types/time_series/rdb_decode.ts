/** Time series from module values of the type `TSDB-TYPE`. Every chunk is decoded to validate it. */
import { attempt } from "../../base/attempt";
import { alloc, free, resize, usableSize } from "../../base/memory";
import { textLength, textPtr } from "../../rdb/input";
import {
  expect,
  expectMemory,
  readAtMost,
  readDouble,
  readFlag,
  readText,
  readTime,
  readUnsigned,
} from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { loadingAdopt } from "../../rdb/module_loading";
import { readModuleEnd } from "../../rdb/module_value";
import { problem, PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import {
  Chunk,
  CHUNK_DATA_BYTES_MAX,
  CHUNK_HEADER_BYTES,
  chunkData,
  chunkNew,
  dataBytes,
  NO_WINDOW,
  SAMPLE_BITS,
  SAMPLE_BYTES,
} from "./chunk";
import { TS_CHUNK_BYTES_MAX, TS_CHUNK_BYTES_MIN, TS_POLICY_NONE, TS_POLICY_SUM, TS_RULES_MAX } from "./constants";
import { chunkIsValid, timestampAt, valueBitsAt } from "./decoder";
import { Series, TEXT_HEADER_BYTES, textBytes, textEnd } from "./layout";
import { OPTION_UNCOMPRESSED, VERSION_WITH_IGNORE, VERSION_WITH_POLICY } from "./rdb_fields";
import { loadRule } from "./rdb_rules";
import { seal, sealInPages } from "./sealed";
import { seriesFree, seriesNew, textNew } from "./series";

const LABEL_BYTES_MAX: u64 = 1 << 30;

/** The header of the chunk that is being read. */
const header: Chunk = changetype<Chunk>(memory.data(CHUNK_HEADER_BYTES, 8));

/** Appends the string that was read to the labels. */
function appendLabelText(series: Series): void {
  const length = <u64>textBytes(series.labels) + TEXT_HEADER_BYTES + <u64>textLength;
  if (!expect(length <= LABEL_BYTES_MAX)) return;
  const bytes = TEXT_HEADER_BYTES + <u32>length;
  if (series.labels == 0 || bytes > usableSize(series.labels)) {
    const grown = series.labels == 0 ? alloc(bytes) : resize(series.labels, bytes);
    if (!expectMemory(grown != 0)) return;
    if (series.labels == 0) store<u32>(grown, 0);
    series.labels = grown;
  }
  const text = textEnd(series.labels);
  store<u32>(text, textLength);
  memory.copy(text + TEXT_HEADER_BYTES, textPtr, textLength);
  store<u32>(series.labels, <u32>length);
}

/** Reads what precedes the chunks. The key's name and what follows from the chunks are skipped. */
function loadHead(series: Series, version: u32): void {
  readText();
  series.retentionMs = readTime();
  const chunkSize = readUnsigned();
  expect(chunkSize != 0);
  // Older versions allowed any size.
  series.chunkSize = <u32>min<u64>(max<u64>(chunkSize, TS_CHUNK_BYTES_MIN), TS_CHUNK_BYTES_MAX) & ~7;
  series.isUncompressed = (readUnsigned() & OPTION_UNCOMPRESSED) != 0;
  readUnsigned();
  readDouble();
  readUnsigned();
  series.policy = version >= VERSION_WITH_POLICY ? <u8>readAtMost(TS_POLICY_SUM) : <u8>TS_POLICY_NONE;
  if (readFlag() && readText()) expectMemory((series.source = textNew(textPtr, textLength)) != 0);
  if (version >= VERSION_WITH_IGNORE) {
    series.ignoreMs = readTime();
    series.ignoreValue = readDouble();
    expect(series.ignoreValue >= 0);
  }
  for (let texts = readAtMost(u32.MAX_VALUE) * 2; texts != 0 && readText(); texts--) appendLabelText(series);
  for (let rules = readAtMost(TS_RULES_MAX); rules != 0 && problem == 0; rules--) loadRule(series, version);
}

function readUncompressed(): bool {
  readUnsigned();
  header.count = <u32>readAtMost(CHUNK_DATA_BYTES_MAX / SAMPLE_BYTES);
  header.bits = header.count * SAMPLE_BITS;
  header.lastDelta = 0;
  header.leading = header.trailing = <u8>NO_WINDOW;
  const size = readUnsigned();
  if (!readText() || !expect(size == <u64>textLength && dataBytes(header) <= textLength) || header.count == 0) return false;
  const last = textPtr + dataBytes(header) - SAMPLE_BYTES;
  header.first = timestampAt(textPtr);
  header.firstValue = valueBitsAt(textPtr);
  header.last = timestampAt(last);
  header.lastValue = valueBitsAt(last);
  return true;
}

function readCompressed(): bool {
  const size = readUnsigned();
  header.count = <u32>readAtMost(u32.MAX_VALUE);
  header.bits = <u32>readAtMost(CHUNK_DATA_BYTES_MAX * 8);
  header.firstValue = readUnsigned();
  header.first = <i64>readUnsigned();
  header.last = <i64>readUnsigned();
  header.lastDelta = <i64>readUnsigned();
  header.lastValue = readUnsigned();
  header.leading = <u8>readAtMost(64);
  header.trailing = <u8>readAtMost(64);
  return readText() && expect(size == <u64>textLength && dataBytes(header) <= textLength) && header.count != 0;
}

/** Reads a chunk; null if it is empty, or if there is a problem. */
function readChunk(isUncompressed: bool): Chunk | null {
  header.isUncompressed = isUncompressed;
  if (!(isUncompressed ? readUncompressed() : readCompressed())) return null;
  const chunk = changetype<Chunk>(chunkNew(isUncompressed, dataBytes(header)));
  if (!expectMemory(changetype<u32>(chunk) != 0)) return null;
  memory.copy(changetype<u32>(chunk), changetype<u32>(header), CHUNK_HEADER_BYTES);
  memory.copy(chunkData(chunk), textPtr, dataBytes(header));
  if (expect(chunkIsValid(chunk))) return chunk;
  free(changetype<u32>(chunk));
  return null;
}

/** Makes a chunk the tail, and seals the one before. */
function appendChunk(series: Series, chunk: Chunk): void {
  const tail = series.tail;
  if (tail && !(expect(tail.last < chunk.first) && expectMemory(sealTail(series, tail)))) {
    return free(changetype<u32>(chunk));
  }
  series.tail = chunk;
  series.sampleCount += <u64>chunk.count;
}

/** Seals the tail; false, and it stays, when out of memory. */
function sealTail(series: Series, tail: Chunk): bool {
  if (series.pages == 0) return seal(series, tail);
  const copyToPages = (series: u32, tail: u32): void => sealInPages(changetype<Series>(series), changetype<Chunk>(tail));
  if (!attempt(copyToPages, changetype<u32>(series), changetype<u32>(tail))) return false;
  free(changetype<u32>(tail));
  return true;
}

/** The parts are what precedes the chunks, each chunk, and the end. */
export function loadSeriesPart(loading: Loading): bool {
  if (loading.index == 0) {
    if (loading.value != 0) seriesFree(changetype<Series>(loading.value));
    if (!loadingAdopt(loading, changetype<u32>(seriesNew()))) return false;
    changetype<Series>(loading.value).pages = loading.pages;
    loadHead(changetype<Series>(loading.value), loading.version);
    loading.remaining = readAtMost(u32.MAX_VALUE);
    return true;
  }
  if (loading.remaining == 0) {
    readModuleEnd(PROBLEM_MODULE_CORRUPT);
    return false;
  }
  const series = changetype<Series>(loading.value);
  const chunk = readChunk(series.isUncompressed);
  if (chunk) appendChunk(series, chunk);
  if (problem == 0) loading.remaining--;
  return true;
}
