/** Connections to the nodes, which log in as the nodes do among themselves. */

import { type ByteString, decodeText, toText } from "../../base/byte_string.ts";
import { ConnectError } from "../../base/connect_error.ts";
import type { Files } from "../../base/interfaces.ts";
import {
  RespClient,
  RespConnectionError,
  RespError,
  type RespReply,
} from "../../base/resp/client.ts";
import { byteStringOf, Info } from "../common/server.ts";
import type { LocalNode } from "./folder.ts";
import type { NodeAccess } from "./host.ts";
import { loginOf } from "./login.ts";

/** A node is not there, or says no; the message is for people. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  /** The message without the node's name. */
  readonly problem: string;
  /** There is no such node at its port, or it has gone. */
  readonly isAbsence: boolean;

  constructor(node: LocalNode, problem: string, isAbsence = false) {
    super(`${node.name} ${problem}`);
    this.problem = problem;
    this.isAbsence = isAbsence;
  }
}

/** A node may be busy for a while, as with a slow command. */
const SILENCE_MS_MAX = 10_000;
/** The longest time that a timer takes. */
const ANY_TIME_MS = 2 ** 31 - 1;

/** One connection to a node, which is checked to be that of its directory. */
export class NodeClient {
  readonly #node: LocalNode;
  readonly #client: RespClient;

  private constructor(node: LocalNode, client: RespClient) {
    this.#node = node;
    this.#client = client;
  }

  /** Rejects with {@linkcode NodeError}, also if another server has the node's port. */
  static async connect(
    { files, connect }: NodeAccess,
    node: LocalNode,
  ): Promise<NodeClient> {
    const { port } = node.settings;
    const stream = await connect(port).catch((error) => {
      if (!(error instanceof ConnectError)) throw error;
      throw new NodeError(node, "is not responding", true);
    });
    const client = new NodeClient(
      node,
      new RespClient(stream, SILENCE_MS_MAX),
    );
    try {
      const { user, password } = loginOf(files, node);
      if (password !== null) {
        await client.call("AUTH", ...user === null ? [] : [user], password);
      }
      const info = await client.info("INFO", "server");
      const path = decodeText(info.get("config_file")) ?? "";
      if (isSame(files, path, node.configurationPath)) return client;
      throw new NodeError(
        node,
        `is not responding: another server is using port ${port}`,
        true,
      );
    } catch (error) {
      client.#client.close();
      throw error;
    }
  }

  /** The reply to a command as a byte string. */
  async text(...args: readonly (ByteString | number)[]): Promise<ByteString> {
    return byteStringOf(await this.call(...args));
  }

  /** The reply to INFO or CLUSTER INFO. */
  async info(...args: readonly string[]): Promise<Info> {
    return new Info(await this.text(...args));
  }

  /** The reply to a command of byte strings; rejects with {@linkcode NodeError} if it is an error. */
  async call(...args: readonly (ByteString | number)[]): Promise<RespReply> {
    const reply = await this.#client.call(...args).catch((error) => {
      if (!(error instanceof RespConnectionError)) throw error;
      const { isTimeout, message } = error;
      throw new NodeError(this.#node, `is unreachable: ${message}`, !isTimeout);
    });
    if (!(reply instanceof RespError)) return reply;
    throw new NodeError(
      this.#node,
      `replied to ${args[0]} with: ${toText(reply.text)}`,
    );
  }

  /** Resolves when the node has ended, which takes as long as saving its data. */
  async shutDown(): Promise<void> {
    this.#client.timeoutMs = ANY_TIME_MS;
    try {
      await this.call("SHUTDOWN");
    } catch (error) {
      // Success is not answered.
      if (!(error instanceof NodeError && error.isAbsence)) throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }
}

/** Whether two paths lead to one file. */
function isSame(files: Files, one: string, other: string): boolean {
  if (one === other) return true;
  const [a, b] = [one, other].map((path) => path && files.stat(path));
  return !!a && !!b && a.device === b.device && a.inode === b.inode;
}
