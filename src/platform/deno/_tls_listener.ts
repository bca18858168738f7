/**
 * TLS listeners, through Deno's `node:tls`. `Deno.listenTls` is not used: it cannot ask
 * for client certificates, refuses X.509 v1, and keeps the descriptor of a closed
 * connection for as long as the peer neither finishes its handshake nor reads.
 * A reactor, if there is one, accepts the connections and serves their sockets.
 */

import type { Server, TLSSocket } from "node:tls";
import type {
  Listener,
  ListenerHooks,
  ListenTarget,
} from "../../base/interfaces.ts";
import { assertKeyPair } from "../../base/certificate_chain.ts";
import { ListenError } from "../../base/listen_error.ts";
import type { Handshakes } from "../_handshakes.ts";
import { keepAccepting } from "../_keep_accepting.ts";
import { noteRuntimeIo, useNodeSockets } from "./_runtime_io.ts";
import { createTlsServer, materialOf, type TlsTarget } from "../_tls_server.ts";
import { clientProblem } from "./_certificate_checks.ts";
import { addressOf } from "./_listen_address.ts";
import { tlsStreamOf } from "./_tls_stream.ts";
import type { Reactor } from "./reactor/mod.ts";
import { TlsStream } from "./reactor/tls_stream.ts";

/** A listening socket for TLS. */
export class TlsListener implements Listener {
  #target: TlsTarget;
  readonly whenListening: Promise<void>;
  /** Resolves when it has been closed and has let go of its address. */
  readonly ended: Promise<void>;
  isClosed = false;
  readonly #server: Server;
  /** Set if a reactor accepts. */
  readonly #stopAccepting: (() => void) | undefined;
  #onEnd: () => void = () => {};

  /** Throws if the address is not free, or the certificate and key no pair. */
  constructor(
    target: TlsTarget,
    hooks: ListenerHooks,
    handshakes: Handshakes,
    reactor: Reactor | undefined,
  ) {
    this.#target = target;
    assertUsable(target);
    useNodeSockets();
    this.#server = createTlsServer(target, {
      hooks,
      handshakes,
      take: (socket) =>
        hooks.onStream(
          TlsStream.of(socket)?.secure(socket) ?? tlsStreamOf(socket),
        ),
      material: () => this.#target,
      checkClient: clientProblem,
    });
    this.ended = new Promise((resolve) => this.#onEnd = resolve);
    this.#stopAccepting = reactor && this.#acceptIn(reactor, hooks);
    this.whenListening = this.#stopAccepting === undefined
      ? this.#listen(hooks)
      : Promise.resolve();
  }

  /** Returns what stops it, or undefined if the reactor cannot take the socket. */
  #acceptIn(reactor: Reactor, hooks: ListenerHooks): (() => void) | undefined {
    const server = this.#server;
    const listener = Deno.listen(addressOf(this.#target));
    const stop = reactor.acceptFrom(listener, "", {
      keepAlive: () => hooks.keepAlive(),
      onStream: (raw, ends) =>
        server.emit("connection", new TlsStream(raw, ends).transport),
    });
    if (stop === undefined) return void listener.close();
    const nameEnds = (socket: TLSSocket): void => {
      Object.defineProperties(socket, TlsStream.of(socket)?.ends ?? {});
    };
    server.prependListener("secureConnection", nameEnds);
    server.prependListener("tlsClientError", (_, socket) => nameEnds(socket));
    return () => {
      stop();
      listener.close();
    };
  }

  #listen(hooks: ListenerHooks): Promise<void> {
    const target = this.#target;
    keepAccepting(this.#server);
    this.#server.on("error", (error: Error) => {
      if (!this.#server.listening && !this.isClosed) {
        hooks.onFailure(new ListenError(error.message, false));
      }
    });
    const whenListening = new Promise<void>((resolve) => {
      for (const event of ["listening", "error", "close"]) {
        this.#server.once(event, () => resolve());
      }
    });
    this.#server.listen({
      host: target.host,
      port: target.port,
      ...target.backlog > 0 && { backlog: target.backlog },
      ...target.isShared && { reusePort: true },
    });
    return whenListening;
  }

  get target(): ListenTarget {
    return this.#target;
  }

  adopt(target: ListenTarget): boolean {
    const { host, port, backlog } = this.#target;
    if (
      target.kind !== "tls" || target.host !== host || target.port !== port ||
      target.backlog !== backlog
    ) return false;
    assertUsable({ ...target, port: 0 });
    this.#server.setSecureContext(materialOf(target));
    // The server reads it for each connection.
    const requestCert = target.clientCertificates !== "no";
    Object.assign(this.#server, { requestCert });
    this.#target = target;
    return true;
  }

  close(): Promise<void> {
    if (this.isClosed) return this.ended;
    this.isClosed = true;
    noteRuntimeIo();
    if (this.#stopAccepting === undefined) this.#server.close();
    else this.#stopAccepting();
    // Its end would wait for the last client; the socket is gone before.
    setTimeout(this.#onEnd, 0);
    return this.ended;
  }
}

/**
 * Throws if the address is not free, or the certificate and key are no pair: Node's
 * server would report neither before a client connects.
 */
export function assertUsable(
  { host, port, certificate, key, isShared = false }: TlsTarget,
): void {
  const address = { hostname: host, port, reusePort: isShared };
  try {
    Deno.listenTls({ ...address, cert: certificate, key }).close();
  } catch (error) {
    // `node:tls` serves an X.509 v1 certificate, but does not compare it with the key.
    if (!/UnsupportedCertVersion/.test((error as Error).message)) throw error;
    assertKeyPair(certificate, key);
  }
}
