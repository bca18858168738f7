/** All connections: taking them, or saying why not, and closing them. */

import { BufferPool } from "../../base/buffer_pool.ts";
import {
  SEND_BUFFERS_KEPT,
  SEND_PIECE_BYTES,
  UNAUTHENTICATED_OUTPUT_BYTES,
} from "../../base/limits.ts";
import { directPortOf } from "../../base/address.ts";
import type { Client } from "../../framework/client.ts";
import type { ClientRegistry, Services } from "../../framework/services.ts";
import type { OutputBufferLimit } from "../../config/mod.ts";
import type { Stream } from "../../base/interfaces.ts";
import { Connection } from "./connection.ts";
import type { ConnectionParts, OwnedConnection } from "./connection_parts.ts";
import { LastWords } from "./last_words.ts";
import { Arrivals } from "./arrivals.ts";
import { Backlog } from "./backlog.ts";
import type { BufferRoom } from "./buffer_room.ts";
import { ClientCensus } from "./client_census.ts";
import { LoginQueries } from "./login_queries.ts";
import { Outbox } from "./outbox.ts";
import { Replies } from "./replies.ts";
import { ReplyGate } from "./reply_gate.ts";
import { SharedReplies } from "./shared_replies.ts";
import { UnflushedReplies } from "./unflushed_replies.ts";
import type { ClientEviction } from "./client_eviction.ts";
import type { CommandLifecycle } from "../execution/command_lifecycle.ts";
import type { Lane } from "../execution/lane.ts";
import type { Turns } from "../execution/turns.ts";

/** An exit waits for so many passes of the event loop in which no client gets its last message. */
const LAST_PASSES = 8;

/** Clients that have not authenticated may not make the server gather replies. */
const UNAUTHENTICATED_OUTPUT_LIMIT: OutputBufferLimit = {
  hardBytes: UNAUTHENTICATED_OUTPUT_BYTES,
  softBytes: 0,
  softSeconds: 0,
};

/** Each connection that waits for a decision holds a descriptor beyond `maxclients`. */
const UNDECIDED_MAX = 4;

const PROTECTED_MODE_ERROR =
  "-DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the default user. In this mode connections are only accepted from the loopback interface. If you want to connect from external computers to Redis you may adopt one of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET protected-mode no' from the loopback interface by connecting to Redis from the same host the server is running, however MAKE SURE Redis is not publicly accessible from internet if you do so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you can just disable the protected mode by editing the Redis configuration file, and setting the protected mode option to 'no', and then restarting the server. 3) If you started the server manually just for testing, restart it with the '--protected-mode no' option. 4) Setup a an authentication password for the default user. NOTE: You only need to do one of the above things in order for the server to start accepting connections from the outside.\r\n";

/** Owns the connections, and what they share. */
export class Registry implements ClientRegistry {
  readonly replyGate: ReplyGate;
  readonly #services: Services;
  readonly #shared: ConnectionParts;
  readonly #connections = new Map<number, Connection>();
  /** Clients without a connection of theirs: the server connected to them. */
  readonly #adopted = new Map<number, Client>();
  readonly census: ClientCensus<Connection>;
  readonly #closeHooks: ((client: Client) => void)[] = [];
  readonly #refusals = new LastWords();
  /** Connections of clients that stand for others, of another node. */
  #proxyCount = 0;
  /** Connections of other ports, which count towards `maxclients`. */
  #guestCount = 0;
  /** Connections that `admit` has not decided on yet. */
  #undecided = 0;
  /** The local end of the last connection, which most share. */
  #lastLocal = { address: "", port: 0 };
  #nextId = 1;

  constructor(
    services: Services & Pick<ConnectionParts, "renamed">,
    executor: CommandLifecycle,
    lane: Lane,
    turns: Turns,
    clientEviction: ClientEviction,
    bufferRoom: BufferRoom,
  ) {
    const { clock, config, core, effects, keyspace: { capacity } } = services;
    const unflushed = new UnflushedReplies(services, turns, this.#connections);
    this.replyGate = new ReplyGate(effects, clock, unflushed);
    this.#services = services;
    const sharedReplies = new SharedReplies(core);
    this.census = new ClientCensus(
      this.#connections,
      this.#adopted,
      sharedReplies,
    );
    this.#shared = {
      core,
      config,
      stats: services.stats,
      transient: services.transient,
      arrivals: new Arrivals(core, turns),
      backlog: new Backlog(() =>
        bufferRoom.isAmple && core.x.memoryUsed() < capacity.effectiveLimit(0)
      ),
      bufferRoom,
      census: this.census,
      clientEviction,
      loginQueries: new LoginQueries(),
      outbox: new Outbox(services.afterWaitingEvents),
      replies: new Replies(),
      scheduler: services.scheduler,
      sendBuffers: new BufferPool(SEND_PIECE_BYTES, SEND_BUFFERS_KEPT),
      sharedReplies,
      executor,
      renamed: services.renamed,
      lane,
      turns,
      replyGate: this.replyGate,
      pause: services.pause,
      state: services.state,
      limitLane: (bytes) => services.limitLane(bytes),
      afterWaitingEvents: services.afterWaitingEvents,
      setTimer: services.setTimer,
    };
  }

  /** Before the server exits: sends the messages that wait, as far as sockets take them at once. */
  async sendLastMessages(): Promise<void> {
    this.#shared.outbox.flushAll();
    const { afterWaitingEvents } = this.#services;
    let unsent = [...this.#connections.values()]
      .filter(({ client }) => client.isSubscriber || client.tracking);
    // The runtime makes only so many writes in one pass of its loop.
    for (let idle = 0; idle < LAST_PASSES; idle++) {
      const { length } = unsent;
      unsent = unsent.filter((one) =>
        !one.client.isClosed && one.outputBytes() > 0
      );
      if (unsent.length === 0) return;
      if (unsent.length < length) idle = 0;
      await new Promise<void>((resolve) => afterWaitingEvents(resolve));
    }
  }

  /** By the client's id, in the order in which they came. */
  get connections(): ReadonlyMap<number, Connection> {
    return this.#connections;
  }

  /** The clients that this server has connected to, by their IDs. */
  get adopted(): ReadonlyMap<number, Client> {
    return this.#adopted;
  }

  *all(): Iterable<Client> {
    for (const { client } of this.#connections.values()) yield client;
    yield* this.#adopted.values();
  }

  accepted(): Client[] {
    return Array.from(this.#connections.values(), ({ client }) => client);
  }

  get(id: number): Client | undefined {
    return this.#connections.get(id)?.client ?? this.#adopted.get(id);
  }

  get count(): number {
    return this.#connections.size + this.#adopted.size;
  }

  get maxClients(): number {
    return this.#services.config.values.maxclients;
  }

  /** Whether `maxclients` is reached. Clients of other nodes do not count. */
  get #isFull(): boolean {
    return this.count + this.#guestCount - this.#proxyCount >=
      this.maxClients;
  }

  /** Runs the turns that wait for the end of a round of reads, and sends their replies. */
  endRound(): void {
    this.#shared.arrivals.run();
    this.#shared.replies.send();
  }

  /** Calls `forget` when a client goes, behind the hooks that are there already. */
  onClose(forget: (client: Client) => void): void {
    this.#closeHooks.push(forget);
  }

  /** Leaves out so many client IDs. */
  skipIds(count: number): void {
    this.#nextId += count;
  }

  /** Makes known somebody whom this server has connected to, such as its master. */
  adopt(make: (id: number) => Client): Client {
    const client = make(this.#nextId++);
    this.#adopted.set(client.id, client);
    return client;
  }

  /** Forgets a client that was adopted: its link is closed. */
  dismiss(client: Client): void {
    if (!this.#adopted.delete(client.id)) return;
    client.isClosed = true;
    for (const forget of this.#closeHooks) forget(client);
  }

  /**
   * `accept`, for which a full server first reads what waits on its other sockets:
   * a client may have closed a connection just before it opened this one.
   */
  admit(stream: Stream): void {
    if (!this.#isFull || this.#undecided === UNDECIDED_MAX) {
      return void this.accept(stream);
    }
    this.#undecided++;
    this.#services.afterWaitingEvents(() => {
      this.#undecided--;
      this.accept(stream);
    });
  }

  /**
   * Takes a connection that a listener accepted; undefined if it is refused.
   * `maxclients` does not keep out the server's owner. Nor does it, or protected mode, keep
   * out a peer with one of the cluster's certificates, which is served as on the direct port.
   */
  accept(stream: Stream, from?: "owner" | "cluster"): Client | undefined {
    const { access, config: { values }, log, stats } = this.#services;
    stats.connectionsReceived++;
    this.#services.turns.tick();
    const isPeer = from === "cluster";
    if (this.#refuses(stream, from !== undefined, isPeer)) return undefined;
    const connection = new Connection(
      this.#shared,
      this,
      stream,
      this.#nextId++,
    );
    connection.client.isTls = !isPeer && stream.isTls === true;
    const directPort = directPortOf(
      stream.isTls ? values.tlsPort : values.port,
      values,
    );
    connection.client.isDirect = isPeer ||
      directPort !== 0 && this.#localPortOf(stream) === directPort;
    connection.client.ioThread = stream.ioThread ?? 0;
    access.logOut(connection.client);
    if (!isPeer && stream.certificate !== undefined) {
      access.logInByCertificate(connection.client, stream.certificate);
    }
    this.#connections.set(connection.client.id, connection);
    this.census.touch(connection.client);
    if (!connection.start()) {
      this.#refusals.send(stream, "-ERR out of memory\r\n");
      this.close(connection, undefined);
    }
    if (log.clients.isOn("verbose")) {
      log.clients.verbose(`Accepted ${stream.remoteAddress}`);
    }
    return connection.client;
  }

  #localPortOf({ localAddress: address }: Stream): number {
    if (address !== this.#lastLocal.address) {
      const port = Number(address.slice(address.lastIndexOf(":") + 1));
      this.#lastLocal = { address, port };
    }
    return this.#lastLocal.port;
  }

  /**
   * Admits a connection that a subsystem serves itself. Returns what to call when that has
   * closed, or undefined if it is refused.
   */
  admitGuest(
    stream: Stream,
    hasOwnPassword: boolean,
  ): (() => void) | undefined {
    if (this.#refuses(stream, false, hasOwnPassword)) return undefined;
    this.#guestCount++;
    return () => this.#guestCount--;
  }

  /** Closes a connection that `maxclients` or protected mode keeps out, and says why. */
  #refuses(stream: Stream, isOwner: boolean, hasOwnPassword: boolean): boolean {
    const { access, config: { values }, stats } = this.#services;
    const isFull = !isOwner && this.#isFull;
    const isProtected = values.protectedMode && !hasOwnPassword &&
      access.users.default.isPasswordFree && !stream.isLoopback;
    if (!isFull && !isProtected) return false;
    stats.connectionsRejected++;
    this.#refusals.send(
      stream,
      isFull ? "-ERR max number of clients reached\r\n" : PROTECTED_MODE_ERROR,
    );
    return true;
  }

  /**
   * Takes a client that stands for one of another node, where it has been let in.
   * `introduce` says who it is. Returns false if there is no memory for it.
   */
  takeProxyClient(
    stream: Stream,
    introduce: (connection: Connection) => void,
  ): boolean {
    const id = this.#nextId++;
    const connection = new Connection(this.#shared, this, stream, id);
    introduce(connection);
    this.#connections.set(id, connection);
    this.census.touch(connection.client);
    this.#proxyCount++;
    if (connection.start()) return true;
    this.close(connection, undefined);
    return false;
  }

  close(
    connection: OwnedConnection,
    reason: string | undefined,
    level: "verbose" | "warning" = "verbose",
  ): void {
    const { client } = connection;
    const { log } = this.#services;
    if (client.isClosed) return;
    client.isClosed = true;
    if (reason !== undefined && log.clients.isOn(level)) {
      log.clients.log(
        level,
        `${reason} id=${client.id} addr=${client.address}`,
      );
    }
    for (const forget of this.#closeHooks) forget(client);
    this.census.remove(client);
    this.#connections.delete(client.id);
    if (client.origin !== undefined) this.#proxyCount--;
    connection.dispose();
  }

  closeBeyondLimit(connection: OwnedConnection): void {
    const { origin } = connection.client;
    if (origin !== undefined) origin.isBeyondLimit = true;
    this.#services.stats.outputLimitDisconnections++;
    this.close(
      connection,
      "Client is closed now for overcoming of output buffer limits.",
      "warning",
    );
  }

  /** `closeBeyondLimit` for somebody who only knows the client's id. */
  closeForOutput(clientId: number): void {
    const connection = this.#connections.get(clientId);
    if (connection !== undefined) this.closeBeyondLimit(connection);
  }

  closeForReply(connection: OwnedConnection): void {
    const name = connection.client.lastCommand?.fullName ?? "<unknown>";
    this.close(
      connection,
      `Replica generated a reply to command '${name}', disconnecting it:`,
      "warning",
    );
  }

  /** The output limit of a client; MONITOR clients have that of subscribers if normal ones have none. */
  outputLimit(client: Client): OutputBufferLimit {
    const { access, config } = this.#services;
    if (access.mustLogIn(client)) return UNAUTHENTICATED_OUTPUT_LIMIT;
    const { normal, pubsub, replica } = config.values.clientOutputBufferLimit;
    if (client.isReplica) return replica;
    if (client.isSubscriber) return pubsub;
    if (!client.isMonitor) return normal;
    return normal.hardBytes === 0 && normal.softBytes === 0 ? pubsub : normal;
  }
}
