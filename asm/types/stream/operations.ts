/** The operations of streams (types/table.ts). */
import { valuePtr } from "../../keyspace/entry";
import {
  RDB_STREAM,
  RDB_STREAM_2,
  RDB_STREAM_3,
  RDB_STREAM_4,
  RDB_STREAM_5,
} from "../../rdb/layout";
import { loaded, registerRdbType, registerType } from "../table";
import { streamCheck } from "./check";
import { streamDigest } from "./digest";
import { streamCopy, streamFreeSome, streamLength, streamUsage } from "./mod";
import { putConsumerTimes, takeConsumerTimes } from "./rdb_consumer_times";
import { decodeStream } from "./rdb_decode";
import { encodeStream, olderStreamType, streamForm } from "./rdb_encode";
import { writeStream } from "./rewrite";
import { ENCODING_STREAM, TYPE_STREAM } from "./tag";

@unmanaged
export class StreamOperations {
  length(encoding: u32, value: u32): u32 {
    return streamLength(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    return streamUsage(encoding, value);
  }

  copy(encoding: u32, value: u32): u32 {
    return streamCopy(encoding, value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return streamFreeSome(encoding, value, limit);
  }

  rdbType(entry: u32): u32 {
    return streamForm(valuePtr(entry));
  }

  save(entry: u32, rdbType: u32): void {
    encodeStream(valuePtr(entry), rdbType);
  }

  load(rdbType: u32, _version: u32): u64 {
    return loaded(ENCODING_STREAM, decodeStream(rdbType));
  }

  rewrite(entry: u32): bool {
    return writeStream(entry, valuePtr(entry));
  }

  digest(digest: u32, entry: u32): bool {
    streamDigest(digest, valuePtr(entry));
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return streamCheck(valuePtr(entry));
  }
}

function saveAux(entry: u32, rdbType: u32): void {
  if (rdbType == RDB_STREAM_2) putConsumerTimes(valuePtr(entry));
}

export function registerStream(): void {
  const type = registerType<StreamOperations>(TYPE_STREAM);
  type.olderRdbType = olderStreamType;
  type.saveAux = saveAux;
  type.loadAux = takeConsumerTimes;
  registerRdbType(TYPE_STREAM, RDB_STREAM);
  registerRdbType(TYPE_STREAM, RDB_STREAM_2);
  registerRdbType(TYPE_STREAM, RDB_STREAM_3);
  registerRdbType(TYPE_STREAM, RDB_STREAM_4);
  registerRdbType(TYPE_STREAM, RDB_STREAM_5);
}
