/** The pace of the cron's checks of clients. A run takes only a share of a large crowd. */

import type { Connection } from "./connection.ts";

/** A run checks at least so many connections, or all if there are fewer. */
const CHECKS_MIN = 200;
/** With `dynamic-hz`, the cron runs so often that it checks no more than these, in about a millisecond. */
const CHECKS_MAX = 1000;
const HZ_MAX = 500;

/** The runs per second of a cron that has so many clients to check. */
export function frequencyFor(clientCount: number, hz: number): number {
  while (clientCount / hz > CHECKS_MAX && hz < HZ_MAX) hz *= 2;
  return Math.min(HZ_MAX, hz);
}

/** Visits the connections round-robin, each at least once per second. */
export class ClientSweep {
  readonly #connections: ReadonlyMap<number, Connection>;
  #cursor: Iterator<Connection, undefined>;

  constructor(connections: ReadonlyMap<number, Connection>) {
    this.#connections = connections;
    this.#cursor = connections.values();
  }

  /** To be called in place of a run: a cursor that does not move keeps each table that the map has outgrown. */
  rewind(): void {
    this.#cursor = this.#connections.values();
  }

  /** One run of a cron with this frequency. `check` may close any connection. */
  run(hz: number, check: (connection: Connection) => void): void {
    const connections = this.#connections;
    const count = Math.max(CHECKS_MIN, Math.ceil(connections.size / hz));
    if (connections.size <= count) {
      this.rewind();
      for (const connection of connections.values()) check(connection);
      return;
    }
    for (let left = count; left > 0; left--) {
      const { value } = this.#cursor.next();
      if (value === undefined) this.#cursor = connections.values();
      else check(value);
    }
  }
}
