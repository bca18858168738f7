/** Failures that the backup retries. Each is printed when it begins and when it ends. */

import { ConnectError } from "../../../base/connect_error.ts";
import { LinkLost } from "../../../replication/protocol/mod.ts";
import { ServerError } from "../../common/server.ts";
import { StorageError } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { timeText } from "../words.ts";

/** A problem that lasts is printed again after this long. */
const REMINDER_MS = 60_000;

interface Problem {
  readonly text: string;
  /** Monotonic times. */
  readonly sinceMs: number;
  readonly printedMs: number;
}

/** The current problems by their activities, such as `Reading the log of the server`. */
export class Problems {
  readonly #parts: BackupParts;
  readonly #problems = new Map<string, Problem>();

  constructor(parts: BackupParts) {
    this.#parts = parts;
  }

  /** Prints a line with the time. */
  log(text: string): void {
    const { screen, platform: { clock } } = this.#parts;
    screen.line(`${timeText(clock.nowMs())} ${text}`);
  }

  /** Records a failure of a server or the storage, and throws any other error. */
  note(activity: string, error: unknown): void {
    const isTransient = [ServerError, StorageError, LinkLost, ConnectError]
      .some((kind) => error instanceof kind);
    if (!isTransient) throw error;
    const nowMs = this.#parts.platform.clock.monotonicMs();
    const text = `${activity} failed: ${(error as Error).message}`;
    const known = this.#problems.get(activity);
    const isDue = known === undefined || nowMs - known.printedMs > REMINDER_MS;
    if (isDue) this.log(`${text} (retrying)`);
    this.#problems.set(activity, {
      text,
      sinceMs: known?.sinceMs ?? nowMs,
      printedMs: isDue ? nowMs : known.printedMs,
    });
  }

  /** The activity has succeeded. */
  clear(activity: string): void {
    if (this.#problems.delete(activity)) this.log(`${activity} works again`);
  }

  /** The activity is no longer needed. */
  forget(activity: string): void {
    this.#problems.delete(activity);
  }

  has(activity: string): boolean {
    return this.#problems.has(activity);
  }

  /** A problem that has lasted for this long. */
  lasting(durationMs: number): string | undefined {
    const nowMs = this.#parts.platform.clock.monotonicMs();
    return [...this.#problems.values()]
      .find(({ sinceMs }) => nowMs - sinceMs >= durationMs)?.text;
  }
}
