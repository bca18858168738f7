/** The operations of vector sets (types/table.ts). */
import { ENCODING_PAGED, entryEncoding, valuePtr } from "../../keyspace/entry";
import { entryRest, pagedTree, treeLength } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { loadInParts } from "../../rdb/module_loading";
import { writePayload } from "../../rewrite/restore";
import { registerModule, registerType } from "../table";
import { vectorSetCheck } from "./check";
import { vectorSetDigest, vectorSetDigestElement, vectorSetScanNames } from "./commands/digest";
import { setCount } from "./layout";
import { vectorSetCopy, vectorSetFreeSome, vectorSetUsage } from "./mod";
import {
  loadRest,
  pagedSetBulkLoad,
  pagedSetCopy,
  pagedSetFreeSome,
  pagedSetNew,
  pagedSetUsage,
  saveRest,
  vectorSetWeight,
} from "./paged";
import { loadSetPart } from "./rdb_decode";
import { encodePiece, encodeVectorSet } from "./rdb_encode";
import { VECTOR_SET_MODULE, VECTOR_SET_VERSION, VERSION_WITHOUT_MATRIX } from "./rdb_matrix";
import { TYPE_VECTOR_SET } from "./tag";

@unmanaged
export class VectorSetOperations {
  length(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? treeLength(pagedTree(value, 0)) : setCount(value);
  }

  memory(encoding: u32, value: u32): f64 {
    return encoding == ENCODING_PAGED ? pagedSetUsage(value) : vectorSetUsage(value);
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedSetCopy(value) : vectorSetCopy(value);
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return encoding == ENCODING_PAGED ? pagedSetFreeSome(value, limit) : vectorSetFreeSome(value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    encodeVectorSet(entryRest(entry));
  }

  load(_rdbType: u32, version: u32): u64 {
    return loadInParts(TYPE_VECTOR_SET, version);
  }

  /** The payload has the graph, which takes hundreds of times as long to rebuild. */
  rewrite(entry: u32): bool {
    return writePayload(entry, this.memory(entryEncoding(entry), valuePtr(entry)));
  }

  digest(digest: u32, entry: u32): bool {
    vectorSetDigest(digest, entry);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return vectorSetCheck(entryRest(entry));
  }
}

export function registerVectorSet(): void {
  const type = registerType<VectorSetOperations>(TYPE_VECTOR_SET);
  type.scanNames = vectorSetScanNames;
  type.countNames = (entry: u32): u32 => setCount(entryRest(entry));
  type.digestElement = vectorSetDigestElement;
  registerModule(TYPE_VECTOR_SET, VECTOR_SET_MODULE, 1 << VECTOR_SET_VERSION | 1 << VERSION_WITHOUT_MATRIX);
  const paged = pagedOperations(TYPE_VECTOR_SET);
  paged.weight = vectorSetWeight;
  paged.create = pagedSetNew;
  paged.bulkLoad = pagedSetBulkLoad;
  paged.savePiece = encodePiece;
  paged.loadPart = loadSetPart;
  paged.saveRest = saveRest;
  paged.loadRest = loadRest;
}
