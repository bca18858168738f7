/**
 * Deleting many keys: first they are found and counted, then exactly those are deleted,
 * so a key that is made after the count stays. Where a pattern has very many keys, the
 * server deletes whatever matches by then, with one UNLINKMATCH.
 */

import type { OwnConnection, Session } from "../session.ts";
import { KeyTable } from "./key_table.ts";
import type { KeyFilter } from "./patterns.ts";
import { scanKeys } from "./scan.ts";
import type { Pace } from "./slices.ts";

/** Keys of one UNLINK. */
const SLICE_KEYS = 500;
const PREVIEW_KEYS = 100;
/** Up to so many keys of a pattern are deleted by name. */
const NAMED_KEYS_MAX = 10_000;
/** The errors for a user who lacks UNLINKMATCH, and of a server that has renamed it. */
const UNAVAILABLE = /^(NOPERM .*'unlinkmatch'|ERR unknown command)/;

export class Deletion {
  readonly #session: Session;
  readonly #keys = new KeyTable();
  #isComplete = false;
  #deleted = 0;
  #isOneByOne = false;
  /** The filter, if the server is to find its keys again. */
  #filter: KeyFilter | undefined = undefined;
  #stopServer: () => void = () => {};

  constructor(session: Session) {
    this.#session = session;
  }

  /** Keys that would be deleted. */
  get count(): number {
    return this.#keys.total;
  }

  /** Keys that have been deleted: fewer than counted if some were gone already. */
  get deleted(): number {
    return this.#deleted;
  }

  /** Whether the keys that match at the time are deleted, instead of those counted. */
  get isByPattern(): boolean {
    return this.#filter !== undefined;
  }

  /** Whether all that match have been found; otherwise there are more than one go takes. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** The first names in their order, to look at before anything happens. */
  preview(): Uint8Array[] {
    return [...this.#keys.sorted.subarray(0, PREVIEW_KEYS)]
      .map((number) => this.#keys.name(number).slice());
  }

  addKeys(names: readonly Uint8Array[]): void {
    this.#keys.add(names);
    this.#isComplete = true;
  }

  async find(
    filter: KeyFilter,
    pace: Pace,
    onSlice?: () => void,
  ): Promise<void> {
    const end = await scanKeys(
      this.#session,
      this.#keys,
      filter,
      pace,
      onSlice,
    );
    this.#isComplete = end === "complete";
    if (this.count > NAMED_KEYS_MAX) this.#filter = filter;
  }

  /** Ends an UNLINKMATCH that is under way. Deletion by name follows its pace. */
  stop(): void {
    this.#stopServer();
  }

  async run(pace: Pace, onSlice: (done: number) => void): Promise<void> {
    if (this.#filter !== undefined) {
      if (await this.#deleteMatches(this.#filter, pace)) return;
      this.#filter = undefined;
    }
    for (let next = 0; next < this.#keys.total; next += SLICE_KEYS) {
      await pace.ready();
      if (pace.isStopped) return;
      const end = Math.min(next + SLICE_KEYS, this.#keys.total);
      const names = Array.from(
        { length: end - next },
        (_, i) => this.#keys.name(next + i).slice(),
      );
      this.#deleted += await this.#delete(names);
      onSlice(end);
    }
  }

  /** False if the user lacks the command. It would block the connection that all screens share. */
  async #deleteMatches(
    { pattern, type }: KeyFilter,
    pace: Pace,
  ): Promise<boolean> {
    const connection = await this.#session.connect();
    try {
      this.#stopServer = await this.#stopperOf(connection);
      if (pace.isStopped) return true;
      const options = type === undefined ? [] : ["TYPE", type];
      this.#deleted = Number(
        await connection.call("UNLINKMATCH", pattern ?? "*", ...options),
      );
      this.#isComplete = true;
      return true;
    } catch (error) {
      if (pace.isStopped) return true;
      if (UNAVAILABLE.test((error as Error).message)) return false;
      throw error;
    } finally {
      this.#stopServer = () => {};
      connection.close();
    }
  }

  /** The server gives a connection that merely ends a few more seconds, so it is also killed. */
  async #stopperOf(connection: OwnConnection): Promise<() => void> {
    const id = await connection.call("CLIENT", "ID").catch(() => undefined);
    return () => {
      connection.close();
      if (id === undefined) return;
      this.#session.call("CLIENT", "KILL", "ID", Number(id)).catch(() => {});
    };
  }

  /** Nodes of a cluster take no command with keys of several slots. */
  async #delete(names: readonly Uint8Array[]): Promise<number> {
    const unlink = (...keys: readonly Uint8Array[]) =>
      this.#session.call("UNLINK", ...keys).then(Number);
    if (!this.#isOneByOne) {
      try {
        return await unlink(...names);
      } catch (error) {
        if (!(error as Error).message.startsWith("CROSSSLOT")) throw error;
        this.#isOneByOne = true;
      }
    }
    const deleted = await Promise.all(names.map((name) => unlink(name)));
    return deleted.reduce((sum, count) => sum + count, 0);
  }
}
