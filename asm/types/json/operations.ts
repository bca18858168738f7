/** The operations of JSON documents (types/table.ts). */
import { DefragCursor } from "../../base/relocation";
import { ENCODING_PAGED, ENCODING_RAW, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { pagedTree, treeLength } from "../../paged/layout";
import { pagedOperations } from "../../paged/operations";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";
import { RDB_JSON } from "../../rdb/layout";
import { documentType, FORM_AIKV } from "../../rdb/record";
import { loaded, registerModule, registerRdbType, registerType } from "../table";
import { documentFree, documentOf } from "./json";
import { addJsonReadingKernels } from "./lane_read";
import { addJsonWritingKernels } from "./lane_write";
import { jsonPagesNew } from "./paged";
import { pagedDocumentCheck, rewritePaged, savePaged, savePagedPiece, visitsFree } from "./paged_text";
import { decodeDocument } from "./rdb_decode";
import {
  JSON_MODULE,
  JSON_VERSION_CBOR,
  JSON_VERSION_INDEXED,
  JSON_VERSION_TEXT,
  JSON_VERSION_TREE,
  rewriteText,
  saveText,
  saveTextPiece,
} from "./rdb_encode";
import { textCopy, textDefrag, textIsValid, textUsage } from "./rope";
import { TYPE_JSON } from "./tag";

@unmanaged
export class JsonOperations {
  length(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? treeLength(pagedTree(value, 0)) : 0;
  }

  memory(encoding: u32, value: u32): f64 {
    return encoding == ENCODING_PAGED ? pagedUsage(value) : textUsage(value);
  }

  copy(encoding: u32, value: u32): u32 {
    return encoding == ENCODING_PAGED ? pagedCopy(value) : documentOf(textCopy(value));
  }

  freeSome(encoding: u32, value: u32, limit: u32): bool {
    if (encoding == ENCODING_PAGED) {
      visitsFree(value);
      return pagedFreeSome(value, limit);
    }
    documentFree(value);
    return false;
  }

  rdbType(_entry: u32): u32 {
    return documentType(FORM_AIKV);
  }

  save(entry: u32, rdbType: u32): void {
    if (entryIsPaged(entry)) savePaged(valuePtr(entry), rdbType);
    else saveText(valuePtr(entry), rdbType);
  }

  load(rdbType: u32, version: u32): u64 {
    decodeDocument(rdbType, version);
    return loaded(ENCODING_RAW, 0);
  }

  rewrite(entry: u32): bool {
    return entryIsPaged(entry) ? rewritePaged(entry) : rewriteText(entry);
  }

  /** The host adds the text, with its names in order. */
  digest(_digest: u32, _entry: u32): bool {
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    if (entryIsPaged(entry)) return pagedDocumentCheck(valuePtr(entry));
    return textIsValid(valuePtr(entry)) ? 0 : 1;
  }
}

export function registerJson(): void {
  const operations = registerType<JsonOperations>(TYPE_JSON);
  operations.olderRdbType = (_rdbType: u32, form: u32): u32 => documentType(form);
  operations.defrag = (_encoding: u32, text: u32, cursor: DefragCursor): bool => textDefrag(text, 0, cursor);
  const paged = pagedOperations(TYPE_JSON);
  // The host converts documents, because it has the splitter.
  paged.weight = (_entry: u32): f64 => 0;
  paged.create = jsonPagesNew;
  paged.savePiece = (entry: u32, rdbType: u32): bool =>
    entryIsPaged(entry) ? savePagedPiece(entry, rdbType) : saveTextPiece(valuePtr(entry), rdbType);
  registerRdbType(TYPE_JSON, RDB_JSON);
  const versions = 1 << JSON_VERSION_TREE | 1 << JSON_VERSION_INDEXED |
    1 << JSON_VERSION_TEXT | 1 << JSON_VERSION_CBOR;
  registerModule(TYPE_JSON, JSON_MODULE, versions);
  addJsonReadingKernels();
  addJsonWritingKernels();
}
