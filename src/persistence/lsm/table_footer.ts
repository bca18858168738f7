/** The end of a table's file, by which it can be read without a manifest. */

import type { Files } from "../../base/interfaces.ts";
import {
  LSM_FOOTER_BYTES,
  LSM_FORMAT_VERSION,
  LSM_PROPERTIES_BYTES,
  LSM_TABLE_MAGIC,
  type LsmCore,
} from "../../core/mod.ts";
import type { BlockFiles } from "./block_files.ts";
import { ByteReader } from "./byte_codec.ts";
import { HEAT_SCAN } from "./codes.ts";
import { LsmCorruption } from "./errors.ts";
import { tableName } from "./names.ts";
import type { TableInfo } from "./table_info.ts";

/**
 * Reads a table's description from its own file. Throws `LsmCorruption` when the footer
 * or the properties are not sound, `FileError` when it cannot be read.
 */
export function readTableFile(
  files: Files,
  directory: string,
  number: number,
  core: LsmCore,
  blocks: BlockFiles,
): TableInfo {
  const name = tableName(number);
  const file = files.openPositioned(`${directory}/${name}`);
  let fileBytes: number;
  const footer = new Uint8Array(LSM_FOOTER_BYTES);
  try {
    fileBytes = file.stat().sizeBytes;
    if (fileBytes < LSM_FOOTER_BYTES) {
      throw new LsmCorruption(name, 0, "too short to be an SSTable");
    }
    file.readAt(footer, fileBytes - LSM_FOOTER_BYTES);
  } finally {
    file.close();
  }
  const at = fileBytes - LSM_FOOTER_BYTES;
  const view = new DataView(footer.buffer);
  if (view.getBigUint64(40, true) !== LSM_TABLE_MAGIC) {
    throw new LsmCorruption(name, at, "invalid SSTable footer");
  }
  if (view.getUint32(36, true) !== core.crc32c(footer.subarray(0, 36))) {
    throw new LsmCorruption(name, at, "footer checksum mismatch");
  }
  const format = view.getUint32(28, true);
  if (format < 1 || format > LSM_FORMAT_VERSION) {
    throw new LsmCorruption(name, at, "unsupported format version");
  }
  if (view.getUint32(24, true) !== number) {
    throw new LsmCorruption(
      name,
      at,
      `the footer belongs to SSTable ${view.getUint32(24, true)}`,
    );
  }
  const handles = {
    filterOffset: view.getUint32(0, true),
    filterStored: view.getUint32(4, true),
    filterProbes: view.getUint32(32, true),
    indexOffset: view.getUint32(8, true),
    indexStored: view.getUint32(12, true),
  };
  const offset = view.getUint32(16, true);
  const stored = view.getUint32(20, true);
  const block = blocks.loadNow(number, offset, stored, HEAT_SCAN);
  const bytes = core.bytes(
    core.x.blockData(block),
    core.x.blockBytesOf(block),
  );
  core.x.cacheUnpin(block);
  try {
    return { ...handles, ...readProperties(bytes), format, fileBytes, number };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new LsmCorruption(name, offset, "invalid SSTable properties");
  }
}

function readProperties(bytes: Uint8Array) {
  const properties = new ByteReader(bytes);
  properties.u32(); // the table's number
  const counts = {
    dropsApplied: properties.u32(),
    epochFrom: properties.u64(),
    epochTo: properties.u64(),
    entries: properties.u64(),
    tombstones: properties.u64(),
    keyBytes: properties.u64(),
    valueBytes: properties.u64(),
  };
  properties.u32(); // data blocks
  const firstLength = properties.u32();
  const lastLength = properties.u32();
  const fingerprintPartitions = properties.u32();
  if (bytes.length !== LSM_PROPERTIES_BYTES + firstLength + lastLength) {
    throw new RangeError("length");
  }
  const lastAt = LSM_PROPERTIES_BYTES + firstLength;
  const first = bytes.slice(LSM_PROPERTIES_BYTES, lastAt);
  return { ...counts, fingerprintPartitions, first, last: bytes.slice(lastAt) };
}
