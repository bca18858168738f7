/**
 * The log that all processes of a store in files share, and the table that it makes.
 *
 * A process that wants a change appends it, as a proposal, and reads on until there: the
 * table as it is at that place decides what becomes of it, for all who read it. So
 * nobody locks anything, and a process that is killed or stopped is in nobody's way.
 *
 * When a file is long, somebody seals it. Nothing behind the seal counts, so that all
 * know the table that the next file begins with, and it does not matter who makes it.
 * The others have the old file open, and read it to its end: they miss nothing.
 */

import type { Random } from "../../../base/interfaces.ts";
import { STORE_LOG_BYTES_MIN } from "../../../base/limits.ts";
import { randomId } from "../../../base/random_id.ts";
import { NewerStoreError, type Outcome, StoreError } from "../store.ts";
import { type Step, StoreTable } from "../table.ts";
import type { LogFile } from "./log_file.ts";
import { type LogFolder, type OpenLog, passOver } from "./log_folder.ts";
import type { Proposal, ProposalRecord } from "./log_record.ts";

/** A file is sealed when it is so many times as long as the table that it begins with. */
const GROWTH_MAX = 4;

/** A proposal of this process, until its outcome is known. */
interface Asked {
  readonly wish: Proposal;
  readonly tell: (outcome: Outcome) => void;
  /** It stands in the file, and its outcome is still to be read there. */
  isWritten: boolean;
}

/** Appends this process's proposals to the log, and applies those of all processes in order. */
export class SharedLog {
  readonly #folder: LogFolder;
  readonly #random: Random;
  /** Length up to which a file is never sealed. */
  readonly #bytesMin: number;
  /** The log as far as it has been read. All of it is on the disk. */
  readonly table = new StoreTable();
  #file: LogFile | undefined = undefined;
  /** Number of that file; 0 without one. */
  #number = 0;
  /** That file has been read up to its seal. */
  #isSealed = false;
  /** By their ids: proposals that wait for a turn, and those of this turn. */
  #waiting = new Map<string, Asked>();
  #served = new Map<string, Asked>();
  /** Resolves when the turns up to now are over. */
  #last: Promise<void> = Promise.resolve();
  /** A turn that has not begun yet. */
  #next: Promise<void> | undefined = undefined;
  #isClosed = false;

  constructor(
    folder: LogFolder,
    random: Random,
    bytesMin = STORE_LOG_BYTES_MIN,
  ) {
    this.#folder = folder;
    this.#random = random;
    this.#bytesMin = bytesMin;
  }

  get number(): number {
    return this.#number;
  }

  /**
   * Resolves when the table has all that had been written before the call. Rejects
   * with {@linkcode StoreError}.
   */
  catchUp(): Promise<void> {
    this.#next ??= this.#inTurn(() => {
      this.#next = undefined;
      return this.#advance();
    });
    return this.#next;
  }

  /** Never rejects. */
  ask(wish: Proposal): Promise<Outcome> {
    return new Promise((tell) => {
      const id = randomId(this.#random);
      this.#waiting.set(id, { wish, tell, isWritten: false });
      // If that fails, the outcome says so.
      this.catchUp().catch(passOver);
    });
  }

  /**
   * Notices that files have been removed, perhaps by somebody who cleans up folders
   * for temporary files, and puts them back. Rejects with `FileError` or {@linkcode StoreError}.
   */
  inspect(): Promise<void> {
    return this.#inTurn(async () => {
      const number = this.#number;
      const isFollowed = number > 0 && this.#folder.pollLast() > number;
      await this.#advance();
      if (this.#number !== number || this.#isSealed) return;
      // Followed without a seal: while some went on with a log that had been removed,
      // somebody found none, and began another. The higher number wins.
      if (isFollowed) this.#drop();
      else if (!this.#file!.isNamed) await this.#writeSeal();
      else return;
      await this.#advance();
    });
  }

  close(): Promise<void> {
    return this.#inTurn(() => {
      this.#isClosed = true;
      this.#drop();
      return Promise.resolve();
    });
  }

  #inTurn(act: () => Promise<void>): Promise<void> {
    const turn = this.#last.then(act);
    this.#last = turn.catch(() => {});
    return turn;
  }

  // ------------------------------------------------------------- one file

  /** Writes what has been asked for, and reads to the end of the log. */
  async #advance(): Promise<void> {
    this.#served = this.#waiting;
    this.#waiting = new Map();
    try {
      if (this.#isClosed) throw new StoreError("the store is closed");
      do {
        while (this.#file === undefined || this.#isSealed) {
          if (!await this.#goOn()) return;
        }
        const isWriter = this.#served.size > 0;
        await this.#write();
        await this.#read();
        if (isWriter && this.#isLong) {
          // On a full disk it has to go on.
          await this.#writeSeal().catch(passOver);
          await this.#read();
        }
      } while (this.#served.size > 0 || this.#isSealed);
    } catch (error) {
      const { message: reason } = this.#folder.errorOf(error);
      for (const { isWritten, tell } of this.#served.values()) {
        tell({ kind: isWritten ? "unknown" : "refused", reason });
      }
      throw error instanceof NewerStoreError ? error : new StoreError(reason);
    }
  }

  async #write(): Promise<void> {
    for (const [id, asked] of this.#served) {
      if (asked.isWritten) continue;
      const { wish, tell } = asked;
      try {
        await this.#file!.write({ id, known: this.table.revision, wish });
        asked.isWritten = true;
      } catch (error) {
        this.#served.delete(id);
        const { message: reason } = this.#folder.errorOf(error);
        tell({ kind: "refused", reason });
      }
    }
  }

  async #read(): Promise<void> {
    const file = this.#file!;
    try {
      this.#take(await file.read());
    } catch (error) {
      if (!file.isDoubtful) throw error;
      // The next file is to hold what the disk may lack of this one.
      await this.#writeSeal();
      await this.#goOn(file.readUnsynced());
    }
  }

  #writeSeal(): Promise<void> {
    const id = randomId(this.#random);
    const known = this.table.revision;
    return this.#file!.write({ id, known, wish: { seal: true } });
  }

  /** Applies lines that are on the disk, and tells the outcomes of those that are its own. */
  #take(records: readonly ProposalRecord[]): void {
    try {
      this.#isSealed = replay(this.table, records, (id, outcome) => {
        this.#served.get(id)?.tell(outcome);
        this.#served.delete(id);
      });
    } catch (error) {
      this.#drop();
      throw error;
    }
    for (const asked of this.#served.values()) {
      if (asked.isWritten && !this.#isSealed) {
        throw new StoreError("a record written to the log is missing from it");
      }
      // Behind the seal nobody will ever take it.
      asked.isWritten = false;
    }
  }

  get #isLong(): boolean {
    const { lengthBytes, imageBytes } = this.#file!;
    return !this.#isSealed &&
      lengthBytes > Math.max(this.#bytesMin, GROWTH_MAX * imageBytes);
  }

  #drop(): void {
    this.#file?.close();
    this.#file = undefined;
    this.#number = 0;
    this.#isSealed = false;
  }

  // -------------------------------------------------------- one after another

  /**
   * Goes on with the next file, and makes it if need be; at first with the last one.
   * Resolves to false if there can be none for now, and nobody needs one.
   * @param rest lines of this file that the disk may lack
   */
  async #goOn(rest: readonly ProposalRecord[] = []): Promise<boolean> {
    const end = new StoreTable(this.table.image());
    replay(end, rest, () => {});
    let next: OpenLog;
    try {
      next = await this.#folder.openAfter(this.#number, end.image());
    } catch (error) {
      // The disk may be full. As long as there is no other file, nothing can be new.
      const isRead = this.#isSealed && this.#served.size === 0;
      if (isRead && this.#folder.last <= this.#number) return false;
      throw error;
    }
    if (rest.length > 0) this.#take(rest);
    this.#follow(next);
    return true;
  }

  #follow({ file, number, records }: OpenLog): void {
    // Behind the seal of the file before, its table is nothing new.
    const [now, then] = [this.table.image(), file.image].map((image) =>
      JSON.stringify(image)
    );
    if (now !== then) this.table.load(file.image);
    this.#drop();
    this.#file = file;
    this.#number = number;
    this.#take(records);
  }
}

/**
 * Applies lines up to a seal; returns whether there is one.
 * @param tell hears what has become of each
 */
function replay(
  table: StoreTable,
  records: readonly ProposalRecord[],
  tell: (id: string, outcome: Outcome) => void,
): boolean {
  for (const { id, known, wish } of records) {
    if (table.revision < known) {
      throw new StoreError(
        `the log is corrupt: changes up to revision ${known} are missing`,
      );
    }
    if ("seal" in wish) return true;
    const step = planOf(table, wish);
    if (typeof step === "string") {
      tell(id, { kind: "refused", reason: step });
    } else {
      table.apply(step);
      tell(id, { kind: "done", revision: step.revision });
    }
  }
  return false;
}

function planOf(
  table: StoreTable,
  wish: Exclude<Proposal, { readonly seal: true }>,
): Step | string {
  if ("transaction" in wish) return table.planCommit(wish.transaction);
  return "begin" in wish
    ? table.planBeginning(wish.begin)
    : table.planEnd(wish.end);
}
