/** Archives the ACL users whenever they change. They are in no snapshot and no replication stream. */

import { SETBACK_MS_MAX } from "../../../replication/protocol/mod.ts";
import { isUnavailable } from "../../common/disk.ts";
import { byteStringsOf, ServerError } from "../../common/server.ts";
import { SKEW_MS_MAX } from "../archive/epochs.ts";
import type { Moment } from "../archive/objects.ts";
import { encodeName, type StoredName } from "../archive/stored_names.ts";
import { userVersions } from "../archive/users.ts";
import { asDamage, Damage } from "../errors.ts";
import type { CaptureParts } from "./shard_log.ts";
import { nodeAt, type SourceNode } from "./source_node.ts";
import type { Shard } from "./topology.ts";

/** A version of the users. Its text is undefined if it is corrupt. */
interface Version extends Moment {
  readonly text: string | undefined;
}

/** Methods reject with `ServerError` and `StorageError`. */
export class UserLog {
  readonly #parts: CaptureParts;
  #node: SourceNode | undefined = undefined;
  /** The latest version in the archive. */
  #stored: Version | undefined = undefined;
  /** A server that has refused is not asked again, which would fill its ACL log. */
  #isRefused = false;

  constructor(parts: CaptureParts) {
    this.#parts = parts;
  }

  /** The time of the last change in the current epoch, or 0. */
  get changedMs(): number {
    const stored = this.#stored;
    return stored?.epoch === this.#parts.clocks.epoch ? stored.timeMs : 0;
  }

  /** Stores the users of a shard's master, unless they are the latest in the archive. */
  async update(shard: Shard): Promise<void> {
    const { id, master } = shard;
    const { archive, clocks, connect, guard } = this.#parts;
    const node = this.#node = nodeAt(master, connect, this.#node);
    const isFirst = this.#stored === undefined;
    const stored = this.#stored ??= await this.#readLatest();
    const users = await this.#usersOf(node);
    const serverMs = await clocks.read(id, node);
    // The users must not go into an epoch that the log is about to leave.
    if (isFirst) clocks.checkOrder(id, SETBACK_MS_MAX);
    if (this.changedMs > serverMs + clocks.shiftOf(id) + 2 * SKEW_MS_MAX) {
      clocks.beginEpoch("the archive has ACL users of a future time");
    }
    const text = JSON.stringify(users);
    if (text === stored.text) return;
    await guard.confirm(shard);
    const timeMs = Math.max(serverMs + clocks.shiftOf(id), this.changedMs + 1);
    const version = { epoch: clocks.epoch, timeMs, text };
    await archive.writeUsers(version, users);
    this.#stored = version;
  }

  async #readLatest(): Promise<Version> {
    const { archive } = this.#parts;
    const last = (await userVersions(archive)).at(-1);
    if (last === undefined) return { epoch: 0, timeMs: 0, text: "[]" };
    const users = await archive.readUsers(last).catch(asDamage);
    const text = users instanceof Damage ? undefined : JSON.stringify(users);
    return { ...last, text };
  }

  /** None if the server refuses, so that no restore takes outdated users for current ones. */
  async #usersOf(server: SourceNode): Promise<StoredName[]> {
    if (this.#isRefused) return [];
    try {
      return byteStringsOf(await server.call("ACL", "LIST")).map(encodeName);
    } catch (error) {
      if (!(error instanceof ServerError && isUnavailable(error.message))) {
        throw error;
      }
      this.#isRefused = true;
      this.#parts.problems.log(
        "ACL users are not backed up: the backup user needs +acl|list",
      );
      return [];
    }
  }
}
