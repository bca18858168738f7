/** The operations that every type has, for suggestion dictionaries (types/table.ts). */
import { piece, pieceEndsAt } from "../../base/digest_piece";
import { DefragCursor } from "../../base/relocation";
import { digestClear, digestMix, digestXorDigest } from "../../base/sha1";
import { ENCODING_PAGED, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { entryLength } from "../../keyspace/entry_value";
import { BulkLoad } from "../../paged/bulk_load";
import { pagedCheck } from "../../paged/check";
import { pagedRest } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { pagedCopy, pagedUsage } from "../../paged/value";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { loadInParts } from "../../rdb/module_loading";
import { bulk, bulkDouble, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, place } from "../../rewrite/progress";
import { DIGEST_ELEMENT } from "../digest";
import { registerModule, registerType } from "../table";
import { zsetCheck } from "../zset/check";
import { zsetDefrag } from "../zset/defrag";
import { largeUsage, largeWeight } from "../zset/large";
import { zsetCopy } from "../zset/mod";
import { ENCODING_SKIPLIST } from "../zset/tag";
import {
  adopt,
  adoptPaged,
  dictionaryAdd,
  dictionaryFreeSome,
  dictionaryLength,
  pagedDictionaryFreeSome,
  pagedDictionaryNew,
  suggestionPayload,
  suggestionPayloadLength,
  suggestionScore,
  suggestionText,
  suggestionTextLength,
} from "./dictionary";
import { loadDictionaryPart, MODULE_TYPE, savePieceAt, VERSIONS_READ } from "./rdb";
import { TYPE_SUGGESTIONS } from "./tag";
import { walkAll, walkPiece } from "./walk";

function writeAdd(member: u64, entry: u32): void {
  const payloadLength = suggestionPayloadLength(member);
  command(payloadLength == 0 ? 4 : 6);
  bulkWord("FT.SUGADD");
  bulkKey(entry);
  bulk(suggestionText(member), suggestionTextLength(member));
  bulkDouble(<f64>suggestionScore(member));
  if (payloadLength == 0) return;
  bulkWord("PAYLOAD");
  bulk(suggestionPayload(member), payloadLength);
}

const SCORE_TEXT: u32 = <u32>memory.data<u8>([0x30]);

/** Adds a member to a digest as that of a sorted set. */
function digestMember(member: u64, digest: u32): void {
  digestClear(DIGEST_ELEMENT);
  digestMix(DIGEST_ELEMENT, <u32>member, <u32>(member >> 32));
  digestMix(DIGEST_ELEMENT, SCORE_TEXT, 1);
  digestXorDigest(digest, DIGEST_ELEMENT);
}

let digestedRank: u64 = 0;

function digestMemberOfPiece(member: u64, digest: u32): void {
  if (!piece.hasMore && !pieceEndsAt(digestedRank++)) digestMember(member, digest);
}

function bulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  let rank = <u32>progress.place;
  do {
    rank = walkPiece(entry, rank, (member: u64, paged: u32): void => {
      dictionaryAdd(ENCODING_PAGED, paged, member);
    }, paged);
  } while (rank != 0 && !progress.pausesAt(paged, rank));
  return true;
}

@unmanaged
export class SuggestionsOperations {
  length(encoding: u32, value: u32): u32 {
    return dictionaryLength(encoding, value);
  }

  memory(encoding: u32, value: u32): f64 {
    return encoding == ENCODING_PAGED ? pagedUsage(value) : largeUsage(value);
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? adoptPaged(pagedCopy(value)) : adopt(zsetCopy(ENCODING_SKIPLIST, value));
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    return encoding == ENCODING_PAGED ? pagedDictionaryFreeSome(value, limit) : dictionaryFreeSome(value, limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    for (let next = savePieceAt(entry, 0); next != 0;) next = savePieceAt(entry, next);
  }

  load(_rdbType: u32, version: u32): u64 {
    return loadInParts(TYPE_SUGGESTIONS, version);
  }

  rewrite(entry: u32): bool {
    goOnAt(0, walkPiece(entry, place, writeAdd, entry));
    return place != 0;
  }

  digest(digest: u32, entry: u32): bool {
    if (!piece.isBounded) walkAll(entry, digestMember, digest);
    else if (piece.start < entryLength(entry)) {
      digestedRank = piece.start;
      const next = walkPiece(entry, <u32>piece.start, digestMemberOfPiece, digest);
      if (next != 0 && !piece.hasMore) pieceEndsAt(next);
    }
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    return entryIsPaged(entry) ? pagedCheck(valuePtr(entry)) : zsetCheck(entry) ? 0 : 1;
  }
}

function defrag(_encoding: u32, value: u32, cursor: DefragCursor): bool {
  return zsetDefrag(ENCODING_SKIPLIST, value, cursor);
}

export function registerSuggestions(): void {
  registerType<SuggestionsOperations>(TYPE_SUGGESTIONS).defrag = defrag;
  registerModule(TYPE_SUGGESTIONS, MODULE_TYPE, VERSIONS_READ);
  const paged = pagedOperations(TYPE_SUGGESTIONS);
  paged.weight = (entry: u32): f64 => largeWeight(valuePtr(entry));
  paged.create = pagedDictionaryNew;
  paged.bulkLoad = bulkLoad;
  paged.savePiece = (entry: u32, _rdbType: u32): bool => {
    goOnAt(0, savePieceAt(entry, place));
    return place != 0;
  };
  paged.loadPart = loadDictionaryPart;
  paged.loadRest = (paged: u32): u32 => pagedRest(adoptPaged(paged));
}
