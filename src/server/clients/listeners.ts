/** Opens and reopens the sockets the configuration asks for. */

import { directPortOf } from "../../base/address.ts";
import type {
  Listener,
  ListenerHooks,
  Network,
  Stream,
} from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { tlsMaterial } from "./listen_targets.ts";
import { SocketSet } from "./socket_set.ts";
import { TLS_RELOAD_OPTIONS, TLS_RELOAD_PROBLEM } from "./tls_files.ts";
import type { Services } from "../../framework/services.ts";

/** Sockets that are opened anew together. */
type Kind = "tcp" | "tls";

const PORT_PROBLEM = "Unable to listen on this port. Check server logs.";

/** The server's listening sockets. */
export class Listeners {
  readonly #services: Services;
  readonly #network: Network;
  readonly #hooks: ListenerHooks;
  readonly #open: Readonly<Record<Kind, SocketSet>>;
  #unix: Listener | undefined = undefined;

  /** @param network the server's own, or that of its I/O threads */
  constructor(
    services: Services,
    network: Network,
    onStream: (stream: Stream) => void,
  ) {
    const { config, log } = services;
    this.#services = services;
    this.#network = network;
    this.#hooks = {
      onStream,
      keepAlive: () => config.values.tcpKeepalive > 0,
      onFailure: (error) =>
        log.clients.warning(
          `A listening socket failed: ${error.message}`,
        ),
      onRefused: (reason, address) =>
        log.clients.warning(
          `Error accepting a client connection: ${reason} (addr=${address})`,
        ),
    };
    this.#open = {
      tcp: new SocketSet(services, this.#hooks, network),
      tls: new SocketSet(services, this.#hooks, network),
    };
  }

  /** Opens everything; false if something failed, and the log says what. */
  async open(): Promise<boolean> {
    const { log, config } = this.#services;
    const { port, tlsPort } = config.values;
    if (tlsPort !== 0 && tlsMaterial(this.#services) === undefined) {
      log.clients.warning(
        "Failed to configure TLS, for the reason logged above.",
      );
      return false;
    }
    if (!this.#reopen("tls")) {
      log.clients.warning(
        `Failed listening on port ${tlsPort} (TLS), aborting.`,
      );
      return false;
    }
    // TLS may take a moment: whoever is answered on one port may use the other.
    await this.#open.tls.whenListening();
    if (!this.#reopen("tcp")) {
      log.clients.warning(`Failed listening on port ${port} (TCP), aborting.`);
      return false;
    }
    await this.#open.tcp.whenListening();
    return await this.#openUnix();
  }

  /** Follows changes of addresses, ports and certificates at run time. */
  follow(): void {
    const { config } = this.#services;
    const port = (kind: Kind) => () => {
      if (!this.#reopen(kind)) return PORT_PROBLEM;
      this.#services.events.emit("portsChanged");
      return null;
    };
    config.onChange("port", port("tcp"));
    config.onChange("tls-port", port("tls"));
    config.onChange(
      ["cluster-forward", "cluster-direct-port-offset"],
      () => port("tcp")() ?? port("tls")(),
    );
    config.onChange("bind", () => {
      const isBound = this.#reopen("tcp") && this.#reopen("tls");
      return isBound ? null : "Failed to bind to specified addresses.";
    });
    config.onChange(
      TLS_RELOAD_OPTIONS,
      () => this.#reopen("tls") ? null : TLS_RELOAD_PROBLEM,
    );
  }

  /** How many sockets listen. */
  get count(): number {
    const { tcp, tls } = this.#open;
    return tcp.count + tls.count + (this.#unix === undefined ? 0 : 1);
  }

  /** The addresses that clients can connect to, by Redis's names of connection types. */
  get addresses(): Record<Kind | "unix", readonly string[]> {
    const { tcp, tls } = this.#open;
    const path = this.#services.config.values.unixsocket;
    const unix = this.#unix === undefined ? [] : [path!];
    return { tcp: tcp.addresses, tls: tls.addresses, unix };
  }

  /** Resolves when nobody can connect any more. */
  async close(): Promise<void> {
    const { tcp, tls } = this.#open;
    const closing = [tcp.close(), tls.close()];
    if (this.#unix !== undefined) {
      closing.push(this.#unix.close());
      this.#removeSocket(this.#services.config.values.unixsocket!);
      this.#unix = undefined;
    }
    await Promise.all(closing);
  }

  // ---------------------------------------------------------- TCP and TLS

  /** Makes the open sockets of a kind those the configuration asks for. */
  #reopen(kind: Kind): boolean {
    const { values } = this.#services.config;
    const port = kind === "tcp" ? values.port : values.tlsPort;
    const ports = port === 0 ? [] : [port, directPortOf(port, values)];
    return this.#open[kind].listenOn(kind, ports);
  }

  // ---------------------------------------------------------- Unix socket

  async #openUnix(): Promise<boolean> {
    const { config, log } = this.#services;
    const { unixsocket: path, unixsocketperm } = config.values;
    if (!path) return true;
    this.#removeSocket(path);
    let isOpen = true;
    const onFailure = (error: ListenError) => {
      log.clients.warning(`Failed opening Unix socket: bind: ${error.message}`);
      isOpen = false;
    };
    try {
      this.#unix = this.#network.listen(
        { kind: "unix", path, permissions: unixsocketperm },
        { ...this.#hooks, onFailure },
      );
    } catch (error) {
      if (!(error instanceof ListenError)) throw error;
      onFailure(error);
    }
    // Node.js, and a thread for sockets, find it out a little later.
    await this.#unix?.whenListening;
    return isOpen;
  }

  /** A socket that an earlier run has left behind would be in the way. */
  #removeSocket(path: string): void {
    try {
      this.#services.files.remove(path);
    } catch {
      // Not there.
    }
  }
}
