/** The LSM store. */

export { restore } from "./backup.ts";
export { type CheckResult, checkStore, type Progress } from "./check.ts";
export { LsmCorruption, LsmUnusable } from "./errors.ts";
export {
  BackgroundExport,
  type CommandOutput,
  type ExportParts,
  WholeFile,
} from "./export.ts";
export { KeyStore } from "./key_store.ts";
export { LocalTables, type Pause } from "./local_tables.ts";
export { DEFAULT_OPTIONS, type LsmOptions } from "./options.ts";
export type { RecoveryReport } from "./recovery.ts";
export { type Line, RemoteTables, serveTables } from "./remote_tables.ts";
export { RenewedTables, type TablesInstance } from "./renewed_tables.ts";
export { type RepairResult, repairStore } from "./repair.ts";
export { repairReport } from "./repair_report.ts";
export type { Entry, Scan } from "./scan.ts";
export type { LsmStatistics } from "./statistics.ts";
export { type Batch, type LsmEnvironment, LsmStore } from "./store.ts";
export { decodeMark, encodeMark } from "./mark.ts";
export type { Mark, StoredDatabase } from "./mark.ts";
export {
  allTimesRange,
  type KeyRange,
  NAME_AT,
  SERVER_SPACE,
  serverKey,
  spaceRange,
  TIME_NAME_AT,
  timeOf,
} from "./spaces.ts";
export { StoredKeys } from "./stored_keys.ts";
export { type StoreFile, TableTransfer } from "./table_transfer.ts";
export type { TableWorker } from "./table_worker.ts";
export type { Victim, VictimPolicy } from "./victims.ts";
export { SwapFile } from "./swap_file.ts";
export { CURRENT } from "./names.ts";
export { MissQueue } from "./miss_queue.ts";
export { StoredPageFiles } from "./page_files.ts";
