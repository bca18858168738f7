/** Sockets: those of `node:net` and `node:tls` behind the interfaces of base. */

import { chmodSync } from "node:fs";
import net, { type Server, type Socket } from "node:net";
import process from "node:process";
import type {
  ConnectTarget,
  Listener,
  ListenerHooks,
  ListenTarget,
  MachineNetwork,
  Stream,
} from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { Handshakes } from "../_handshakes.ts";
import { connectSocket } from "../_socket_connect.ts";
import { SocketStream } from "../_socket_stream.ts";
import { createTlsServer, materialOf } from "../_tls_server.ts";
import { listenOn, problemOf, toListenError } from "./sockets.ts";

/** Loaded when first needed: few servers use it, and every start would wait for it. */
const tls = () => process.getBuiltinModule("node:tls");

class NodeListener implements Listener {
  readonly target: ListenTarget;
  readonly whenListening: Promise<void>;
  readonly #hooks: ListenerHooks;
  readonly #server: Server;
  #onClose: () => void = () => {};

  constructor(
    target: ListenTarget,
    hooks: ListenerHooks,
    handshakes: Handshakes,
  ) {
    this.target = target;
    this.#hooks = hooks;
    this.#server = this.#makeServer(target, handshakes);
    // A peer that has nothing more to say may still wait for replies.
    this.#server.on("error", () => {});
    const listening = target.kind === "unix"
      ? this.#listenUnix(target.path, target.permissions)
      : listenOn(this.#server, { ...target, hostname: target.host });
    this.whenListening = new Promise((resolve) => {
      // One that is closed at once, by a CONFIG SET that fails, never begins to listen.
      this.#onClose = resolve;
      listening.catch((error) => hooks.onFailure(toListenError(error))).then(
        resolve,
      );
    });
  }

  #makeServer(target: ListenTarget, handshakes: Handshakes): Server {
    if (target.kind === "tls") {
      return createTlsServer(target, {
        hooks: this.#hooks,
        handshakes,
        take: (socket) => this.#hooks.onStream(new SocketStream(socket, "")),
        material: () => target,
      });
    }
    const options = { allowHalfOpen: true, noDelay: true };
    const path = target.kind === "unix" ? target.path : "";
    return net.createServer(options, (socket) => this.#take(socket, path));
  }

  #listenUnix(path: string, permissions: number): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen(path, resolve);
      // Node.js has bound it by now.
      if (permissions !== 0 && this.#server.listening) {
        chmodSync(path, permissions);
      }
    });
  }

  #take(socket: Socket, unixPath: string): void {
    if (this.#hooks.keepAlive()) socket.setKeepAlive(true);
    this.#hooks.onStream(new SocketStream(socket, unixPath));
  }

  unref(): void {
    this.#server.unref();
  }

  close(): Promise<void> {
    // Its own end would wait for the last client; the socket is gone at once.
    this.#server.close();
    this.#onClose();
    return Promise.resolve();
  }
}

/** The sockets of the machine. */
export class NodeNetwork implements MachineNetwork {
  readonly #handshakes = new Handshakes();

  limitHandshakes(limit: () => number): void {
    this.#handshakes.limit = limit;
  }

  listen(target: ListenTarget, hooks: ListenerHooks): Listener {
    try {
      return new NodeListener(target, hooks, this.#handshakes);
    } catch (error) {
      throw error instanceof ListenError ? error : toListenError(error);
    }
  }

  probe(target: ListenTarget): void {
    if (target.kind === "unix") return;
    const problem = problemOf({ ...target, hostname: target.host });
    if (problem !== undefined) throw problem;
    try {
      if (target.kind === "tls") tls().createSecureContext(materialOf(target));
    } catch (error) {
      throw toListenError(error);
    }
  }

  connect(target: ConnectTarget, timeoutMs: number): Promise<Stream> {
    return connectSocket(target, timeoutMs);
  }
}
