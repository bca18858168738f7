/** Output of the tools: lines that stay, and some at the end that tell how things stand. */

import type { Clock } from "../../base/interfaces.ts";

/** Where the text goes. */
export interface Terminal {
  /** Columns of a terminal on which a line can be written anew; undefined for files and pipes. */
  columns(): number | undefined;
  write(text: string): void;
}

/** Time between two lines where none can be written anew. */
const LINE_MS = 5000;
const CLEAR_LINE = "\r\x1b[K";
const LINE_ABOVE = "\x1b[A";

/** Writes texts to a standard stream. A closed pipe throws nothing, and calls `onClosed`. */
export function writerTo(
  write: (bytes: Uint8Array) => void,
  onClosed: () => void = () => {},
): (text: string) => void {
  return (text) => {
    try {
      write(new TextEncoder().encode(text));
    } catch {
      onClosed();
    }
  };
}

/** Lines that stay, followed by a status that is replaced. */
export class Screen {
  readonly #terminal: Terminal;
  readonly #clock: Clock;
  /** Lines of the last status that stand there. */
  #statusLines = 0;
  #subject = "";
  #toldMs = -Infinity;

  constructor(terminal: Terminal, clock: Clock) {
    this.#terminal = terminal;
    this.#clock = clock;
  }

  /** Writes a line that stays. */
  line(text: string): void {
    this.#terminal.write(`${this.#cleared()}${text}\n`);
    this.#statusLines = 0;
  }

  #cleared(): string {
    return Array(this.#statusLines).fill(CLEAR_LINE).join(LINE_ABOVE);
  }

  /**
   * Replaces the last status, which may have several lines; elsewhere than on a
   * terminal, now and then and with each new subject.
   */
  status(subject: string, text: string): void {
    const columns = this.#terminal.columns();
    if (columns !== undefined) {
      const lines = text.split("\n").map((line) => line.slice(0, columns - 1));
      this.#terminal.write(
        `${this.#cleared() || CLEAR_LINE}${lines.join("\n")}`,
      );
      this.#statusLines = lines.length;
      return;
    }
    const nowMs = this.#clock.monotonicMs();
    if (subject === this.#subject && nowMs - this.#toldMs < LINE_MS) return;
    this.#subject = subject;
    this.#toldMs = nowMs;
    this.line(text);
  }
}
