/** Connections from a test to the machines, through `_relay.ts`. */

import { repositoryRoot, RespClient, toPlain } from "../../_support/mod.ts";
import { DENO, PASSWORD, WAIT_MS } from "./_site.ts";

/** The ports of a machine's first node. */
export const PORTS = {
  clients: 6379,
  direct: 11379,
  nodes: 16379,
  etcd: 22379,
  etcdPeers: 23379,
  sentinel: 26379,
};

const socketOf = ({ directory }) => `${directory}/relay`;

export async function startRelay(site) {
  const relay = `${repositoryRoot}tests/e2e/high_availability/_relay.ts`;
  await site.applications.start(`exec ${DENO} ${relay} ${socketOf(site)}`)
    .says(/Relaying/);
}

export class Connection {
  #client;

  constructor(client, name) {
    this.#client = client;
    this.name = name;
  }

  /** Connects to `{ host, port }`, and authenticates unless `login` is empty. */
  static async open(site, { host, port }, options = {}) {
    const { login = [PASSWORD], timeoutMs = WAIT_MS } = options;
    const path = socketOf(site);
    const client = await RespClient.connect({ path }, { timeoutMs });
    try {
      await client.call(host, port);
      if (login.length > 0) await client.call("AUTH", ...login);
      return new Connection(client, `${host}:${port}`);
    } catch (error) {
      client.close();
      throw error;
    }
  }

  call(...command) {
    return this.#client.call(...command);
  }

  /** Errors are among the replies. */
  async pipeline(commands) {
    const replies = await this.#client.pipeline(commands);
    return replies.map(({ value }) => toPlain(value));
  }

  [Symbol.dispose]() {
    this.#client.close();
  }
}

/** Sends one command on a connection of its own. */
export async function ask(site, address, command, options) {
  using connection = await Connection.open(site, address, options);
  return await connection.call(...command);
}
