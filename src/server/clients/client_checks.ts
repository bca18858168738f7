/** The cron's checks of clients: timeouts, buffers and limits. */

import type { Config } from "../../config/mod.ts";
import type { BufferPeaks } from "../../monitoring/stats/buffer_peaks.ts";
import type { Turns } from "../execution/turns.ts";
import type { BufferRoom } from "./buffer_room.ts";
import type { ClientEviction } from "./client_eviction.ts";
import { ClientSweep } from "./client_sweep.ts";
import type { Connection } from "./connection.ts";
import type { Registry } from "./registry.ts";

interface Parts {
  readonly bufferPeaks: BufferPeaks;
  readonly bufferRoom: BufferRoom;
  readonly clientEviction: ClientEviction;
  readonly clients: Registry;
  readonly config: Config;
  readonly turns: Turns;
}

/** Without a `timeout`, a connection that rests is not visited at all. */
export class ClientChecks {
  readonly #parts: Parts;
  readonly #awake: ClientSweep;
  readonly #all: ClientSweep;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#awake = new ClientSweep(parts.clients.census.awake);
    this.#all = new ClientSweep(parts.clients.connections);
  }

  /** One run of a cron with this frequency. */
  run(hz: number): void {
    const { clientEviction, clients, config } = this.#parts;
    if (config.values.timeout > 0) this.#all.run(hz, this.#checkTimeout);
    else this.#all.rewind();
    this.#awake.run(hz, this.#checkBuffers);
    for (const client of clients.adopted.values()) clientEviction.note(client);
    clientEviction.enforce();
    this.#parts.bufferRoom.cron();
  }

  readonly #checkTimeout = (connection: Connection): void => {
    const { clients, config } = this.#parts;
    if (connection.checkIdle(config.values.timeout * 1000)) {
      clients.close(connection, "Closing idle client");
    }
  };

  readonly #checkBuffers = (connection: Connection): void => {
    const { bufferPeaks, clientEviction, clients, turns: { nowMs } } =
      this.#parts;
    connection.checkLimits();
    if (connection.client.isClosed) return;
    bufferPeaks.note(nowMs, connection.inputBytes(), connection.outputBytes());
    clientEviction.note(connection.client);
    if (connection.mayRest) clients.census.rest(connection);
  };
}
