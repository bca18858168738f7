/** An open database: see `Database` in aikv.d.ts. */

import { toText } from "../../src/base/byte_string.ts";
import { within } from "../../src/base/sleep.ts";
import { join } from "node:path";
import { ADVANCE_MS_MAX } from "../../src/base/limits.ts";
import { forgetLatin1Buffer } from "../../src/base/latin1.ts";
import { withResolvers } from "../../src/base/newer_builtins.ts";
import type { Part } from "../../src/base/resp/encoder.ts";
import type { Strings } from "../../src/base/resp/values.ts";
import type { Client } from "../../src/framework/client.ts";
import { callKindOf } from "../../src/server/clients/call_kinds.ts";
import type { Server } from "../../src/server/server.ts";
import type {
  Address,
  Command,
  Config,
  Connection,
  Database,
  Snapshot,
  Subscription,
} from "../aikv.d.ts";
import { freePort } from "../free_port.ts";
import { checkConfig } from "../options.ts";
import { stopServer } from "../owner.ts";
import { addressOf, settingsOf } from "../settings.ts";
import { Caller, type Host, OwnConnection } from "./connection.ts";
import { connectorOf } from "./connector.ts";
import type { Guest } from "./guest.ts";
import type { Pacer } from "./pacer.ts";
import type { ScratchFiles } from "./scratch_files.ts";
import { restoreSnapshot, takeSnapshot } from "./snapshots.ts";
import { AS_BYTES, AS_TEXT, partsOf } from "./values.ts";

/** The longest that closing waits for the calls that were made before it. */
const CLOSING_MS_MAX = 5000;

/** Nobody can damage these bytes, whose loading may delete the old data first. */
const snapshots = new WeakMap<
  Snapshot,
  { bytes: Uint8Array; aheadMs: number }
>();

/** The server of a database, until it ends. Whoever keeps the database then keeps no data. */
class ServerHost implements Host {
  readonly pacer: Pacer;
  readonly #guest: Guest;
  #server: Server | undefined;
  isClosing = false;

  constructor(server: Server, guest: Guest, pacer: Pacer) {
    this.pacer = pacer;
    this.#guest = guest;
    this.#server = server;
  }

  server(): Server {
    if (this.#server !== undefined && !this.isClosing) return this.#server;
    throw this.lossError();
  }

  lossError(): Error {
    const isEnding = this.isClosing || this.#server?.state.isEnding;
    return new Error(
      this.#guest.ending?.message ??
        `AiKv: the ${isEnding ? "database" : "connection"} is closed`,
    );
  }

  /** Stops all commands at once. The clients are closed when the current one has returned. */
  end(): void {
    const server = this.#server!;
    this.#server = undefined;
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

export class OpenDatabase extends Caller implements Database {
  readonly ioredis: Database["ioredis"];
  readonly closed: Promise<void>;
  readonly #host: ServerHost;
  readonly #guest: Guest;
  readonly #scratch: ScratchFiles;
  readonly #ownClients = new WeakSet<Client>();
  /** The connection of all calls that do not block. */
  #shared: OwnConnection | undefined = undefined;
  /** Calls wait for this, which ends the work of `#inOrder`. */
  #barrier: Promise<void> | undefined = undefined;
  #socketPath: Promise<string> | undefined = undefined;
  #closing: Promise<void> | undefined = undefined;
  /** The sum of all advances of the clock. */
  #aheadMs = 0;

  constructor(
    server: Server,
    guest: Guest,
    pacer: Pacer,
    scratch: ScratchFiles,
  ) {
    const host = new ServerHost(server, guest, pacer);
    super(host, false);
    this.#host = host;
    this.#guest = guest;
    this.#scratch = scratch;
    this.ioredis = { Connector: connectorOf(host) };
    this.closed = this.#release();
    // Nobody has to listen: the calls are rejected too.
    this.closed.catch(() => {});
  }

  async #release(): Promise<void> {
    const guest = this.#guest;
    guest.onExit = () => {
      this.#host.end();
      this.#shared = undefined;
    };
    await guest.released;
    this.#scratch.discard();
    forgetLatin1Buffer();
    if (guest.hasFailed) throw guest.ending;
  }

  /** Fails when the server ends, which leaves its own work unfinished. */
  #whileOpen<Result>(work: Promise<Result>): Promise<Result> {
    return this.#host.pacer.during(this.#guest.unlessEnded(work));
  }

  // ---------------------------------------------------------------- commands

  #connect(model?: Client): OwnConnection {
    const connection = new OwnConnection(this.#host, model);
    this.#ownClients.add(connection.client);
    return connection;
  }

  connect(): Connection {
    return this.#connect();
  }

  protected send(
    commands: readonly (readonly Part[])[],
    strings: Strings<unknown>,
    isSingle: boolean,
    mayBlock: boolean,
  ): Promise<unknown> {
    const send = (): Promise<unknown> =>
      this.#send(commands, strings, isSingle, mayBlock);
    return this.#barrier === undefined ? send() : this.#barrier.then(send);
  }

  #send(
    commands: readonly (readonly Part[])[],
    strings: Strings<unknown>,
    isSingle: boolean,
    mayBlock: boolean,
  ): Promise<unknown> {
    if (this.#shared?.isClosed !== false) {
      this.#shared = this.#connect(this.#shared?.client);
    }
    const shared = this.#shared;
    if (!mayBlock) return shared.send(commands, strings, isSingle);
    // On a connection of its own, after the calls that were made before.
    return shared.answered().then(() => {
      const own = this.#connect(shared.client);
      return own.send(commands, strings, isSingle).finally(() => own.close());
    });
  }

  async feed<Reply>(
    command: Command,
    listener: (reply: Reply) => void,
    { buffers = false } = {},
  ): Promise<Subscription> {
    const parts = partsOf(command);
    if (callKindOf(this.#host.server().table, parts) !== "feed") {
      throw new TypeError(
        "AiKv: a feed is SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE or MONITOR",
      );
    }
    if (typeof listener !== "function") {
      throw new TypeError("AiKv: the listener must be a function");
    }
    const own = this.#connect(this.#shared?.client);
    const { promise: closed, resolve } = withResolvers<void>();
    const take = listener as (reply: unknown) => void;
    await own.follow(parts, buffers ? AS_BYTES : AS_TEXT, take, resolve);
    const close = (): Promise<void> => own.close();
    return { closed, close, [Symbol.asyncDispose]: close };
  }

  subscribe(
    channels: string | readonly string[],
    listener: (message: string, channel: string) => void,
  ): Promise<Subscription> {
    const take = ([kind, channel, message]: string[]): void => {
      if (kind === "message") listener(message, channel);
    };
    const command = ["SUBSCRIBE", ...[channels].flat()];
    return this.feed(command, typeof listener === "function" ? take : listener);
  }

  // ----------------------------------------------------------- other clients

  async socket(): Promise<{ path: string; tls: false }> {
    this.#host.server();
    this.#socketPath ??= this.#listenPrivately();
    return { path: await this.#socketPath, tls: false };
  }

  async #listenPrivately(): Promise<string> {
    const path = join(this.#scratch.make(), "socket");
    let failure: Error | undefined;
    const { whenListening } = this.#guest.platform.network.listen(
      { kind: "unix", path, permissions: 0 },
      {
        onStream: (stream) => {
          if (this.#host.isClosing) stream.close();
          else this.#host.server().clients.admit(stream);
        },
        keepAlive: () => false,
        onFailure: (error) => failure = error,
        onRefused: () => {},
      },
    );
    await whenListening;
    if (failure === undefined) return path;
    throw new Error(`AiKv: cannot listen on ${path}: ${failure.message}`);
  }

  async listen(config: Config = {}): Promise<Address> {
    checkConfig(config);
    const { values } = this.#host.server().config;
    const port = Number(config.port ?? values.port) || await freePort();
    const settings = settingsOf({ ...config, port })
      .flatMap(([name, words]) => [name, words.join(" ")]);
    await this.call("CONFIG", "SET", ...settings).catch((error) => {
      throw this.#guest.log.failure(`cannot listen: ${error.message}`);
    });
    return addressOf(port, toText(values.requirepass ?? ""), values.bind[0]);
  }

  // --------------------------------------------------------------- for tests

  async clear(): Promise<void> {
    await Promise.all([
      this.call("FLUSHALL", "SYNC"),
      this.call("FUNCTION", "FLUSH", "SYNC"),
    ]);
  }

  /** Runs some work after the calls that were made before, and before those made later. */
  #inOrder<Result>(
    work: (server: Server) => Result | Promise<Result>,
  ): Promise<Result> {
    const before = this.#barrier;
    const result = this.#whileOpen((async () => {
      const server = this.#host.server();
      await before;
      await this.#shared?.answered();
      // No script may be half done.
      while (!server.isSettled) await new Promise<void>(server.whenSettled);
      return await work(server);
    })());
    const lift = (): void => {
      if (this.#barrier === barrier) this.#barrier = undefined;
    };
    const barrier: Promise<void> = this.#barrier = result.then(lift, lift);
    // The calls that have waited go before those of whoever awaits this.
    return barrier.then(() => result);
  }

  advance(milliseconds: number): Promise<void> {
    return this.#inOrder((server) => {
      if (
        !Number.isInteger(milliseconds) || milliseconds < 0 ||
        milliseconds > ADVANCE_MS_MAX
      ) {
        throw new RangeError(
          "AiKv: the clock advances by whole milliseconds, and by at most 1000 years",
        );
      }
      this.#aheadMs += milliseconds;
      server.debug.advanceTime(milliseconds);
      server.effects.close();
      server.settleChanges(undefined);
    });
  }

  snapshot(): Promise<Snapshot> {
    return this.#inOrder(async (server) => {
      const bytes = await takeSnapshot(server);
      const snapshot = Object.freeze({ byteLength: bytes.length });
      snapshots.set(snapshot, { bytes, aheadMs: this.#aheadMs });
      return snapshot;
    });
  }

  restore(snapshot: Snapshot): Promise<void> {
    return this.#inOrder((server) => {
      if (!snapshots.has(snapshot)) {
        throw new TypeError("AiKv: restore() takes the result of snapshot()");
      }
      const { bytes, aheadMs } = snapshots.get(snapshot)!;
      server.clock.advance(aheadMs - this.#aheadMs);
      server.turns.tick();
      this.#aheadMs = aheadMs;
      return restoreSnapshot(server, bytes);
    });
  }

  dropConnections(): Promise<void> {
    return this.#inOrder(({ clients }) => {
      for (const client of clients.accepted()) {
        if (!this.#ownClients.has(client)) client.port.close();
      }
    });
  }

  // ------------------------------------------------------------------ closing

  close(): Promise<void> {
    return this.#closing ??= this.#host.pacer.during(this.#close());
  }

  async #close(): Promise<void> {
    const guest = this.#guest;
    if (guest.ending === undefined) {
      const server = this.#host.server();
      if (this.#barrier !== undefined) {
        await within(this.#barrier, CLOSING_MS_MAX, undefined);
      }
      this.#host.isClosing = true;
      // A script without an end, or a pause of the clients, must not keep it open.
      const answered = this.#shared?.answered() ?? Promise.resolve();
      await within(answered, CLOSING_MS_MAX, undefined);
      if (guest.ending === undefined && !await stopServer(server)) {
        this.#host.isClosing = false;
        this.#closing = undefined;
        throw guest.log.failure("cannot save its data, and stays open");
      }
    }
    await this.closed.catch(() => {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
