/**
 * The replication between processes of a simulated shard: a replica connects to its
 * leader and is sent a snapshot, or what follows what it has, until one of them ends
 * the connection, or the network does.
 */

import type { Data } from "./_shard_history.ts";

/** What a replica asks for. */
export interface StreamRequest {
  /** The leader has to lead in this epoch. */
  readonly epoch: number;
  /** Length of what it has; undefined: it wants a snapshot. */
  readonly length: number | undefined;
}

/** Pieces of a stream. */
export type Piece =
  | { readonly kind: "snapshot"; readonly data: Data }
  | {
    readonly kind: "entries";
    readonly start: number;
    readonly entries: readonly number[];
  };

/** The leader's end of a connection. */
export interface Connection {
  readonly isOpen: boolean;
  send(piece: Piece): void;
  close(): void;
}

/** The leader as its streams see it. */
export interface StreamedLog {
  readonly data: Data;
  /** Earlier entries are not kept for others. */
  readonly streamStart: number;
  readonly leadingEpoch: number | undefined;
}

interface Stream {
  readonly connection: Connection;
  sentLength: number;
}

export class Streams {
  readonly #log: StreamedLog;
  #streams: Stream[] = [];
  /** A snapshot that the next who wants one is given, too. */
  #snapshot: Data | undefined = undefined;

  constructor(log: StreamedLog) {
    this.#log = log;
  }

  /** A replica has connected. */
  accept(connection: Connection, { epoch, length }: StreamRequest): void {
    const { data, streamStart, leadingEpoch } = this.#log;
    if (leadingEpoch !== epoch) return connection.close();
    const snapshot = length === undefined ? this.#takeSnapshot() : undefined;
    const start = length ?? snapshot!.entries.length;
    const isPossible = start >= streamStart && start <= data.entries.length;
    if (!isPossible) return connection.close();
    if (snapshot) connection.send({ kind: "snapshot", data: snapshot });
    this.#streams.push({ connection, sentLength: start });
    this.pump();
  }

  #takeSnapshot(): Data {
    const { data, streamStart } = this.#log;
    const earlier = this.#snapshot;
    if (earlier !== undefined && earlier.entries.length >= streamStart) {
      this.#snapshot = undefined;
      return earlier;
    }
    this.#snapshot = data;
    return data;
  }

  /** Sends on what has been written. */
  pump(): void {
    const { entries } = this.#log.data;
    this.#streams = this.#streams.filter(({ connection }) => connection.isOpen);
    for (const stream of this.#streams) {
      const { connection, sentLength } = stream;
      if (sentLength === entries.length) continue;
      stream.sentLength = entries.length;
      connection.send({
        kind: "entries",
        start: sentLength,
        entries: entries.slice(sentLength),
      });
    }
  }

  closeAll(): void {
    for (const { connection } of this.#streams) connection.close();
    this.#streams = [];
    this.#snapshot = undefined;
  }
}
