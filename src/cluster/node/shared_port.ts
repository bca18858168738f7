/** `cluster-shared-port`: the nodes of one machine listen on it together, and the kernel spreads its connections (SO_REUSEPORT). */

import { hostsOf, tlsMaterial } from "../../server/clients/listen_targets.ts";
import { SocketSet } from "../../server/clients/socket_set.ts";
import { TLS_RELOAD_OPTIONS } from "../../server/clients/tls_files.ts";
import type { Server } from "../../server/server.ts";
import { optionsOf } from "../options.ts";

/** Client IDs begin at a random number below this, so that two nodes hardly share one. */
const FIRST_ID_MAX = 2 ** 29;
/** Where the system cannot share a port, one node has it, and another takes it when that one ends. */
const RETRY_MS = 500;

/** Listens only while this node can serve any client of the cluster. */
export class SharedPort {
  readonly #server: Server;
  readonly #sockets: SocketSet;
  /** The port and addresses that were last asked for. */
  #wanted = "";
  /** After a failure, the time of the next attempt. */
  #retryMs = Infinity;

  constructor(server: Server) {
    const { clients, config, log, random } = server;
    this.#server = server;
    this.#sockets = new SocketSet(server, {
      onStream: (stream) => void clients.accept(stream),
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
    config.onChange(["bind", "port", ...TLS_RELOAD_OPTIONS], () => {
      const isServing = this.#wanted !== "";
      this.#wanted = "";
      this.update(isServing);
      config.settle(this.#sockets.whenListening());
      return null;
    });
    // A client may name its other connection by ID, which may have come to another node.
    if (optionsOf(server).clusterSharedPort === 0) return;
    clients.skipIds(Math.floor(random.fraction() * FIRST_ID_MAX));
  }

  update(isServing: boolean): void {
    const values = optionsOf(this.#server);
    const { bind, clusterSharedPort: port, tcpBacklog } = values;
    const isWanted = isServing && values.clusterForward && port !== 0;
    // A node without a plain port must not open one here.
    const isTls = isWanted && values.port === 0 && values.tlsPort !== 0;
    const wanted = isWanted ? `${port} ${bind} ${isTls}` : "";
    const isRetry = wanted === this.#wanted;
    const nowMs = this.#server.clock.monotonicMs();
    if (isRetry && nowMs < this.#retryMs) return;
    this.#wanted = wanted;
    const common = { port, backlog: tcpBacklog, isShared: true };
    const material = isTls ? tlsMaterial(this.#server) : undefined;
    const isPossible = !isTls || material !== undefined;
    const targets = (isWanted && isPossible ? hostsOf(bind) : []).map((host) =>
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
    return this.#sockets.close();
  }
}
