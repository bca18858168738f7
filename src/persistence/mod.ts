/** Data on disk: snapshots, logs and the tables of the LSM store. @module */
export {
  BackgroundExport,
  checkStore,
  KeyStore,
  type Line,
  LocalTables,
  LsmCorruption,
  type LsmEnvironment,
  LsmStore,
  LsmUnusable,
  NAME_AT,
  RemoteTables,
  RenewedTables,
  repairReport,
  repairStore,
  serveTables,
  StoredKeys,
  type TablesInstance,
  WholeFile,
} from "./lsm/mod.ts";
export type {
  CommandOutput,
  LsmStatistics,
  Victim,
  VictimPolicy,
} from "./lsm/mod.ts";
export { StoreUnreadable } from "../keyspace/mod.ts";

export * from "./ledger/mod.ts";
export { blessedKeys } from "./snapshots/blessed.ts";
export {
  FORMS,
  Snapshot,
  SnapshotAborted,
  Snapshots,
} from "./snapshots/snapshot.ts";
export type { RdbForm, SnapshotAccess } from "./snapshots/snapshot.ts";
export type { ReplicationPosition } from "./rdb/bytes.ts";
export type { FrameOptions, RecordOutput } from "./rdb/frame.ts";
export { BareStream, type RdbSink, RdbStream } from "./rdb/stream.ts";
export { RdbFile, removeAbandoned, temporaryName } from "./rdb/file.ts";
export type { RdbFileOptions } from "./rdb/file.ts";
export { fileSource, RdbError, RdbLoad } from "./rdb/load.ts";
export { noData } from "./rdb/no_data.ts";
export type { RdbLoadOptions, RdbSource } from "./rdb/load.ts";
export { lastProblemText } from "../core/mod.ts";
export { MAGIC_BYTES, parseMagic } from "./rdb/signature.ts";
export { BackgroundSave, writeNow } from "./rdb/save.ts";
export type { SaveParts, SnapshotFile, SnapshotOutput } from "./rdb/save.ts";
export * from "./aof/mod.ts";
export {
  declareTypeForms,
  findUnfitKey,
  UnfitKey,
} from "./snapshots/unfit_keys.ts";
export { type StoreFile, SwapFile, TableTransfer } from "./lsm/mod.ts";
export { CURRENT } from "./lsm/mod.ts";
export { LEDGER_FILE } from "./lsm/table_transfer.ts";
export { scanHeader } from "./rdb/header.ts";
export type {
  CatalogKeeper,
  SavedCatalog,
} from "./snapshots/search_catalog.ts";
export { decodeModuleData } from "./rdb/module_data.ts";
export {
  type DiskDemand,
  type DiskState,
  type Medium,
  Watermark,
} from "./watermark.ts";
export { adoptLibraryDirectory, neededOption } from "./library_directory.ts";
export type { Documents } from "./rdb/load.ts";
