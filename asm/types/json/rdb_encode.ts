/** Documents as values of RedisJSON's module type. */
import {
  putModuleEnd,
  putModuleId,
  putModuleString,
} from "../../rdb/module_value";

/** The name of the type, and the versions of its encoding (rdb_decode.ts). */
export const JSON_MODULE: string = "ReJSON-RL";
export const JSON_VERSION_TREE: u32 = 0;
export const JSON_VERSION_INDEXED: u32 = 2;
export const JSON_VERSION_TEXT: u32 = 3;
export const JSON_VERSION_CBOR: u32 = 4;

/** Writes the text of a document, which the host has made. */
export function putModuleDocument(text: u32, length: u32): void {
  putModuleId(JSON_MODULE, JSON_VERSION_TEXT);
  putModuleString(text, length);
  putModuleEnd();
}
