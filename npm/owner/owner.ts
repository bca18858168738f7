/** The owner of a database, which runs its server in this thread. */

import { Buffer } from "node:buffer";
import { fromBytes } from "../../src/base/byte_string.ts";
import type { Stream } from "../../src/base/interfaces.ts";
import { forgetLatin1Buffer } from "../../src/base/latin1.ts";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import { frameOf, type Part } from "../../src/base/resp/encoder.ts";
import type { Client } from "../../src/framework/client.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import type { Server } from "../../src/server/server.ts";
import {
  type Call,
  type ClientStream,
  type ConnectionState,
  FIRST_STATE,
  type Session,
  type SessionEnd,
} from "../database/session.ts";
import { closed, outcomeUnknown } from "../errors.ts";
import type { Door } from "../sharing/door.ts";
import { stopServer } from "./access.ts";
import { type LossError, OwnConnection } from "./connection.ts";
import type { Guest } from "./guest.ts";
import { type Host, OK, OwnerSession } from "./owner_session.ts";
import { restoreSnapshot, takeSnapshot } from "./snapshots.ts";

const numberOf = (part: Part): number =>
  Number(typeof part === "string" ? part : fromBytes(part));

/** The session of the `open()` that has started the server. The database ends with it. */
export class Owner implements Session, Host {
  readonly #guest: Guest;
  readonly #door: Door;
  readonly #ownClients = new WeakSet<Client>();
  /** Both are dropped at the end, so whoever keeps a closed database keeps no data. */
  #server: Server | undefined;
  #session: OwnerSession | undefined;
  /** The sum of all advances of the clock. */
  #aheadMs = 0;

  constructor(
    server: Server,
    guest: Guest,
    door: Door,
    state: ConnectionState,
  ) {
    this.#server = server;
    this.#guest = guest;
    this.#door = door;
    this.#session = this.openSession(state);
    guest.onExit = () => this.#end();
    door.open(this);
  }

  async start(onEnd: (end: SessionEnd) => void): Promise<void> {
    const guest = this.#guest;
    await guest.released;
    forgetLatin1Buffer();
    onEnd({
      kind: "closed",
      error: guest.hasFailed ? guest.ending : undefined,
    });
  }

  /** That of its own shared connection. */
  get state(): ConnectionState {
    return this.#session?.state ?? FIRST_STATE;
  }

  server(): Server {
    if (this.#server !== undefined) return this.#server;
    throw this.#guest.ending;
  }

  openSession(state: ConnectionState): OwnerSession {
    return new OwnerSession(this, state);
  }

  connect(model?: Client): OwnConnection {
    const connection = new OwnConnection(this.server(), this.#lossError, model);
    this.#ownClients.add(connection.client);
    return connection;
  }

  /** Why the server has closed connections whose writes it could not save, if it has. */
  #diskProblem(): string | undefined {
    return this.#server?.get(Storage).diskText;
  }

  readonly #lossError: LossError = (mayHaveRun) => {
    if (this.#guest.ending !== undefined) return this.#guest.ending;
    if (this.#server!.state.isEnding) return closed("database");
    if (!mayHaveRun) return closed("connection");
    return outcomeUnknown(this.#diskProblem() ?? "the connection is closed");
  };

  request(call: Call, delay?: Promise<void>): void {
    if (this.#session === undefined) call.onFailure(this.#guest.ending!);
    else if (call.verb !== "end") this.#session.request(call, delay);
    else this.#close().then(() => call.onReply(OK), call.onFailure);
  }

  /** Takes an ordinary client, as from a port. */
  accept(stream: Stream): void {
    this.server().clients.admit(stream);
  }

  openClient(): Promise<ClientStream> {
    const [stream, servers] = memoryStreams();
    this.accept(servers);
    return Promise.resolve({ stream, doubt: () => this.#diskProblem() });
  }

  obey(call: Call): Promise<Uint8Array> {
    return this.#guest.unlessEnded(this.#obey(this.server(), call));
  }

  async #obey(server: Server, { verb, commands }: Call): Promise<Uint8Array> {
    if (verb === "log") return frameOf([Buffer.from(this.#guest.log.text)]);
    // No script may be half done.
    while (!server.isSettled) await new Promise<void>(server.whenSettled);
    if (verb === "snapshot") {
      return frameOf([await takeSnapshot(server), String(this.#aheadMs)]);
    }
    if (verb === "restore") {
      const [[bytes, ahead]] = commands;
      server.clock.advance(numberOf(ahead) - this.#aheadMs);
      server.turns.tick();
      this.#aheadMs = numberOf(ahead);
      await restoreSnapshot(server, bytes as Uint8Array);
    } else if (verb === "advance") {
      const milliseconds = numberOf(commands[0][0]);
      this.#aheadMs += milliseconds;
      server.debug.advanceTime(milliseconds);
      server.effects.close();
      server.settleChanges(undefined);
    } else {
      for (const client of server.clients.accepted()) {
        if (!this.#ownClients.has(client)) client.port.close();
      }
    }
    return OK;
  }

  async #close(): Promise<void> {
    const [guest, server] = [this.#guest, this.server()];
    await Promise.all([this.#session!.settle(), this.#door.dismiss()]);
    if (guest.ending !== undefined || await stopServer(server)) return;
    this.#door.open(this);
    throw guest.log.failure(
      "AIKV_NOT_SAVED",
      "cannot save its data, and stays open",
    );
  }

  /** Stops all commands at once. The clients are closed when the current one has returned. */
  #end(): void {
    const server = this.#server!;
    this.#server = this.#session = undefined;
    this.#door.close();
    server.halt(true);
    const connections = [...server.clients.connections.values()];
    for (const { stream } of connections) stream.close();
    queueMicrotask(() => {
      try {
        for (const { client } of connections) client.cancelWait();
      } catch {
        // After a crash the core may be unusable.
      }
    });
  }
}
