/** A pool of connections to the nodes of a cluster, one per address. */

import { hostOf } from "../../base/address.ts";
import type { Stream } from "../../base/interfaces.ts";
import { RespClient } from "../../base/resp/client.ts";
import { type Address, addressText, type Endpoint } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { Server } from "../common/server.ts";

/** How to authenticate with every node. */
export type Login = Pick<Endpoint, "isTls" | "user" | "password">;

/** A node waits for up to 30 seconds for the store to confirm a change. */
const SILENCE_MS_MAX = 40_000;
/** A node that does not answer a question within this time counts as unreachable. */
const QUESTION_MS_MAX = 10_000;
/** Saving takes as long as it takes; this is the longest time that a timer has. */
const ANY_TIME_MS = 2 ** 31 - 1;
const REPLY_BYTES_MAX = 64 * 1024 * 1024;
const PASSWORD_ADVICE = "set AIKV_PASSWORD";

function timeoutOf(args: readonly string[]): number {
  if (args[0] === "SHUTDOWN") return ANY_TIME_MS;
  const isChange = args[0] === "CLUSTER" && args.length > 2;
  return isChange ? SILENCE_MS_MAX : QUESTION_MS_MAX;
}

/** Connects on demand, and reconnects after a connection is lost. */
export class Connections {
  readonly #open: (endpoint: Endpoint) => Promise<Stream>;
  readonly #login: Login;
  readonly #servers = new Map<string, Server>();
  readonly #ips = new Map<string, string>();

  constructor(open: (endpoint: Endpoint) => Promise<Stream>, login: Login) {
    this.#open = open;
    this.#login = login;
  }

  get isTls(): boolean {
    return this.#login.isTls;
  }

  /** The server at an address. It takes one call at a time. */
  at(address: Address): Server {
    const name = addressText(address);
    const server = this.#servers.get(name) ?? new Server(
      { ...this.#login, host: address.host, port: address.port },
      (endpoint) => this.#connect(endpoint),
      PASSWORD_ADVICE,
    );
    this.#servers.set(name, server);
    return server;
  }

  async #connect(endpoint: Endpoint) {
    const stream = await this.#open(endpoint);
    this.#ips.set(addressText(endpoint), hostOf(stream.remoteAddress));
    const client = new RespClient(stream, QUESTION_MS_MAX, REPLY_BYTES_MAX);
    return {
      get isClosed() {
        return client.isClosed;
      },
      close: () => client.close(),
      call: (...args: readonly string[]) => {
        client.timeoutMs = timeoutOf(args);
        return client.call(...args);
      },
    };
  }

  /** The IP address to which a host name resolved for the latest connection. */
  ipOf(address: Address): string {
    return this.#ips.get(addressText(address)) ?? address.host;
  }

  /** Where to connect to a node that the user has not named. Certificates are for names. */
  advertised({ hostname, ip, port }: NodeLine): Address {
    return { host: this.#login.isTls && hostname || ip, port };
  }

  close(): void {
    for (const server of this.#servers.values()) server.close();
  }
}
