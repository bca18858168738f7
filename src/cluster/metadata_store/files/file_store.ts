/**
 * A store in a folder, for nodes that run on one machine: nothing to install, and
 * nothing that must run. Any process may be killed or stopped at any moment.
 */

import type {
  DirectoryWatch,
  Files,
  Random,
} from "../../../base/interfaces.ts";
import type { SetTimer } from "../../../base/platform.ts";
import { setTimer } from "../../../base/sleep.ts";
import { randomId } from "../../../base/random_id.ts";
import { KeptLeases } from "../kept_lease.ts";
import {
  assertTransaction,
  type Lease,
  type Outcome,
  type Reading,
  type Store,
  StoreError,
  type Transaction,
  type Watch,
  type Watcher,
} from "../store.ts";
import { Heartbeats } from "./heartbeats.ts";
import { type FolderParts, LogFolder, passOver } from "./log_folder.ts";
import { SharedLog } from "./shared_log.ts";

/** Time between two looks at leases, and at the files being there. */
const LOOK_MS = 1000;
/** Time between two looks for changes where the system does not tell of them. */
const POLL_MS = 10;

/** Parts of the world that a store in files needs. */
export interface FileStoreParts extends FolderParts {
  /** Length up to which a log is never replaced by a shorter one. */
  readonly logBytesMin?: number;
  /** For periodic work; the runtime's timers by default. */
  readonly setTimer?: SetTimer;
}

/** The cluster store on a log in a shared folder. */
export class FileStore implements Store {
  readonly #path: string;
  readonly #files: Files;
  readonly #random: Random;
  readonly #log: SharedLog;
  readonly #heartbeats: Heartbeats;
  readonly #setTimer: SetTimer;
  readonly #leases = new KeptLeases({
    setTimer: (callback, delayMs) => this.#setTimer(callback, delayMs),
    renew: (id) => this.#renew(id),
    release: async (id) => {
      await this.#log.ask({ end: id });
    },
  });
  readonly #watches = new Set<Watch>();
  /** Watches that begin when the log can be read. */
  #toBegin: (() => void)[] = [];
  /** Says that others may have written. */
  #news: DirectoryWatch | undefined = undefined;
  /** Number of the log's file when that began. */
  #newsSince = 0;
  #cancelLook: (() => void) | undefined = undefined;
  #isClosed = false;

  constructor(path: string, parts: FileStoreParts) {
    const { files, random, logBytesMin } = parts;
    this.#path = path;
    this.#setTimer = parts.setTimer ?? setTimer;
    this.#files = files;
    this.#random = random;
    this.#log = new SharedLog(new LogFolder(path, parts), random, logBytesMin);
    this.#heartbeats = new Heartbeats(files, path, LOOK_MS);
    this.#look();
  }

  async read(prefix: string): Promise<Reading> {
    await this.#log.catchUp();
    return this.#log.table.read(prefix);
  }

  async commit(transaction: Transaction): Promise<Outcome> {
    assertTransaction(transaction);
    try {
      await this.#log.catchUp();
    } catch (error) {
      passOver(error);
      return { kind: "refused", reason: (error as StoreError).message };
    }
    // Without an effect, it needs no place in the log.
    const step = this.#log.table.planCommit(transaction);
    if (typeof step === "string") return { kind: "refused", reason: step };
    if (step.changes.length === 0) {
      return { kind: "done", revision: step.revision };
    }
    return await this.#log.ask({ transaction });
  }

  watch(prefix: string, after: number, watcher: Watcher): Watch {
    let source: Watch | undefined = undefined;
    const watch = {
      close: () => {
        this.#watches.delete(watch);
        source?.close();
      },
    };
    this.#watches.add(watch);
    this.#whenRead(() => {
      if (!this.#watches.has(watch)) return;
      source = this.#log.table.watch(prefix, after, {
        onCommit: (commit) => watcher.onCommit(commit),
        onForgotten: () => {
          watch.close();
          watcher.onForgotten();
        },
      });
    });
    return watch;
  }

  /** Until the log has been read, nobody could say what happened after a revision. */
  #whenRead(begin: () => void): void {
    this.#log.catchUp().then(begin, (error) => {
      passOver(error);
      this.#toBegin.push(begin);
    });
  }

  async openLease(ttlMs: number, onEnded: () => void): Promise<Lease> {
    const id = randomId(this.#random);
    const signs = this.#heartbeats.ids;
    const outcome = await this.#log.ask({ begin: { id, ttlMs } });
    if (outcome.kind !== "done") throw new StoreError(outcome.reason);
    // A lease is in the log before it gives signs, so that these are of old ones.
    const { leases } = this.#log.table;
    this.#heartbeats.remove(signs.filter((each) => !leases.has(each)));
    return this.#leases.keep(id, ttlMs, onEnded);
  }

  #renew(id: string): Promise<boolean> {
    const isThere = this.#log.table.leases.has(id);
    if (isThere) this.#heartbeats.beat(id);
    return Promise.resolve(isThere);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelLook?.();
    this.#news?.close();
    for (const watch of [...this.#watches]) watch.close();
    this.#leases.abandon();
    await this.#log.close();
  }

  // --------------------------------------------------------------- looking

  /** Ends the leases of those who are gone, and repairs what others have removed. */
  async #look(): Promise<void> {
    try {
      await this.#log.inspect();
      this.#listen();
      for (const begin of this.#toBegin.splice(0)) begin();
      const { leases } = this.#log.table;
      for (const id of this.#heartbeats.look(leases.values())) {
        await this.#log.ask({ end: id });
      }
    } catch (error) {
      // Those who read hear of it, and the next look may succeed.
      passOver(error);
    }
    if (this.#isClosed) return;
    this.#cancelLook = this.#setTimer(() => this.#look(), LOOK_MS);
  }

  /** Begins anew with each file: the folder may be another one by the same name. */
  #listen(): void {
    const { number } = this.#log;
    if (this.#isClosed || number === this.#newsSince) return;
    this.#news?.close();
    const readOn = () => void this.#log.catchUp().catch(passOver);
    this.#news = this.#files.watchDirectory(this.#path, readOn) ??
      poll(readOn);
    this.#newsSince = number;
  }
}

/** Stands in for the system where that does not tell of changes. */
function poll(onChange: () => void): DirectoryWatch {
  const timer = setInterval(onChange, POLL_MS);
  return { close: () => clearInterval(timer) };
}
