/**
 * Decides whether a command is abandoned when one of its fetches would wait for a device,
 * and runs it again after the read (docs/internals/decisions/0064-reads-that-do-not-block.md).
 */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import { until } from "../../framework/wait.ts";

/** A command is abandoned at most this often: enough for the paths through a few trees. */
const ATTEMPTS_MAX = 16;
/** A command that has got further than this is not worth repeating. */
const LOOKUPS_MAX = 256;
const REPLY_BYTES_MAX = 256 * 1024;

/** How often a client's command has been abandoned. */
interface Attempts {
  /** The client's count of commands, which identifies the command. */
  readonly command: number;
  readonly count: number;
}

/** Holds the state of the server at the start of the running command. */
export class Abandonment {
  readonly #services: Services;
  readonly #attempts = new WeakMap<Client, Attempts>();
  #client: Client | undefined = undefined;
  #hasSavepoint = false;
  #dirty = 0;
  #hits = 0;
  #misses = 0;
  #lookups = 0;
  #replyStart = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Lets fetches abandon the command that begins, until `core.isAbandonable` is cleared. */
  allow(client: Client, dirty: number, hasSavepoint: boolean): void {
    const { core } = this.#services;
    const { x } = core;
    this.#client = client;
    this.#hasSavepoint = hasSavepoint;
    this.#dirty = dirty;
    this.#hits = x.hitsCount();
    this.#misses = x.missesCount();
    this.#lookups = this.#services.engine.lookups;
    this.#replyStart = x.outputWritten() >>> 0;
    core.isAbandonable = this.#isAbandonable;
  }

  readonly #isAbandonable = (): boolean => {
    const { core: { x }, keyspace } = this.#services;
    const hasChanged = x.dirtyCount() !== this.#dirty ||
      (x.undoIsOpen() !== 0 && !this.#hasSavepoint);
    // A `keymiss` event would be published twice.
    const hasNotified = keyspace.isHeard("keymiss") &&
      x.missesCount() !== this.#misses;
    return !hasChanged && !hasNotified &&
      this.mayRepeat(this.#client!, this.#lookups) &&
      (x.outputWritten() >>> 0) - this.#replyStart <= REPLY_BYTES_MAX;
  };

  /** Whether a command that began at this count of the engine's lookups is worth another attempt. */
  mayRepeat(client: Client, lookups: number): boolean {
    return this.#attemptsOf(client) < ATTEMPTS_MAX &&
      this.#services.engine.lookups - lookups <= LOOKUPS_MAX;
  }

  #attemptsOf(client: Client): number {
    const attempts = this.#attempts.get(client);
    return attempts?.command === client.commandsProcessed ? attempts.count : 0;
  }

  /** Postpones the command in the current frame, which has thrown `FetchWouldBlock`. */
  abandon(client: Client, entry: CommandEntry): void {
    this.#services.core.x.lookupsSet(this.#hits, this.#misses);
    this.postpone(client, entry);
  }

  /** Postpones the command in the current frame, of whose attempt nothing is left. */
  postpone(client: Client, entry: CommandEntry): void {
    const { executor, engine } = this.#services;
    this.#attempts.set(client, {
      command: client.commandsProcessed,
      count: this.#attemptsOf(client) + 1,
    });
    const reads = engine.afterMiss(client, entry);
    executor.postpone(client, entry, until("disk", reads));
  }
}
