/** A port beside that of the clients, on the same addresses and by default with the same certificates. */

import type { Stream, TlsMaterial } from "../../base/interfaces.ts";
import type { Option } from "../../config/mod.ts";
import type { Services } from "../../framework/services.ts";
import { SocketSet } from "./socket_set.ts";
import { TLS_RELOAD_OPTIONS } from "./tls_files.ts";

/** Dependencies of {@linkcode ServicePort}. */
export interface ServicePortParts {
  /** As the log and errors name the port and its connections. */
  readonly name: string;
  readonly log: { warning(text: string): void };
  /** 0 closes it. */
  port(): number;
  isTls(): boolean;
  /** Certificates in place of those for clients. */
  certificates?(): TlsMaterial | undefined;
  onStream(stream: Stream): void;
}

/** Listens, and follows `bind` and renewed certificates. */
export class ServicePort {
  readonly #services: Services;
  readonly #parts: ServicePortParts;
  readonly #sockets: SocketSet;

  constructor(services: Services, parts: ServicePortParts) {
    const { name, log, onStream } = parts;
    this.#services = services;
    this.#parts = parts;
    this.#sockets = new SocketSet(services, {
      onStream,
      keepAlive: () => true,
      onFailure: (error) =>
        log.warning(`Stopped listening on the ${name} port: ${error.message}`),
      onRefused: (reason, address) =>
        log.warning(`Rejected a ${name} connection from ${address}: ${reason}`),
    });
  }

  /**
   * False if it cannot listen, and the log says why.
   *
   * @param options those that `port` and `isTls` depend on, if they can change
   */
  async open(options: readonly ("tls-cluster" | Option)[]): Promise<boolean> {
    if (!this.reopen()) return false;
    this.#services.config.onChange(
      ["bind", ...options, ...TLS_RELOAD_OPTIONS],
      () =>
        this.reopen()
          ? null
          : `Unable to listen on the ${this.#parts.name} port. Check server logs.`,
    );
    await this.#sockets.whenListening();
    return true;
  }

  /** False if it cannot listen, and the log says why. */
  /** Follows a change of `port` that no option has caused. False as for `open`. */
  reopen(): boolean {
    const parts = this.#parts;
    const kind = parts.isTls() ? "tls" : "tcp";
    return this.#sockets.listenOn(kind, [parts.port()], parts.certificates?.());
  }

  /** Resolves when nobody can connect to it any more. */
  close(): Promise<void> {
    return this.#sockets.close();
  }
}
