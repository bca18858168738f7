/**
 * The records of cross-shard transactions, and the commands that carry them
 * (docs/internals/formats/ledger.md):
 *
 *   REPLCONF capa aikv:txn capa "prepared ID ANCHOR DECIDER SLOTS" capa REDO
 *   REPLCONF capa aikv:txn capa "committed ID"
 *   REPLCONF capa aikv:txn capa "aborted ID"
 *   REPLCONF capa aikv:txn capa "decided ID ANCHOR PARTICIPANTS"
 *   REPLCONF capa aikv:txn capa "forgotten ID ID …"
 *
 * Other servers skip capabilities that they do not know. No word can be a real one,
 * because a summary begins with its kind and a redo log with `*`.
 */

import { joinIntegers } from "../../base/integer_list.ts";
import { fromBytes } from "../../base/byte_string.ts";
import { SLOT_COUNT } from "../../core/mod.ts";
import {
  CANONICAL,
  CommandParser,
  commandsOf,
} from "../../base/resp/commands.ts";
import { commandPieces } from "../../base/resp/encoder.ts";

/** The capability that marks a record. */
export const LEDGER_CAPABILITY = "aikv:txn";
/** The largest redo log of one participant. */
export const REDO_BYTES_MAX: number = 256 * 1024 * 1024;

/** A participant has promised to apply its redo log if the transaction commits. */
export interface PreparedRecord {
  /** 1 to 128 printable ASCII characters, without spaces. */
  readonly id: string;
  /** A slot that addresses this shard. */
  readonly anchor: number;
  /** The anchor of the shard that decides. */
  readonly decider: number;
  /** The slots that stay locked until the record is resolved. */
  readonly slots: readonly number[] | "all";
  /** RESP commands, beginning with SELECT. It must not be a view of the core's memory. */
  readonly redo: Uint8Array;
}

/** The decider has committed a transaction that some participant may yet ask about. */
export interface DecidedRecord {
  readonly id: string;
  readonly anchor: number;
  /** The anchors of the participants. */
  readonly participants: readonly number[];
}

/** How a prepared transaction ends. */
export type Outcome = "committed" | "aborted";

/** One change of the ledger. */
export type LedgerEntry =
  | { readonly kind: "prepared"; readonly record: PreparedRecord }
  | { readonly kind: "decided"; readonly record: DecidedRecord }
  | { readonly kind: Outcome; readonly id: string }
  | { readonly kind: "forgotten"; readonly ids: readonly string[] };

/** Bytes that should hold transaction records do not. */
export class LedgerCorruption extends Error {
  override readonly name = "LedgerCorruption";

  constructor(problem: string) {
    super(`corrupt transaction record: ${problem}`);
  }
}

const ID = /^[!-~]{1,128}$/;
const SLOT = /^(0|[1-9]\d{0,4})$/;
const SELECT = /^\*2\r\n\$6\r\nselect\r\n/i;
const SELECT_BYTES = 16;
/** Stands for a list without slots. */
const NO_SLOTS = "-";

/** Whether a text can be the ID of a transaction. */
export function isTransactionId(text: string): boolean {
  return ID.test(text);
}

/** Whether bytes are a redo log: whole commands, of which the first is SELECT. */
export function isRedoLog(redo: Uint8Array): boolean {
  if (redo.length > REDO_BYTES_MAX) return false;
  if (!SELECT.test(fromBytes(redo.subarray(0, SELECT_BYTES)))) return false;
  const parser = new CommandParser(CANONICAL);
  while (parser.end < redo.length) {
    if (!parser.parse(redo, parser.end, redo.length)) return false;
  }
  return true;
}

function listText(slots: readonly number[] | "all"): string {
  return slots === "all" ? slots : joinIntegers(slots, ",") || NO_SLOTS;
}

function summaryOf(entry: LedgerEntry): string {
  switch (entry.kind) {
    case "prepared": {
      const { id, anchor, decider, slots } = entry.record;
      return `prepared ${id} ${anchor} ${decider} ${listText(slots)}`;
    }
    case "decided": {
      const { id, anchor, participants } = entry.record;
      return `decided ${id} ${anchor} ${listText(participants)}`;
    }
    case "forgotten":
      return `forgotten ${entry.ids.join(" ")}`;
    default:
      return `${entry.kind} ${entry.id}`;
  }
}

/** The command that carries an entry. */
export function encodeEntry(entry: LedgerEntry): (string | Uint8Array)[] {
  const words: (string | Uint8Array)[] = [
    "REPLCONF",
    "capa",
    LEDGER_CAPABILITY,
    "capa",
    summaryOf(entry),
  ];
  if (entry.kind === "prepared") words.push("capa", entry.record.redo);
  return words;
}

function parseId(text: string): string {
  if (!isTransactionId(text)) throw new LedgerCorruption("invalid ID");
  return text;
}

function parseSlot(text: string): number {
  if (SLOT.test(text) && Number(text) < SLOT_COUNT) return Number(text);
  throw new LedgerCorruption("invalid slot");
}

function parseList(text: string): number[] {
  return text === NO_SLOTS ? [] : text.split(",").map(parseSlot);
}

function isWord(bytes: Uint8Array | undefined, word: string): boolean {
  return bytes?.length === word.length && fromBytes(bytes) === word;
}

/** Whether a command claims to carry an entry. */
function isEntry(words: readonly Uint8Array[]): boolean {
  return isWord(words[2], LEDGER_CAPABILITY) && isWord(words[0], "REPLCONF");
}

/**
 * The entry that a command carries. Its redo log is the word itself, not a copy.
 * Throws {@linkcode LedgerCorruption}.
 */
export function decodeEntry(words: readonly Uint8Array[]): LedgerEntry {
  const isFramed = words.length >= 5 && isEntry(words) &&
    words.every((word, index) => index % 2 === 0 || isWord(word, "capa"));
  if (!isFramed) throw new LedgerCorruption("invalid framing");
  const [kind, ...fields] = fromBytes(words[4]).split(" ");
  if (words.length !== (kind === "prepared" ? 7 : 5)) {
    throw new LedgerCorruption("wrong number of arguments");
  }
  if (kind === "prepared" && fields.length === 4) {
    if (!isRedoLog(words[6])) throw new LedgerCorruption("invalid redo log");
    const record: PreparedRecord = {
      id: parseId(fields[0]),
      anchor: parseSlot(fields[1]),
      decider: parseSlot(fields[2]),
      slots: fields[3] === "all" ? "all" : parseList(fields[3]),
      redo: words[6],
    };
    return { kind, record };
  }
  if (kind === "decided" && fields.length === 3) {
    const record: DecidedRecord = {
      id: parseId(fields[0]),
      anchor: parseSlot(fields[1]),
      participants: parseList(fields[2]),
    };
    return { kind, record };
  }
  if ((kind === "committed" || kind === "aborted") && fields.length === 1) {
    return { kind, id: parseId(fields[0]) };
  }
  if (kind === "forgotten" && fields.length > 0) {
    return { kind, ids: fields.map(parseId) };
  }
  throw new LedgerCorruption("unknown kind or wrong number of fields");
}

/** An entry as RESP, in pieces that share its redo log. */
export function entryBytes(entry: LedgerEntry): Uint8Array[] {
  return commandPieces(encodeEntry(entry));
}

/**
 * The entries of a ledger in a snapshot, whose redo logs are views of `state`.
 * Throws {@linkcode LedgerCorruption}.
 */
export function decodeLedger(state: Uint8Array): LedgerEntry[] {
  const commands = commandsOf(state);
  if (commands === undefined) throw new LedgerCorruption("invalid RESP");
  return commands.map((words) => {
    const entry = decodeEntry(words);
    if (entry.kind === "prepared" || entry.kind === "decided") return entry;
    throw new LedgerCorruption(`'${entry.kind}' in a snapshot`);
  });
}
