/** The operations that every type has, for time series (types/table.ts). */
import { piece, pieceEndsAt } from "../../base/digest_piece";
import { DefragCursor, relocateAt, workIsOver } from "../../base/relocation";
import { digestMix } from "../../base/sha1";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { ENCODING_PAGED, valuePtr } from "../../keyspace/entry";
import { pagedCheck } from "../../paged/check";
import { CURSOR_BYTES } from "../../paged/cursor";
import { pagedOperations } from "../../paged/operations";
import { pagedUsage } from "../../paged/value";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { loadInParts } from "../../rdb/module_loading";
import { idDefrag, treeCheck } from "../../structures/id_tree";
import { registerModule, registerType } from "../table";
import { NO_TIME } from "./accumulator";
import { chunkBytes, SAMPLE_BYTES } from "./chunk";
import { chunkIsValid } from "./decoder";
import { laneTsAdd, laneTsGet } from "./lane";
import { nextRule, retainedFrom, Rule, Series, seriesOf, seriesOfValue, TEXT_HEADER_BYTES, textBytes } from "./layout";
import { pagedSeriesBulkLoad, pagedSeriesCopy, pagedSeriesFreeSome, pagedSeriesNew } from "./paged";
import { loadSeriesPart } from "./rdb_decode";
import { MODULE_TYPE, VERSIONS_READ } from "./rdb_fields";
import { scan } from "./scan";
import { chunkAfter, sealedCount } from "./sealed";
import { seriesCopy, seriesFreeSome, seriesUsage } from "./series";
import { TYPE_TIME_SERIES } from "./tag";
import { loadRest, rewriteSeries, saveRest, saveSeries, saveSeriesPiece } from "./transfer";

/** Results of `check`. */
const CHECK_TREE: u32 = 1;
const CHECK_CHUNK: u32 = 2;
const CHECK_TOTALS: u32 = 3;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const word: u32 = <u32>memory.data(8, 8);
/** The digest that a scan adds to. */
let scannedDigest: u32 = 0;

function digestWord(digest: u32, value: u64): void {
  store<u64>(word, value);
  digestMix(digest, word, 8);
}

function digestText(digest: u32, text: u32): void {
  digestMix(digest, text + TEXT_HEADER_BYTES, textBytes(text));
}

function digestSettings(digest: u32, series: Series): void {
  digestWord(digest, <u64>series.retentionMs);
  digestWord(digest, <u64>series.ignoreMs);
  digestWord(digest, reinterpret<u64>(series.ignoreValue));
  digestWord(digest, <u64>series.chunkSize << 16 | <u64>series.policy << 8 | <u64>series.isUncompressed);
  digestText(digest, series.labels);
  digestText(digest, series.source);
  for (let rule = series.rules; rule; rule = nextRule(rule)) {
    digestText(digest, rule.destination);
    digestWord(digest, <u64>rule.bucketMs);
    digestWord(digest, <u64>rule.alignMs);
    digestWord(digest, rule.aggregator);
  }
}

function checkChunks(series: Series): u32 {
  let samples: u64 = 0;
  let chunks: u32 = 0;
  let bytes: u64 = 0;
  let last = NO_TIME;
  for (let chunk = chunkAfter(cursor, series, last); chunk; chunk = chunkAfter(cursor, series, last)) {
    if (!chunkIsValid(chunk) || chunk.isUncompressed != series.isUncompressed) return CHECK_CHUNK;
    samples += <u64>chunk.count;
    last = chunk.last;
    if (chunk == series.tail) break;
    chunks++;
    if (series.pages == 0) bytes += <u64>chunkBytes(chunk);
  }
  return samples == series.sampleCount && chunks == sealedCount(series) && bytes == series.treeBytes ? 0 : CHECK_TOTALS;
}

function relocateIfAny(holder: u32): void {
  if (load<u32>(holder) != 0) relocateAt(holder);
}

/** The cursor's position is 1 once only the sealed chunks are left. */
function seriesDefrag(_encoding: u32, series: u32, place: DefragCursor): bool {
  if (place.position == 0) {
    relocateIfAny(series + <u32>offsetof<Series>("tail"));
    relocateIfAny(series + <u32>offsetof<Series>("labels"));
    relocateIfAny(series + <u32>offsetof<Series>("source"));
    for (let holder = series + <u32>offsetof<Series>("rules"); load<u32>(holder) != 0;) {
      const rule = relocateAt(holder);
      relocateAt(rule + <u32>offsetof<Rule>("destination"));
      holder = rule + <u32>offsetof<Rule>("next");
    }
    place.position = 1;
    if (workIsOver()) return true;
  }
  return idDefrag(series, place, (holder: u32, _owner: u32, _place: DefragCursor): bool => {
    relocateAt(holder);
    return false;
  }, 0);
}

@unmanaged
export class TimeSeriesOperations {
  /** The work of freeing a series depends on its chunks, not on its samples. */
  length(encoding: u32, value: u32): u32 {
    const series = seriesOfValue(encoding, value);
    return changetype<u32>(series) == 0 ? 0 : sealedCount(series) + 1;
  }

  memory(encoding: u32, value: u32): f64 {
    return seriesUsage(seriesOfValue(encoding, value)) + (encoding == ENCODING_PAGED ? pagedUsage(value) : 0);
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedSeriesCopy(value) : changetype<u32>(seriesCopy(changetype<Series>(value)));
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return encoding == ENCODING_PAGED ? pagedSeriesFreeSome(value, limit) : seriesFreeSome(changetype<Series>(value), limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveSeries(entry);
  }

  load(_rdbType: u32, version: u32): u64 {
    return loadInParts(TYPE_TIME_SERIES, version);
  }

  rewrite(entry: u32): bool {
    return rewriteSeries(entry);
  }

  /** The digest does not depend on where chunks end. */
  digest(digest: u32, entry: u32): bool {
    const series = seriesOf(entry);
    const tail = series.tail;
    if (piece.start == 0) digestSettings(digest, series);
    if (tail) piece.last = tail.last;
    // Samples beyond the retention period are removed by the chunk.
    const from = piece.isBounded ? max(<i64>piece.start, retainedFrom(series)) : 0;
    scannedDigest = digest;
    return scan(series, from, i64.MAX_VALUE, false, (at: u32, end: u32): bool => {
      for (; at < end; at += SAMPLE_BYTES) {
        const timestamp = load<u64>(at);
        if (timestamp != piece.start && pieceEndsAt(timestamp)) return false;
        digestMix(scannedDigest, at, SAMPLE_BYTES);
      }
      return true;
    }) || piece.hasMore;
  }

  check(_db: u32, entry: u32): u32 {
    const series = seriesOf(entry);
    const code = series.pages != 0 ? pagedCheck(series.pages) : treeCheck(changetype<u32>(series)) ? 0 : CHECK_TREE;
    return code != 0 ? code : checkChunks(series);
  }
}

export function registerTimeSeries(): void {
  const type = registerType<TimeSeriesOperations>(TYPE_TIME_SERIES);
  type.defrag = seriesDefrag;
  registerModule(TYPE_TIME_SERIES, MODULE_TYPE, VERSIONS_READ);
  const paged = pagedOperations(TYPE_TIME_SERIES);
  paged.weight = (entry: u32): f64 => <f64>changetype<Series>(valuePtr(entry)).treeBytes;
  paged.create = pagedSeriesNew;
  paged.bulkLoad = pagedSeriesBulkLoad;
  paged.savePiece = saveSeriesPiece;
  paged.loadPart = loadSeriesPart;
  paged.saveRest = saveRest;
  paged.loadRest = loadRest;
  addKeepingKernel("ts.add", laneTsAdd);
  addReadingKernel("ts.get", laneTsGet);
}
