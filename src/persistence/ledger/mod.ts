/** The ledger of cross-shard transactions (docs/internals/formats/ledger.md). @module */
export { entryInFrame, isEntryInFrame } from "./frame.ts";
export { TransactionLedger } from "./ledger.ts";
export {
  type DecidedRecord,
  decodeEntry,
  decodeLedger,
  LEDGER_CAPABILITY,
  LedgerCorruption,
  type LedgerEntry,
  type Outcome,
  type PreparedRecord,
  REDO_BYTES_MAX,
} from "./record.ts";
