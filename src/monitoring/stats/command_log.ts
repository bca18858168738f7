/**
 * Logs of the latest commands that took longer than a threshold, or were larger, or
 * had larger replies.
 */

/** One command of a log. */
export interface CommandLogEntry {
  readonly id: number;
  /** Seconds of Unix time. */
  readonly time: number;
  /** Microseconds that it took, or bytes of the request or the reply. */
  readonly amount: number;
  /** Byte strings, shortened. */
  readonly args: readonly string[];
  /** Arguments there were, with the name. */
  readonly argumentCount: number;
  readonly clientAddress: string;
  readonly clientName: string;
  /** Of a slow command: CPU time that it took at most; 0: not measured. */
  readonly cpuMicroseconds: number;
}

/** Reads the arguments of the command that is logged. */
export interface LoggedArguments {
  readonly count: number;
  length(index: number): number;
  /** The first `max` bytes of an argument. */
  text(index: number, max: number): string;
}

/** A command to be logged. */
export interface LoggedCommand
  extends Omit<CommandLogEntry, "id" | "args" | "argumentCount"> {
  readonly args: LoggedArguments;
}

/** How much of a command an entry keeps; all logs share it. */
export interface EntryLimits {
  /** `slowlog-entry-max-argc` */
  argumentsMax: number;
  /** `slowlog-entry-max-string-len` */
  argumentBytesMax: number;
}

/** One log. Adding is O(1) however long it may grow. */
export class CommandLog {
  maxLength = 128;
  readonly #limits: EntryLimits;
  /** Oldest first; those before `#start` have been dropped. */
  #entries: (CommandLogEntry | undefined)[] = [];
  #start = 0;
  #nextId = 0;

  constructor(limits: EntryLimits) {
    this.#limits = limits;
  }

  /** How many commands it holds. */
  get length(): number {
    return this.#entries.length - this.#start;
  }

  /** The latest commands, newest first. */
  latest(count: number): CommandLogEntry[] {
    const first = Math.max(this.#start, this.#entries.length - count);
    return (this.#entries.slice(first) as CommandLogEntry[]).reverse();
  }

  /** Adds a command; drops the oldest beyond the maximum length. */
  add(command: LoggedCommand): void {
    // Not even an id is spent on what is not kept.
    if (this.maxLength === 0) return this.trim();
    this.#entries.push({
      ...command,
      id: this.#nextId++,
      args: shorten(command.args, this.#limits),
      argumentCount: command.args.count,
    });
    this.trim();
  }

  /** Drops what is beyond the maximum length. */
  trim(): void {
    while (this.length > this.maxLength) {
      this.#entries[this.#start++] = undefined;
    }
    if (this.#start > 32 && this.#start * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#start);
      this.#start = 0;
    }
  }

  /** Forgets all; the ids go on. */
  reset(): void {
    this.#entries = [];
    this.#start = 0;
  }
}

/** The logs of a server. */
export class CommandLogs {
  readonly limits: EntryLimits = { argumentsMax: 32, argumentBytesMax: 128 };
  readonly slow = new CommandLog(this.limits);
  readonly largeRequests = new CommandLog(this.limits);
  readonly largeReplies = new CommandLog(this.limits);
}

function shorten(
  args: LoggedArguments,
  { argumentsMax, argumentBytesMax }: EntryLimits,
): string[] {
  const kept = Math.min(args.count, argumentsMax);
  const result: string[] = [];
  for (let i = 0; i < kept; i++) {
    if (kept !== args.count && i === kept - 1) {
      result.push(`... (${args.count - kept + 1} more arguments)`);
      break;
    }
    const length = args.length(i);
    const text = args.text(i, argumentBytesMax);
    result.push(
      length > argumentBytesMax
        ? `${text}... (${length - argumentBytesMax} more bytes)`
        : text,
    );
  }
  return result;
}
