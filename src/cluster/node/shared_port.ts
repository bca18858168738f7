/**
 * `cluster-shared-port`: the _entry nodes_ of one machine listen on it together, and the kernel
 * spreads its connections (SO_REUSEPORT). Each entry node sends its own batch to every shard, so
 * there are few of them until they have many clients (decision 0040).
 */

import { hostOf } from "../../base/address.ts";
import { fromBytes } from "../../base/byte_string.ts";
import { hostsOf, tlsMaterial } from "../../server/clients/listen_targets.ts";
import { SocketSet } from "../../server/clients/socket_set.ts";
import { TLS_RELOAD_OPTIONS } from "../../server/clients/tls_files.ts";
import type { Server } from "../../server/server.ts";
import type { Links } from "../bus/links.ts";
import { entryNodeCount } from "../entry_nodes.ts";
import { optionsOf } from "../options.ts";

/** Client IDs begin at a random number below this, so that two nodes hardly share one. */
const FIRST_ID_MAX = 2 ** 29;
/** Where the system cannot share a port, one node has it, and another takes it when that one ends. */
const RETRY_MS = 500;
/** When an entry node has more clients, batches stay full on all nodes. */
const CLIENTS_MAX = 100;
/** A node tells those of its machine its role and its sockets. */
const CHANNEL = "shared-port";

/** `ready`: it would listen if others did not. `crowded`: it listens, and so should all. */
type Role = "absent" | "ready" | "listening" | "crowded";

/** Listens only while this node can serve any client of the cluster, and is one of the entry nodes. */
export class SharedPort {
  readonly #server: Server;
  readonly #links: Links;
  readonly #self: () => string;
  readonly #sockets: SocketSet;
  /** What the processes of this machine have said last, by node. */
  readonly #others = new Map<string, { run: string; text: string }>();
  /** What this one has said last, and to whom. */
  #text = "";
  readonly #told = new Set<string>();
  #isServing = false;
  #isLeaving = false;
  /** The port and addresses that were last asked for. */
  #wanted = "";
  /** Closing a socket resets the connections that wait at it, so one that is in use stays. */
  #isUsed = false;
  #isCrowded = false;
  /** After a failure, the time of the next attempt. */
  #retryMs = Infinity;

  constructor(server: Server, links: Links, self: () => string) {
    const { clients, config, log, random } = server;
    this.#server = server;
    this.#links = links;
    this.#self = self;
    this.#sockets = new SocketSet(server, {
      onStream: (stream) => {
        this.#isUsed = true;
        clients.accept(stream);
        if (this.#isCrowded || clients.count <= CLIENTS_MAX) return;
        this.#isCrowded = true;
        this.update();
      },
      keepAlive: () => config.values.tcpKeepalive > 0,
      onFailure: (error) =>
        log.cluster.warning(
          `Stopped listening on the shared port: ${error.message}`,
        ),
      onRefused: (reason, address) =>
        log.clients.warning(
          `Error accepting a client connection: ${reason} (addr=${address})`,
        ),
    });
    links.receive(CHANNEL, (payload, { node, run }) => {
      this.#others.set(node, { run, text: fromBytes(payload) });
      this.update();
    });
    config.onChange(["bind", "port", ...TLS_RELOAD_OPTIONS], () => {
      // A new certificate leaves the port and its addresses as they are.
      if (this.#wanted !== "") this.#wanted = "changed";
      this.update();
      config.settle(this.#sockets.whenListening());
      return null;
    });
    // A client may name its other connection by ID, which may have come to another node.
    if (optionsOf(server).clusterSharedPort === 0) return;
    clients.skipIds(Math.floor(random.fraction() * FIRST_ID_MAX));
  }

  get isListening(): boolean {
    return this.#sockets.count > 0;
  }

  /** The link to a node has been made or lost. */
  noteLink(node: string): void {
    const link = this.#links.linkTo(node);
    const isNear = link !== undefined && node !== this.#self() &&
      hostOf(link.localAddress) === hostOf(link.remoteAddress);
    if (isNear) this.#told.add(node);
    else this.#told.delete(node);
    if (isNear && this.#text !== "") {
      this.#links.send(node, CHANNEL, this.#text);
    }
    this.update();
  }

  /** Has another node take the port before this one shuts down. */
  noteLeaving(isLeaving: boolean): void {
    this.#isLeaving = isLeaving;
    this.update();
  }

  update(isServing: boolean = this.#isServing): void {
    const values = optionsOf(this.#server);
    const { bind, clusterSharedPort: port } = values;
    this.#isServing = isServing;
    if (port === 0) return;
    const isReady = isServing && values.clusterForward;
    // A node without a plain port must not open one here.
    const isTls = values.port === 0 && values.tlsPort !== 0;
    const sockets = `${port} ${bind} ${isTls}`;
    this.#listen(isReady && this.#isEntry(sockets) ? sockets : "", isTls);
    const text = `${this.#roleOf(isReady)} ${sockets}`;
    if (text === this.#text) return;
    this.#text = text;
    for (const node of this.#told) this.#links.send(node, CHANNEL, text);
  }

  #roleOf(isReady: boolean): Role {
    if (!isReady || this.#isLeaving || this.#retryMs < Infinity) {
      return "absent";
    }
    if (!this.isListening) return "ready";
    return this.#isCrowded ? "crowded" : "listening";
  }

  /** Nodes that listen come first, and among equals those with lower IDs. */
  #isEntry(sockets: string): boolean {
    if (this.#isUsed) return true;
    const { clusterSharedPortNodes: given } = optionsOf(this.#server);
    const { isListening } = this;
    let aheadCount = 0;
    for (const node of this.#told) {
      const other = this.#others.get(node);
      if (
        other === undefined || other.run !== this.#links.linkTo(node)?.peer.run
      ) continue;
      const has = (role: Role): boolean => other.text === `${role} ${sockets}`;
      if (has("crowded") && given === 0) return true;
      const isLower = node < this.#self();
      const isAhead = has("listening") || has("crowded")
        ? isLower || !isListening
        : has("ready") && isLower && !isListening;
      if (isAhead) aheadCount++;
    }
    return aheadCount <
      (given || entryNodeCount(this.#server.process.coreCount));
  }

  #listen(wanted: string, isTls: boolean): void {
    const { bind, clusterSharedPort: port, tcpBacklog } = optionsOf(
      this.#server,
    );
    const isRetry = wanted === this.#wanted;
    const nowMs = this.#server.clock.monotonicMs();
    if (isRetry && nowMs < this.#retryMs) return;
    this.#wanted = wanted;
    const common = { port, backlog: tcpBacklog, isShared: true };
    const needsTls = isTls && wanted !== "";
    const material = needsTls ? tlsMaterial(this.#server) : undefined;
    const isPossible = !needsTls || material !== undefined;
    const targets = (wanted && isPossible ? hostsOf(bind) : []).map((host) =>
      material
        ? { kind: "tls" as const, host, ...common, ...material }
        : { kind: "tcp" as const, host, ...common }
    );
    const isOpen = this.#sockets.reopen(targets, isRetry) && isPossible;
    this.#retryMs = isOpen ? Infinity : nowMs + RETRY_MS;
    if (isOpen || isRetry) return;
    this.#server.log.cluster.warning(
      `Cannot listen on the shared port ${port}. This node serves its own port, and takes that one when it is free. Sharing a port needs Linux`,
    );
  }

  close(): Promise<void> {
    this.#isServing = false;
    return this.#sockets.close();
  }
}
