/**
 * Exactly-once writes across a kill (docs/internals/formats/aof.md). Each write of the log ends
 * with the replies that members are about to get for it. A successor reads them with the data. It
 * passes on those that a member has missed, and a call without one has certainly changed nothing.
 */

import { fromBytes, toBytes } from "../base/byte_string.ts";
import { frameOf } from "../base/resp/encoder.ts";
import { decode, fieldsOf } from "./codec.ts";
import type { Progress, Welcome } from "./messages.ts";

const PREFIX = "#REPLIES:";
/** A line with so many characters of a record fits an annotation. */
const PIECE_CHARACTERS = 1000;
const END = ".";
/** A member that has missed more than these has its calls in doubt. */
const RECORDS_MAX = 16;
/** The records of at least so many of the latest sessions are kept. */
const SESSIONS_MAX = 1024;

/** What a session has not sent when the log is written. */
export interface JournalRecord {
  readonly session: string;
  /** The sequence number of its first message, or of the next if it has none. */
  readonly first: number;
  /** Encoded `progress` messages. */
  readonly messages: readonly Uint8Array[];
  /** No command of the session has changed data without a reply up to these. */
  readonly isComplete: boolean;
}

/** Makes all earlier records void. */
export const RESET_LINE = `${PREFIX}${END}\r\n`;

/** The annotations of a record, with their ends. */
export function linesOf(record: JournalRecord): string {
  const { session, first, messages, isComplete } = record;
  const frame = frameOf([`${first}`, isComplete ? "1" : "", ...messages]);
  const text = `${session}:${btoa(fromBytes(frame))}${END}`;
  let lines = "";
  for (let at = 0; at < text.length; at += PIECE_CHARACTERS) {
    lines += `${PREFIX}${text.slice(at, at + PIECE_CHARACTERS)}\r\n`;
  }
  return lines;
}

export type Recovery = Pick<Welcome, "missed" | "isConclusive">;

const INCONCLUSIVE: Recovery = { missed: [], isConclusive: false };

/** Collects the latest records of a log, and decodes those that a member asks for. */
export class JournalReader {
  #recent = new Map<string, string[]>();
  #older = new Map<string, string[]>();
  #pieces = "";

  get isEmpty(): boolean {
    return this.#recent.size + this.#older.size === 0;
  }

  /** Takes any annotation. */
  read(line: string): void {
    const isOwn = line.startsWith(PREFIX);
    const text = isOwn ? this.#pieces + line.slice(PREFIX.length, -2) : "";
    const isWhole = text.endsWith(END);
    this.#pieces = isWhole ? "" : text;
    if (text === END) this.clear();
    else if (isWhole) this.#add(text);
  }

  #add(text: string): void {
    const colon = text.indexOf(":");
    const session = text.slice(0, colon);
    const records = this.#recordsOf(session);
    if (records.push(text.slice(colon + 1, -1)) > RECORDS_MAX) records.shift();
    if (this.#recent.set(session, records).size < SESSIONS_MAX) return;
    [this.#older, this.#recent] = [this.#recent, new Map()];
  }

  #recordsOf(session: string): string[] {
    return this.#recent.get(session) ?? this.#older.get(session) ?? [];
  }

  clear(): void {
    [this.#older, this.#recent, this.#pieces] = [new Map(), new Map(), ""];
  }

  /** @param received the last message that the member has got */
  recover(session: string, received: number): Recovery {
    const missed: Progress[] = [];
    let isConclusive = false;
    try {
      for (const text of this.#recordsOf(session)) {
        const [first, complete, ...messages] = fieldsOf(toBytes(atob(text)));
        const next = received + missed.length + 1;
        const skipped = next - Number(fromBytes(first));
        // A message before this record is lost.
        if (!(skipped >= 0)) return { missed, isConclusive: false };
        missed.push(...messages.slice(skipped).map(decode) as Progress[]);
        isConclusive = complete.length > 0;
      }
    } catch {
      return INCONCLUSIVE;
    }
    return { missed, isConclusive };
  }
}
