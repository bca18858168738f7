/** The operations of streams (types/table.ts). */
import { ENCODING_PAGED } from "../../keyspace/entry";
import { restOf, useThirdTree } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { pagedUsage } from "../../paged/value";
import {
  RDB_STREAM,
  RDB_STREAM_2,
  RDB_STREAM_3,
  RDB_STREAM_4,
  RDB_STREAM_5,
} from "../../rdb/layout";
import { registerRdbType, registerType } from "../table";
import { streamCheck } from "./check";
import { streamDefrag } from "./defrag";
import { streamDigest } from "./digest";
import { extractStreamPiece } from "./extract";
import { streamOf } from "./layout";
import { streamCopy, streamFreeSome, streamUsage } from "./mod";
import {
  pagedStreamBulkLoad,
  pagedStreamCopy,
  pagedStreamFreeSome,
  pagedStreamNew,
  streamWeight,
} from "./paged";
import { putConsumerTimes, takeConsumerTimes } from "./rdb_consumer_times";
import { decodeRest, decodeStream } from "./rdb_decode";
import { encodeRest, encodeStream, encodeStreamPiece, olderStreamType, streamForm } from "./rdb_encode";
import { writeStream } from "./rewrite";
import { addStreamKernels } from "./lane";
import { lengthOf } from "./stream";
import { TYPE_STREAM } from "./tag";

@unmanaged
export class StreamOperations {
  length(encoding: u32, value: u32): u32 {
    return <u32>lengthOf(restOf(encoding, value));
  }

  memory(encoding: u32, value: u32): f64 {
    const bytes = streamUsage(encoding, restOf(encoding, value));
    return encoding == ENCODING_PAGED ? bytes + pagedUsage(value) : bytes;
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedStreamCopy(value) : streamCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (encoding == ENCODING_PAGED) return pagedStreamFreeSome(value, limit);
    return streamFreeSome(encoding, value, limit);
  }

  rdbType(entry: u32): u32 {
    return streamForm(streamOf(entry));
  }

  save(entry: u32, rdbType: u32): void {
    encodeStream(streamOf(entry), rdbType);
  }

  load(rdbType: u32, _version: u32): u64 {
    return decodeStream(rdbType);
  }

  rewrite(entry: u32): bool {
    return writeStream(entry, streamOf(entry));
  }

  digest(digest: u32, entry: u32): bool {
    streamDigest(digest, streamOf(entry));
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return streamCheck(streamOf(entry));
  }
}

function saveAux(entry: u32, rdbType: u32): void {
  if (rdbType == RDB_STREAM_2) putConsumerTimes(streamOf(entry));
}

function loadAux(encoding: u32, value: u32): void {
  takeConsumerTimes(restOf(encoding, value));
}

export function registerStream(): void {
  const type = registerType<StreamOperations>(TYPE_STREAM);
  type.defrag = streamDefrag;
  type.olderRdbType = olderStreamType;
  type.saveAux = saveAux;
  type.loadAux = loadAux;
  // The oldest form needs its entries to work out the lag of its groups.
  type.isDivisible = (rdbType: u32, isForAikv: bool): bool => isForAikv && rdbType != RDB_STREAM;
  type.extractPiece = extractStreamPiece;
  const paging = pagedOperations(TYPE_STREAM);
  useThirdTree(TYPE_STREAM);
  paging.weight = streamWeight;
  paging.create = pagedStreamNew;
  paging.bulkLoad = pagedStreamBulkLoad;
  paging.savePiece = encodeStreamPiece;
  paging.saveRest = encodeRest;
  paging.loadRest = decodeRest;
  addStreamKernels();
  registerRdbType(TYPE_STREAM, RDB_STREAM);
  registerRdbType(TYPE_STREAM, RDB_STREAM_2);
  registerRdbType(TYPE_STREAM, RDB_STREAM_3);
  registerRdbType(TYPE_STREAM, RDB_STREAM_4);
  registerRdbType(TYPE_STREAM, RDB_STREAM_5);
}
