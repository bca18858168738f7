/** The promises of docs/operating/persistence.md for the files of one node. */

/** `saved` is `SHUTDOWN SAVE`, and `shutdown` the plain command. */
export type Ending = "saved" | "shutdown" | "kill" | "power";

/** The options on which durability depends, as `config.values` has them. */
export interface Durability {
  readonly storageEngine: string;
  readonly appendonly: boolean;
  readonly appendfsync: string;
  readonly noAppendfsyncOnRewrite: boolean;
  readonly save: readonly unknown[];
}

/** A power cut under `everysec` loses at most two seconds. The rest is for a sync that is under way. */
const EVERYSEC_LOSS_MS = 2_200;

const hasLog = ({ storageEngine, appendonly }: Durability) =>
  storageEngine === "lsm" || appendonly;

/** Each time here is the moment before which all acknowledged writes are in a file. */
export class DiskModel {
  /** The log is complete: the node started with it, or `INFO` has said so. */
  #isLogging = false;
  /** A log may be on the disk, and it takes precedence over the snapshot even if it is stale. */
  #mayHaveLog = false;
  /** This process has turned the log off, so its next snapshot takes precedence. */
  #wasTurnedOff = false;
  #wasLsm = false;
  #syncedMs = 0;
  #savedMs = 0;
  /** The contents of the files since the process ended. Infinity stands for all writes. */
  #left = { logMs: Infinity, snapshotMs: Infinity };

  /** Notes the options of a running node. */
  noteRunning(options: Durability, isRewriting: boolean): void {
    this.#wasTurnedOff = !hasLog(options) &&
      (this.#wasTurnedOff || this.#isLogging);
    this.#isLogging = hasLog(options) && (this.#isLogging || !isRewriting);
    this.#wasLsm = options.storageEngine === "lsm";
    this.#mayHaveLog ||= hasLog(options);
  }

  noteSaved(sentMs: number): void {
    this.#savedMs = sentMs;
    if (this.#wasTurnedOff) this.#mayHaveLog = false;
  }

  /** `WAITAOF` has confirmed a write. */
  noteSynced(sentMs: number): void {
    this.#syncedMs = sentMs;
  }

  /** `BGREWRITEAOF` leaves a log even while `appendonly` is off. */
  noteRewrite(): void {
    this.#wasTurnedOff = false;
    this.#mayHaveLog = true;
  }

  noteLogsRemoved(): void {
    this.#mayHaveLog = false;
  }

  /** @param inForce each set of options that the process has had in its last seconds, the last one last */
  noteEnd(ending: Ending, inForce: readonly Durability[], nowMs: number): void {
    const last = inForce.at(-1)!;
    this.noteRunning(last, true);
    const saves = ending === "saved" ||
      ending === "shutdown" && last.save.length > 0;
    if (saves && this.#wasTurnedOff) this.#mayHaveLog = false;
    const logged = inForce.map((one) => this.#loggedMs(ending, one, nowMs));
    this.#left = {
      logMs: this.#isLogging ? Math.min(...logged) : 0,
      snapshotMs: saves ? Infinity : this.#savedMs,
    };
  }

  #loggedMs(ending: Ending, options: Durability, nowMs: number): number {
    if (ending === "saved" || ending === "shutdown") return Infinity;
    const { appendfsync, noAppendfsyncOnRewrite } = options;
    if (
      ending === "power" && (appendfsync === "no" || noAppendfsyncOnRewrite)
    ) {
      return this.#syncedMs;
    }
    return ending === "power" && appendfsync === "everysec"
      ? Math.max(this.#syncedMs, nowMs - EVERYSEC_LOSS_MS)
      : Infinity;
  }

  /** Returns the moment up to which a start with these options has recovered all writes. */
  noteStart(options: Durability): { keptMs: number; isFromLog: boolean } {
    // The first start of the LSM engine imports what the memory engine would load.
    const readsLog = (this.#wasLsm || options.appendonly) && this.#mayHaveLog;
    const isFromLog = readsLog && this.#isLogging;
    const keptMs = readsLog ? this.#left.logMs : this.#left.snapshotMs;
    this.#isLogging = this.#wasTurnedOff = false;
    this.noteRunning(options, false);
    return { keptMs, isFromLog };
  }
}
