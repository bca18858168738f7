/**
 * Lines of the log of a store in files. Each of them says what some process asked
 * for, but the first, which is the table that the file begins with:
 *
 * ```
 * <line break><16 hexadecimal digits of the JSON's SHA-1> <length of the JSON in bytes> <JSON>
 * ```
 *
 * Processes append whenever they like, and may be killed, or the disk be full, in
 * the midst of it. So a line begins with its line break: it stands apart from what
 * somebody else left unfinished. And it says how long it is: it is whole from the
 * moment that its last byte is there, whatever comes behind it.
 */

import { decodeText, fromBytes } from "../../../base/byte_string.ts";
import { sha1 } from "../../../base/sha1.ts";
import { FORMATS, newerFormatText } from "../../topology/formats.ts";
import { NewerStoreError, StoreError, type Transaction } from "../store.ts";
import type { LeaseTerms, TableImage } from "../table.ts";

const FORMAT_VERSION = 1;
const CHECK_DIGITS = 16;
const LINE_BREAK = 10;
const HEAD = /^([0-9a-f]{16}) (\d{1,10}) /;
/** Longest beginning of a line that is no JSON yet. */
const HEAD_BYTES_MAX = CHECK_DIGITS + 12;

const encoder = new TextEncoder();

/** Changes of the store that a process may ask for. */
export type Proposal =
  | { readonly transaction: Transaction }
  | { readonly begin: LeaseTerms }
  /** Id of a lease that is to end. */
  | { readonly end: string }
  /** Nothing behind this line counts: another file goes on from here. */
  | { readonly seal: true };

/** A proposal in the log. */
export interface ProposalRecord {
  /** No other's. */
  readonly id: string;
  /** Revision of the store that its writer knew. */
  readonly known: number;
  readonly wish: Proposal;
}

function encodeLine(record: object): Uint8Array<ArrayBuffer> {
  const json = JSON.stringify(record);
  const bytes = encoder.encode(json);
  return encoder.encode(`\n${checkOf(bytes)} ${bytes.length} ${json}`);
}

function checkOf(bytes: Uint8Array): string {
  return sha1(bytes).toHex().slice(0, CHECK_DIGITS);
}

/** A line for a proposal. */
export function encodeProposal(
  record: ProposalRecord,
): Uint8Array<ArrayBuffer> {
  return encodeLine(record);
}

/** A table as the first line of a file. */
export function encodeImage(image: TableImage): Uint8Array<ArrayBuffer> {
  return encodeLine({ version: FORMAT_VERSION, ...image });
}

/** Lines at the beginning of some bytes. */
export interface LogPart {
  /** Decoded JSON of each that is whole. */
  readonly records: readonly unknown[];
  /** Length of these lines, and of those between them that never will be whole. */
  readonly byteCount: number;
}

/** Takes all lines up to the last one, and that, too, if it is whole. */
export function decodeLines(bytes: Uint8Array): LogPart {
  const records: unknown[] = [];
  let start = 0;
  while (start < bytes.length) {
    const next = bytes.indexOf(LINE_BREAK, start + 1);
    const end = next < 0 ? bytes.length : next;
    const record = decodeLine(bytes.subarray(start + 1, end));
    if (record !== undefined) records.push(record);
    else if (next < 0) break;
    start = end;
  }
  return { records, byteCount: start };
}

function decodeLine(line: Uint8Array): unknown {
  const head = HEAD.exec(fromBytes(line.subarray(0, HEAD_BYTES_MAX)));
  if (head === null) return undefined;
  const [{ length }, check, byteCount] = head;
  const json = line.subarray(length, length + Number(byteCount));
  return json.length === Number(byteCount) && check === checkOf(json)
    ? JSON.parse(decodeText(json) ?? "")
    : undefined;
}

/** The table that a file begins with. Throws {@linkcode StoreError}. */
export function imageOf(record: unknown): TableImage {
  const { version, ...image } = (record ?? {}) as
    & TableImage
    & { readonly version?: number };
  if (version === FORMAT_VERSION) return image;
  if (Number(version) > FORMATS.store) {
    throw new NewerStoreError(newerFormatText("store", Number(version)));
  }
  throw new StoreError(
    version === undefined
      ? "the start of the log is corrupt"
      : `unsupported log format ${version}, written by another version of AiKv`,
  );
}
