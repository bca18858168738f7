/** Archives the ACL users whenever they change. They are in no snapshot and no replication stream. */

import type { Endpoint } from "../../common/address.ts";
import { ServerError, textsOf } from "../../common/server.ts";
import { userTimes } from "../archive/users.ts";
import { Damage } from "../errors.ts";
import type { CaptureParts } from "./shard_log.ts";
import { SourceNode } from "./source_node.ts";

/** Methods reject with `ServerError` and `StorageError`. */
export class UserLog {
  readonly #parts: CaptureParts;
  #node: SourceNode | undefined = undefined;
  /** The latest version in the archive; its text is undefined if it is corrupt. */
  #stored:
    | { readonly timeMs: number; readonly text: string | undefined }
    | undefined = undefined;
  /** A server that has refused is not asked again, which would fill its ACL log. */
  #isRefused = false;

  constructor(parts: CaptureParts) {
    this.#parts = parts;
  }

  /** The server's time of the last change. */
  get changedMs(): number {
    return this.#stored?.timeMs ?? 0;
  }

  /** Stores the users of a node, unless they are the latest in the archive. */
  async update(endpoint: Endpoint): Promise<void> {
    const node = this.#nodeAt(endpoint);
    const stored = this.#stored ??= await this.#readLatest();
    const users = await this.#usersOf(node);
    const text = users.join("\n");
    if (text === stored.text) return;
    const timeMs = Math.max((await node.status()).nowMs, stored.timeMs + 1);
    await this.#parts.archive.writeUsers(timeMs, users);
    this.#stored = { timeMs, text };
  }

  #nodeAt(endpoint: Endpoint): SourceNode {
    const known = this.#node?.server.endpoint;
    if (known?.host === endpoint.host && known.port === endpoint.port) {
      return this.#node!;
    }
    this.#node?.server.close();
    return this.#node = new SourceNode(endpoint, this.#parts.connect);
  }

  async #readLatest(): Promise<{ timeMs: number; text: string | undefined }> {
    const { archive } = this.#parts;
    const timeMs = (await userTimes(archive)).at(-1);
    if (timeMs === undefined) return { timeMs: 0, text: "" };
    try {
      return { timeMs, text: (await archive.readUsers(timeMs)).join("\n") };
    } catch (error) {
      if (error instanceof Damage) return { timeMs, text: undefined };
      throw error;
    }
  }

  /** None if the server refuses, so that no restore takes outdated users for current ones. */
  async #usersOf({ server }: SourceNode): Promise<string[]> {
    if (this.#isRefused) return [];
    try {
      return textsOf(await server.call("ACL", "LIST"));
    } catch (error) {
      if (
        !(error instanceof ServerError &&
          /NOPERM|unknown command/.test(error.message))
      ) throw error;
      this.#isRefused = true;
      this.#parts.problems.log(
        "ACL users are not backed up: the backup user needs +acl|list",
      );
      return [];
    }
  }
}
