/**
 * The work of UNLINKMATCH. A local client with the caller's user and database sends `SCAN` and
 * `UNLINK` in turn. Each slice is thus admitted, routed and propagated as an ordinary command:
 * it waits for pauses, locks and the disk, follows slots that move, and needs nothing new of
 * replicas or other nodes.
 */

import { fromBytes } from "../../base/byte_string.ts";
import { ClientError } from "../../base/client_error.ts";
import { LINE_END_BYTES, type Part } from "../../base/resp/encoder.ts";
import {
  bulkOf,
  elementsOf,
  isError,
  lineOf,
} from "../../base/resp/replies.ts";
import type { Client } from "../../framework/client.ts";
import {
  type Commands,
  LocalClient,
} from "../../server/clients/local_client.ts";
import type { Server } from "../../server/server.ts";

/** The keys that one slice examines. Deleting all of them takes less than a millisecond. */
const SLICE_KEYS = "1000";

const INTERRUPTED =
  "ERR UNLINKMATCH was interrupted, and some keys may remain. Repeat it";
const MOVING =
  "TRYAGAIN Keys in slots that are migrating may remain. Repeat the command when they have moved";
/** Passed on, these errors would send the whole command to another node. */
const REDIRECTION = /^(MOVED|ASK) /;

/** Tests whether a key may be deleted; undefined if all may. */
type Permission = ((key: string) => boolean) | undefined;

/** Deletes keys by pattern for the clients of a server. */
export class PatternDeleter {
  readonly #server: Server;

  constructor(server: Server) {
    this.#server = server;
  }

  /**
   * Resolves to the number of keys deleted, or to an error text. It stops when the caller is closed.
   * @param filter options of `SCAN`
   */
  async run(
    caller: Client,
    filter: readonly Part[],
    mayDelete: Permission,
  ): Promise<number | string> {
    await nextSlice(this.#server);
    if (caller.isClosed) return INTERRUPTED;
    const deletion = new Deletion(this.#server, caller);
    try {
      return await deletion.run(filter, mayDelete);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return error.message;
    } finally {
      deletion.close();
    }
  }
}

/** Resolves when other clients have been served, and no script is suspended. */
function nextSlice(server: Server): Promise<void> {
  return new Promise((resolve) =>
    server.afterWaitingEvents(() => server.whenSettled(resolve))
  );
}

/** Throws the error that a reply is. */
function checked(reply: Uint8Array): Uint8Array {
  if (!isError(reply)) return reply;
  throw new ClientError(fromBytes(reply.subarray(1, -LINE_END_BYTES)));
}

/** One run of the command, and its local client. */
class Deletion {
  readonly #server: Server;
  readonly #caller: Client;
  readonly #local: LocalClient;
  /** The caller sees one shard of a cluster, where keys may be redirected. */
  readonly #isForOneShard: boolean;

  constructor(server: Server, caller: Client) {
    this.#server = server;
    this.#caller = caller;
    this.#isForOneShard =
      server.cluster?.routing.seesOneServer(caller) === false;
    // `maxclients` and protected mode have admitted the caller already.
    this.#local = new LocalClient(server, true, {
      remoteAddress: caller.address,
      localAddress: caller.localAddress,
      isLoopback: caller.port.isLoopback,
    });
    if (this.#local.isClosed) return;
    const client = this.#local.client!;
    server.access.logInAs(client, caller.user);
    server.renamed.exempt(client);
    client.db = caller.db;
    client.name = caller.name;
    client.libraryName = "unlinkmatch";
    client.isDirect = this.#isForOneShard;
  }

  async run(filter: readonly Part[], mayDelete: Permission): Promise<number> {
    let cursor = "0";
    let deleted = 0;
    let hasMissedKeys = false;
    do {
      const [page] = await this.#send([
        ["SCAN", cursor, ...filter, "COUNT", SLICE_KEYS],
      ]);
      const [next, found] = elementsOf(checked(page))!;
      cursor = fromBytes(bulkOf(next)!);
      const keys = elementsOf(found)!.map((key) => bulkOf(key)!)
        .filter((key) => mayDelete?.(fromBytes(key)) ?? true);
      if (keys.length === 0) continue;
      for (const reply of await this.#send(this.#unlinksOf(keys))) {
        if (REDIRECTION.test(lineOf(reply))) hasMissedKeys = true;
        else deleted += Number(lineOf(checked(reply)));
      }
    } while (cursor !== "0");
    if (hasMissedKeys) throw new ClientError(MOVING);
    return deleted;
  }

  /** One command cannot name keys of several slots, or keys that different ACL selectors allow. */
  #unlinksOf(keys: readonly Uint8Array[]): Commands {
    return this.#isForOneShard || this.#caller.user.selectors.length > 1
      ? keys.map((key) => ["UNLINK", key])
      : [["UNLINK", ...keys]];
  }

  /** Runs commands as the next slice, and resolves to their replies. */
  async #send(commands: Commands): Promise<Uint8Array[]> {
    await nextSlice(this.#server);
    if (this.#caller.isClosed) throw new ClientError(INTERRUPTED);
    return new Promise((resolve, reject) => {
      const replies: Uint8Array[] = [];
      this.#local.post(commands, {
        repliesLeft: commands.length,
        onReply: (reply) => {
          if (replies.push(reply.slice()) === commands.length) resolve(replies);
        },
        onLost: () => reject(new ClientError(INTERRUPTED)),
      });
    });
  }

  /** Makes the deletions count as the caller's writes, for `WAIT` and `WAITAOF`. */
  close(): void {
    const caller = this.#caller;
    const { writtenOffset, writtenPosition } = this.#local.client!;
    caller.writtenOffset = Math.max(caller.writtenOffset, writtenOffset);
    caller.writtenPosition = Math.max(caller.writtenPosition, writtenPosition);
    this.#local.close();
  }
}
