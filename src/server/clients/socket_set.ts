/** Listening sockets that belong together, such as those of a port on several addresses. */

import type {
  Listener,
  ListenerHooks,
  ListenTarget,
  Network,
  TlsMaterial,
} from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { hostOf, hostsOf, tlsMaterial } from "./listen_targets.ts";
import type { Services } from "../../framework/services.ts";

/** A socket for the internet. */
type InternetTarget = Exclude<ListenTarget, { readonly kind: "unix" }>;

/** Opens and closes sockets until they match a list of addresses. */
export class SocketSet {
  readonly #services: Services;
  readonly #hooks: ListenerHooks;
  readonly #network: Network;
  #open: readonly Listener[] = [];

  constructor(
    services: Services,
    hooks: ListenerHooks,
    network: Network = services.network,
  ) {
    this.#services = services;
    this.#hooks = hooks;
    this.#network = network;
  }

  /** How many sockets listen. */
  get count(): number {
    return this.#open.length;
  }

  /** The addresses that the sockets listen on; `*` stands for all of IPv4 and IPv6. */
  get addresses(): string[] {
    return this.#open.map(({ target }) => {
      const { host, port } = target as InternetTarget;
      if (host === "::") return `*:${port}`;
      return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
    });
  }

  /** Resolves when clients can connect to all; undefined if they can already. */
  whenListening(): Promise<void> | undefined {
    const waits = this.#open.flatMap(({ whenListening }) =>
      whenListening ?? []
    );
    return waits.length === 0
      ? undefined
      : Promise.all(waits).then(() => undefined);
  }

  /** `reopen` for these ports on the addresses of `bind`, where 0 is none. `CONFIG SET` waits until they listen. */
  listenOn(
    kind: InternetTarget["kind"],
    ports: readonly number[],
    certificates?: TlsMaterial,
  ): boolean {
    const { config } = this.#services;
    const { bind, tcpBacklog: backlog } = config.values;
    const addresses = hostsOf(bind).flatMap((host) =>
      ports.filter((port) => port !== 0).map((port) => ({
        host,
        port,
        backlog,
      }))
    );
    const isTls = kind === "tls" && addresses.length > 0;
    const material = isTls
      ? certificates ?? tlsMaterial(this.#services)
      : undefined;
    if (isTls && material === undefined) return false;
    const wanted = addresses.map((address): InternetTarget =>
      material
        ? { kind: "tls", ...address, ...material }
        : { kind: "tcp", ...address }
    );
    if (!this.reopen(wanted)) return false;
    config.settle(this.whenListening());
    return true;
  }

  /**
   * Makes the open sockets those that are wanted; false if that cannot be, and the log
   * says why. Sockets that stay are not touched. On failure some may be closed: calling
   * it again with the former ones opens them anew.
   *
   * @param isQuiet the log has been told why already
   */
  reopen(wanted: readonly InternetTarget[], isQuiet: boolean = false): boolean {
    if (!this.#adopt(wanted)) return false;
    const open = this.#open;
    const kept = open.filter(({ target }) =>
      wanted.some((one) => isSame(target, one))
    );
    const leaving = open.filter((listener) => !kept.includes(listener));
    const missing = wanted.filter((one) =>
      !kept.some(({ target }) => isSame(target, one))
    );
    // On the port that is wanted, they would be in the way; else they wait
    // until it is certain that they can be replaced.
    const inTheWay = leaving.filter(({ target }) =>
      missing.some((one) => portOf(one) === portOf(target))
    );
    for (const listener of inTheWay) listener.close();
    const opened = this.#listenOnAll(missing, isQuiet);
    if (opened === undefined) {
      this.#open = open.filter((one) => !inTheWay.includes(one));
      return false;
    }
    for (const listener of leaving) listener.close();
    this.#open = [...kept, ...opened];
    return true;
  }

  /** Resolves when nobody can connect any more. */
  async close(): Promise<void> {
    const open = this.#open;
    this.#open = [];
    await Promise.all(open.map((listener) => listener.close()));
  }

  /** Has open sockets serve what is wanted of their addresses, where they can. */
  #adopt(wanted: readonly ListenTarget[]): boolean {
    try {
      for (const listener of this.#open) {
        const { target } = listener;
        if (wanted.some((one) => isSame(target, one))) continue;
        wanted.some((one) => listener.adopt?.(one));
      }
      return true;
    } catch (error) {
      this.#services.log.clients.warning(`Failed to configure TLS: ${error}`);
      return false;
    }
  }

  /** Undefined, and closes what it opened, if one cannot be had. */
  #listenOnAll(
    targets: readonly InternetTarget[],
    isQuiet: boolean,
  ): Listener[] | undefined {
    const opened: Listener[] = [];
    for (const target of targets) {
      const listener = this.#listenOn(target, isQuiet);
      if (listener === "unavailable") continue;
      if (listener !== undefined) opened.push(listener);
      else {
        for (const one of opened) one.close();
        return undefined;
      }
    }
    return opened;
  }

  #listenOn(
    target: InternetTarget,
    isQuiet: boolean,
  ): Listener | "unavailable" | undefined {
    const { log, config } = this.#services;
    try {
      return this.#network.listen(target, this.#hooks);
    } catch (error) {
      if (!(error instanceof ListenError)) throw error;
      if (target.host === "::" && error.isUnavailable) {
        // No IPv6 here: the IPv4 half of what `::` would have served.
        return this.#listenOn({ ...target, host: "0.0.0.0" }, isQuiet);
      }
      if (!isQuiet) {
        log.clients.warning(
          `Could not create server TCP listening socket ${target.host}:${target.port}: bind: ${error.message}`,
        );
      }
      const isOptional = config.values.bind.some((address) =>
        address.startsWith("-") && hostOf(address) === target.host
      );
      return isOptional && error.isUnavailable ? "unavailable" : undefined;
    }
  }
}

function portOf(target: ListenTarget): number {
  return target.kind === "unix" ? 0 : target.port;
}

/** Whether a socket on `a` serves for `b`. A changed certificate is another target. */
function isSame(a: ListenTarget, b: ListenTarget): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
