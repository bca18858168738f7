/** Decodes the auxiliary data of modules, whose framing the core has checked. */

import { fromBytes } from "../../base/byte_string.ts";
import { MODULE_OPCODE, RdbReader } from "../../base/rdb_fields.ts";
import {
  MODULE_VERSION_BITS,
  type ModuleData,
  moduleTypeName,
} from "../../base/rdb_names.ts";
import type { Core } from "../../core/mod.ts";

/** The types under which RediSearch saves its index definitions and its dictionaries. */
const SEARCH_TYPES = ["ft_index0", "scdtype00"];
/** The most bytes of all compressed strings, once they are expanded. */
const EXPANDED_BYTES_MAX = 64 * 1024 * 1024;

/** The data of the type with this ID, without its values. */
export function undecodedModuleData(id: bigint): ModuleData {
  const version = Number(BigInt.asUintN(MODULE_VERSION_BITS, id));
  return { type: moduleTypeName(id), version, values: undefined };
}

/**
 * Decodes the record behind its opcode. Only RediSearch's values are kept. Returns undefined
 * for a record with no values or only zeros, which a module writes when it holds nothing.
 */
export function decodeModuleData(
  core: Core,
  bytes: Uint8Array<ArrayBuffer>,
): ModuleData | undefined {
  let expandedBytes = 0;
  const reader = new RdbReader(bytes, (packed, length) => {
    expandedBytes += length;
    if (expandedBytes > EXPANDED_BYTES_MAX) throw new RangeError("too long");
    return core.expandLzf(packed, length);
  });
  const data = undecodedModuleData(reader.id());
  const isSearch = SEARCH_TYPES.includes(data.type);
  const values: (number | string)[] = [];
  try {
    // The first value says whether the record stands before the keys or behind them.
    reader.moduleValue(reader.length());
    for (let opcode; (opcode = reader.length()) !== MODULE_OPCODE.end;) {
      if (!isSearch && opcode === MODULE_OPCODE.string) return data;
      const value = reader.moduleValue(opcode);
      if (isSearch) {
        values.push(typeof value === "number" ? value : fromBytes(value));
      } else if (value !== 0) return data;
    }
  } catch (error) {
    if (error instanceof RangeError) return data;
    throw error;
  }
  return values.some((value) => value !== 0) ? { ...data, values } : undefined;
}
