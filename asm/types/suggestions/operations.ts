/** The operations that every type has, for suggestion dictionaries (types/table.ts). */
import { DefragCursor } from "../../base/relocation";
import { ENCODING_RAW, valuePtr } from "../../keyspace/entry";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { bulk, bulkDouble, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, place } from "../../rewrite/progress";
import { leafAfter, leafElement, nodeCount, treeFirst } from "../../structures/btree";
import { loaded, registerModule, registerType } from "../table";
import { zsetCheck } from "../zset/check";
import { zsetDefrag } from "../zset/defrag";
import { zsetDigest } from "../zset/digest";
import { largeLength, largeRoot, largeUsage } from "../zset/large";
import { zsetCopy } from "../zset/mod";
import { ENCODING_SKIPLIST } from "../zset/tag";
import {
  adopt,
  dictionaryFreeSome,
  suggestionPayload,
  suggestionPayloadLength,
  suggestionScore,
  suggestionText,
  suggestionTextLength,
} from "./dictionary";
import { loadDictionary, MODULE_TYPE, saveDictionary, VERSIONS_READ } from "./rdb";
import { TYPE_SUGGESTIONS } from "./tag";

function writeAdd(entry: u32, element: u32): void {
  const payloadLength = suggestionPayloadLength(element);
  command(payloadLength == 0 ? 4 : 6);
  bulkWord("FT.SUGADD");
  bulkKey(entry);
  bulk(suggestionText(element), suggestionTextLength(element));
  bulkDouble(<f64>suggestionScore(element));
  if (payloadLength == 0) return;
  bulkWord("PAYLOAD");
  bulk(suggestionPayload(element), payloadLength);
}

@unmanaged
export class SuggestionsOperations {
  length(_encoding: u32, value: u32): u32 {
    return largeLength(value);
  }

  memory(_encoding: u32, value: u32): f64 {
    return largeUsage(value);
  }

  copy(_encoding: u32, value: u32): u32 {
    return adopt(zsetCopy(ENCODING_SKIPLIST, value));
  }

  freeSome(_encoding: u32, value: u32, limit: u32): bool {
    return dictionaryFreeSome(value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveDictionary(valuePtr(entry));
  }

  load(_rdbType: u32, version: u32): u64 {
    return loaded(ENCODING_RAW, loadDictionary(version));
  }

  /** A piece is one leaf of the tree, and `place` the next. */
  rewrite(entry: u32): bool {
    const leaf = place == 0 ? treeFirst(largeRoot(valuePtr(entry))) : place;
    for (let i: u32 = 0; i < nodeCount(leaf); i++) writeAdd(entry, leafElement(leaf, i));
    goOnAt(0, leafAfter(leaf));
    return place != 0;
  }

  digest(digest: u32, entry: u32): bool {
    zsetDigest(digest, entry);
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return zsetCheck(entry) ? 0 : 1;
  }
}

function defrag(_encoding: u32, value: u32, cursor: DefragCursor): bool {
  return zsetDefrag(ENCODING_SKIPLIST, value, cursor);
}

export function registerSuggestions(): void {
  registerType<SuggestionsOperations>(TYPE_SUGGESTIONS).defrag = defrag;
  registerModule(TYPE_SUGGESTIONS, MODULE_TYPE, VERSIONS_READ);
}
