/**
 * Totals over all connections, at a cost that depends only on those that are in use. Their
 * memory is a sum, in which a connection is counted again after it has been touched. One that
 * has been idle for long enough to hold no buffers _rests_: the cron skips it, too.
 */

import type { Client, ClientPort } from "../../framework/client.ts";
import type { Census, ClientTotals } from "../../framework/services/clients.ts";
import type { BufferPeaks } from "../../monitoring/stats/buffer_peaks.ts";

/** A client counts as active for so long after it has sent something, as in Redis. */
const ACTIVE_MS = 512;

/** A connection, as the census sees it. */
interface Counted extends ClientPort {
  readonly client: Client;
  readonly isInTurn: boolean;
}

/** Knows which connections are awake, and how much memory all of them hold. */
export class ClientCensus<Connection extends Counted> implements Census {
  readonly #awake = new Map<number, Connection>();
  /** Those that have changed since they were counted. */
  readonly #touched = new Set<Connection>();
  readonly #all: ReadonlyMap<number, Connection>;
  readonly #adopted: ReadonlyMap<number, Client>;
  readonly #shared: { readonly bytes: number };
  #bytes = 0;
  #coreBytes = 0;

  constructor(
    all: ReadonlyMap<number, Connection>,
    adopted: ReadonlyMap<number, Client>,
    shared: { readonly bytes: number },
  ) {
    this.#shared = shared;
    this.#all = all;
    this.#adopted = adopted;
  }

  /** By the client's id. */
  get awake(): ReadonlyMap<number, Connection> {
    return this.#awake;
  }

  /** To be called when a client connects, and whenever it is read from, written to or trimmed. */
  touch(client: Client): void {
    if (client.isCounted) this.#noteTouched(client);
  }

  #noteTouched(client: Client): void {
    const connection = this.#all.get(client.id);
    if (connection === undefined || client.isClosed) return;
    client.isCounted = false;
    this.#touched.add(connection);
    this.#awake.set(client.id, connection);
  }

  /** The connection must hold nothing that changes with time. */
  rest(connection: Connection): void {
    const { client } = connection;
    this.#recount(connection);
    if (client.isCounted) this.#awake.delete(client.id);
  }

  remove(client: Client): void {
    this.#setCounted(client, 0, 0);
    this.#touched.delete(this.#all.get(client.id)!);
    this.#awake.delete(client.id);
  }

  #recount(connection: Connection): void {
    const { client } = connection;
    const bytes = client.isReplica ? 0 : connection.memoryBytes();
    this.#setCounted(client, bytes, connection.coreBytes());
    // The rest of its turn changes it without notice, as do others' writes to its keys.
    const hasKeys = client.tracking !== undefined || client.trackedBytes > 0 ||
      client.watched.length > 0;
    if (connection.isInTurn || hasKeys) return;
    client.isCounted = true;
    this.#touched.delete(connection);
  }

  #setCounted(client: Client, bytes: number, coreBytes: number): void {
    this.#bytes += bytes - client.countedBytes;
    this.#coreBytes += coreBytes - client.countedCoreBytes;
    client.countedBytes = bytes;
    client.countedCoreBytes = coreBytes;
  }

  memory(): { bytes: number; coreBytes: number } {
    for (const connection of this.#touched) this.#recount(connection);
    let bytes = this.#bytes;
    let coreBytes = this.#coreBytes + this.#shared.bytes;
    for (const { port } of this.#adopted.values()) {
      bytes += port.memoryBytes();
      coreBytes += port.coreBytes();
    }
    return { bytes, coreBytes };
  }

  count(nowMs: number, peaks: BufferPeaks): ClientTotals {
    const totals = { parked: 0, watching: 0, active: 0 };
    this.#visit(({ wait, watched, lastInteractionMs, port }) => {
      if (wait !== undefined) totals.parked++;
      if (watched.length > 0) totals.watching++;
      if (nowMs - lastInteractionMs < ACTIVE_MS) totals.active++;
      peaks.note(nowMs, port.inputBytes(), port.outputBytes());
    });
    return totals;
  }

  #visit(visit: (client: Client) => void): void {
    for (const { client } of this.#awake.values()) visit(client);
    for (const client of this.#adopted.values()) visit(client);
  }
}
