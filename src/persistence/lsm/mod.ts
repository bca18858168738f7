/** The LSM store. */

export { checkStore, type Progress } from "./check.ts";
export { LsmCorruption, LsmUnusable } from "./errors.ts";
export { BackgroundExport, type CommandOutput, WholeFile } from "./export.ts";
export { KeyStore } from "./key_store.ts";
export { LocalTables, type Pause } from "./local_tables.ts";
export type { LsmOptions } from "./options.ts";
export { type Line, RemoteTables, serveTables } from "./remote_tables.ts";
export { RenewedTables, type TablesInstance } from "./renewed_tables.ts";
export { repairStore } from "./repair.ts";
export { repairReport } from "./repair_report.ts";
export type { Entry, Scan } from "./scan.ts";
export type { LsmStatistics } from "./statistics.ts";
export { type Batch, type LsmEnvironment, LsmStore } from "./store.ts";
export { decodeMark, type Mark } from "./mark.ts";
export {
  allTimesRange,
  type KeyRange,
  NAME_AT,
  serverKey,
  TIME_NAME_AT,
  timeOf,
} from "./spaces.ts";
export { StoredKeys } from "./stored_keys.ts";
export { type StoreFile, TableTransfer } from "./table_transfer.ts";
export type { TableWorker } from "./table_worker.ts";
export type { Victim, VictimPolicy } from "./victims.ts";
export { SwapFile } from "./swap_file.ts";
export { CURRENT } from "./names.ts";
export { StoredPageFiles } from "./page_files.ts";
