/** The server of a database, as the backend of its owner. */

import { fromBytes, fromText } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import { frameOf, type Part } from "../../base/resp/encoder.ts";
import { within } from "../../base/sleep.ts";
import type { Client } from "../../framework/client.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { Server } from "../../server/server.ts";
import type { Backend, Session, SessionEvents } from "../backend.ts";
import { type Call, OK } from "../calls.ts";
import {
  closed,
  type ErrorWords,
  type Failure,
  outcomeUnknown,
  wordsOf,
} from "../errors.ts";
import type { Owner } from "../owner.ts";
import type { OptionTexts } from "../settings.ts";
import { stopServer } from "./access.ts";
import { type LossError, OwnConnection } from "./connection.ts";
import { Durability } from "./durability.ts";
import type { Membership } from "./member_connection.ts";
import { MemberRoom } from "./member_room.ts";
import { type Host, ServerSession } from "./session.ts";
import {
  discardBequest,
  restoreSnapshot,
  takeSnapshot,
  writeBequest,
} from "./snapshots.ts";

/** The longest that a handover waits for replies to leave. */
const FLUSH_MS_MAX = 1000;

/** What stands in for the server's process. */
export interface Embedding {
  /** Why calls fail, from the moment of the exit on. */
  readonly ending: Failure | undefined;
  readonly log: {
    readonly text: string;
    failure(code: "AIKV_NOT_SAVED", what: string): Failure;
  };
  /** Rejects at the exit, after which the server's own work never ends. */
  unlessEnded<Result>(work: Promise<Result>): Promise<Result>;
}

export interface DatabaseOptions {
  readonly closeTimeoutMs: number;
  readonly isSuccessor: boolean;
  hasHeirs(): boolean;
  preload(server: Server): void;
}

const numberOf = (part: Part): number =>
  Number(typeof part === "string" ? part : fromBytes(part));

export class Database implements Backend, Host {
  readonly closeTimeoutMs: number;
  readonly room: MemberRoom;
  readonly #embedding: Embedding;
  readonly #owner: Owner;
  readonly #options: DatabaseOptions;
  readonly #ownClients = new WeakSet<Client>();
  /** Both are dropped at the end, so whoever keeps a closed database keeps no data. */
  #server: Server | undefined;
  #durability: Durability | undefined;
  #handover: Promise<void> | undefined = undefined;
  #isClosing = false;

  constructor(
    server: Server,
    embedding: Embedding,
    owner: Owner,
    options: DatabaseOptions,
  ) {
    this.#server = server;
    this.#embedding = embedding;
    this.#owner = owner;
    this.#options = options;
    this.closeTimeoutMs = options.closeTimeoutMs;
    this.#durability = new Durability(server, options.isSuccessor);
    this.room = new MemberRoom(server);
    server.bufferRoom.onCron = () =>
      this.room.dropStalled(owner.backlogs, (backlog) => owner.drop(backlog));
    server.events.on("swapped", () => {
      for (const client of server.clients.accepted()) {
        if (this.#ownClients.has(client)) server.tracking.invalidateAll(client);
      }
    });
  }

  server(): Server {
    if (this.#server !== undefined) return this.#server;
    throw this.#embedding.ending;
  }

  get isOpen(): boolean {
    return this.#server !== undefined && !this.#isClosing;
  }

  // ------------------------------------------------------------------ serving

  meet(demands: OptionTexts, done: (error?: ErrorWords) => void): void {
    const raising = this.#durability!.meet(demands);
    if (raising === undefined) done();
    else raising.then(() => done(), (error) => done(wordsOf(error)));
  }

  openSession(isLocal: boolean, events: SessionEvents): Session {
    return new ServerSession(this, isLocal, events);
  }

  connect(membership: Membership): OwnConnection {
    const own = new OwnConnection(this.server(), this.#lossError, membership);
    this.#ownClients.add(own.client);
    return own;
  }

  /** Takes an ordinary client, as from a port. */
  accept(stream: Stream): void {
    this.server().clients.admit(stream);
  }

  whenCommitted(release: () => void, discard: () => void): void {
    this.#server?.replyGate.whenCommitted(release, discard);
  }

  get discardCount(): number {
    return this.#server?.replyGate.discardCount ?? -1;
  }

  discardError(): ErrorWords {
    return wordsOf(this.#lossError(true));
  }

  annotateLog(): void {
    this.server().get(Storage).appendOnly.writer.annotate();
  }

  /** Why the server has closed connections whose writes it could not save, if it has. */
  get diskProblem(): string | undefined {
    return this.#server?.get(Storage).diskText;
  }

  readonly #lossError: LossError = (mayHaveRun) => {
    if (this.#embedding.ending !== undefined) return this.#embedding.ending;
    if (this.#server!.state.isEnding) return closed("database");
    if (!mayHaveRun) return closed("connection");
    return outcomeUnknown(this.diskProblem ?? "the connection is closed");
  };

  obey(call: Call): Promise<Uint8Array> {
    return this.#embedding.unlessEnded(this.#obey(this.server(), call));
  }

  async #obey(server: Server, { verb, commands }: Call): Promise<Uint8Array> {
    if (verb === "log") return frameOf([fromText(this.#embedding.log.text)]);
    // No script may be half done.
    while (!server.isSettled) await new Promise<void>(server.whenSettled);
    const { aheadMs } = this.#owner.settings;
    if (verb === "snapshot") {
      return frameOf([await takeSnapshot(server), String(aheadMs)]);
    }
    if (verb === "restore" || verb === "import") {
      const [[bytes, ahead = `${aheadMs}`]] = commands;
      this.#owner.publish({ aheadMs: numberOf(ahead) });
      server.clock.advance(numberOf(ahead) - aheadMs);
      server.turns.tick();
      await restoreSnapshot(server, bytes as Uint8Array);
    } else if (verb === "preload") this.#options.preload(server);
    else if (verb === "advance") {
      const milliseconds = numberOf(commands[0][0]);
      this.#owner.publish({ aheadMs: aheadMs + milliseconds });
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

  // ------------------------------------------------------------------- ending

  /** Waits until `pending` has nothing to wait for, but no longer than the limit. */
  async #until(
    pending: () => Promise<void> | undefined,
    limitMs: number,
  ): Promise<void> {
    let isLate = false;
    const wait = async (): Promise<void> => {
      for (let next; this.#server && !isLate && (next = pending());) await next;
    };
    await within(wait(), limitMs, undefined);
    isLate = true;
  }

  /** Answers every command that has run, and runs no more until `reopen`. */
  handOver(): Promise<void> {
    return this.#handover ??= this.#handOver(this.server());
  }

  async #handOver(server: Server): Promise<void> {
    const owner = this.#owner;
    owner.drain();
    await this.#until(
      () => owner.isSettled ? undefined : owner.changed(),
      this.closeTimeoutMs,
    );
    if (this.#server === undefined) return;
    server.pause.set("all", "handover");
    if (this.#options.hasHeirs()) {
      await this.#embedding.unlessEnded(writeBequest(server));
    }
    await this.#until(() => {
      if (!owner.flush()) return owner.changed();
      return server.clients.accepted()
        .find(({ isReplica, port }) => !isReplica && port.outputBytes() > 0)
        ?.port.direct.whenSent();
    }, FLUSH_MS_MAX);
    owner.dismiss();
  }

  /** Continues after a handover, unless the database is closing. */
  reopen(): void {
    const server = this.#server;
    if (server === undefined || this.#isClosing) return;
    this.#handover = undefined;
    discardBequest(server);
    server.pause.set(undefined, "handover");
    this.#owner.open(this);
  }

  async close(onFailure: (error: ErrorWords) => void): Promise<void> {
    const embedding = this.#embedding;
    // The calls of the own member may be waiting for the end of an earlier handover.
    if (this.#handover !== undefined) {
      await this.#handover.catch(() => {});
      this.reopen();
    }
    this.#isClosing = true;
    let error: unknown;
    try {
      await this.handOver();
      if (embedding.ending || await stopServer(this.server())) return;
    } catch (thrown) {
      error = thrown;
    }
    if (embedding.ending !== undefined) return;
    const why = error === undefined ? "" : `: ${(error as Error).message}`;
    this.#isClosing = false;
    this.#owner.dismiss();
    this.reopen();
    onFailure(wordsOf(embedding.log.failure(
      "AIKV_NOT_SAVED",
      `cannot save its data, and stays open${why}`,
    )));
  }

  /** Stops all commands at once. The clients are closed when the current one has returned. */
  end(): void {
    const server = this.#server!;
    this.#server = this.#durability = undefined;
    this.room.end();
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
