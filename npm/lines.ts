/** The lines of a log that arrives in pieces. */

import type { ErrorCode } from "./aikv.d.ts";
import { type Failure, failure } from "../src/sharing/errors.ts";

const LOG_LINES_KEPT = 20;

/** The last lines of a log, which explain an error. */
export class LogTail {
  readonly #lines: string[] = [];

  /** The lines of a server with a `logfile` do not come here. */
  constructor(logfile: unknown) {
    if (logfile) this.add(`Its log is in ${logfile}`);
  }

  add(line: string): void {
    if (this.#lines.push(line) > LOG_LINES_KEPT) this.#lines.shift();
  }

  /** The lines, each after a line feed. */
  get text(): string {
    return this.#lines.map((line) => `\n${line}`).join("");
  }

  /** An error that says what happened, followed by the lines. */
  failure(code: ErrorCode, what: string): Failure {
    return failure(code, `AiKv ${what}${this.text}`);
  }
}

/** Makes lines of the bytes that come. */
export function lines(
  note: (line: string) => void,
): (bytes: Uint8Array) => void {
  const decoder = new TextDecoder();
  let rest = "";
  return (bytes) => {
    const pieces = (rest + decoder.decode(bytes, { stream: true })).split("\n");
    rest = pieces.pop()!;
    for (const line of pieces) note(line);
  };
}
