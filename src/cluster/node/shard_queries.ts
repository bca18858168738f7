/**
 * Scatter-gather over the shards of a cluster (decision 0080). Each request names the
 * slots that its shard is expected to have, its scope. A shard answers only if it has
 * exactly those throughout, so the replies cover every slot once.
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { ClientError, withClientErrors } from "../../base/client_error.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";
import { sleep } from "../../base/sleep.ts";
import { OutcomeUnknown } from "../transactions/errors.ts";
import type { ShardView } from "../topology/view.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import type { SeriesShards } from "../../types/time_series/multi/node/label_indexes.ts";
import type { LocalNode } from "./local_node.ts";

const TIMED_OUT = "Timeout limit was reached";
/** Not `TRYAGAIN`, which forwarding would repeat with the same scope. */
const OUT_OF_SCOPE = "SEARCHSCOPE The shard's slots have changed";
const NEW_LINE = 10;
const RETRY_MS = 50;
const ATTEMPTS_MAX = 100;
/** The time that a shard has for its reply after a query's time limit. */
const REPLY_MS = 1000;

function scopeOf({ slots }: ShardView): string {
  return slots.map(({ first, last }) => `${first}-${last}`).join();
}

/** The bytes of a bulk string or the digits of an integer. Throws the error that a reply is. */
function contentOf(reply: Uint8Array): Uint8Array {
  const kind = String.fromCharCode(reply[0]);
  const start = kind === "$" ? reply.indexOf(NEW_LINE) + 1 : 1;
  const content = reply.subarray(start, -"\r\n".length);
  if (kind === "-") throw new ClientError(fromBytes(content));
  return content;
}

/** Asks all shards of this node's cluster, and tells a shard whether it may answer. */
export class ShardQueries implements SeriesShards {
  readonly #node: LocalNode;

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** False if this node has all keys that are served. */
  get areNeeded(): boolean {
    const { shards, myShard, isMaster } = this.#node.view;
    return shards.some((one) =>
      one.slotCount > 0 && (one !== myShard || !isMaster)
    );
  }

  // ------------------------------------------------------------------ asking

  /**
   * Runs `name scope ...args` on the leader of every shard, as the client's user. Each must
   * reply with one bulk string, and an error is passed on to the client. If slots move
   * meanwhile, all are asked again. Throws `ClientError` if the client cannot be blocked.
   * @param timeoutMs the shards' own time limit, soon after which the client gets an error
   */
  gather(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: Uint8Array[]) => void,
    timeoutMs = 0,
  ): void {
    const { client } = call;
    this.finishLater(
      call,
      () => this.ask(client, name, args, timeoutMs),
      onDone,
    );
  }

  /** Blocks the client until `act` has resolved, or rejected with the error to reply. */
  finishLater<Result>(
    call: Call,
    act: () => Promise<Result>,
    onDone: (call: Call, result: Result) => void,
  ): void {
    if (!call.canBlock) {
      throw new ClientError(
        "ERR In a cluster, this command is not allowed in a transaction or script",
      );
    }
    const command = UnfinishedCommand.begin(call);
    if (command === undefined) return;
    const { whenSettled } = this.#node.server;
    const end = (finish: (call: Call) => void): void =>
      whenSettled(() => command.end(withClientErrors(finish)));
    act().then((result) => end((later) => onDone(later, result)), (error) => {
      if (!(error instanceof ClientError)) throw error;
      end(({ reply }) => reply.error(error.message));
    });
  }

  /** Resolves to the reply of each shard. Rejects with `ClientError`. A `timeoutMs` of 0 is no limit. */
  async ask(
    client: Client,
    name: string,
    args: readonly string[],
    timeoutMs = 0,
  ): Promise<Uint8Array[]> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      if (client.isClosed) break;
      const { isOk, shards } = this.#node.view;
      if (!isOk) throw new ClientError("CLUSTERDOWN The cluster is down");
      const requests = shards.filter(({ slotCount }) => slotCount > 0)
        .map((one) =>
          [one.slots[0].first, [name, scopeOf(one), ...args]] as const
        );
      try {
        return await this.runAll(client, requests, true, timeoutMs);
      } catch (error) {
        if (!(error instanceof ClientError) || error.message !== OUT_OF_SCOPE) {
          throw error;
        }
      }
      await sleep(RETRY_MS);
    }
    throw new ClientError("TRYAGAIN Slots keep moving; try again later");
  }

  /** Runs commands where their slots are, all at once. Rejects with `ClientError`. */
  async runAll(
    client: Client,
    requests: readonly (readonly [slot: number, words: readonly string[]])[],
    isRepeatable: boolean,
    timeoutMs = 0,
  ): Promise<Uint8Array[]> {
    const subrequests = this.#node.forwarding.subrequestsOf(
      client,
      isRepeatable,
    );
    const late = Promise.withResolvers<never>();
    const timer = timeoutMs === 0 ? undefined : setTimeout(
      () => late.reject(new ClientError(TIMED_OUT)),
      Math.min(timeoutMs + REPLY_MS, TIMER_MS_MAX),
    );
    try {
      const replies = requests.map(([slot, words]) =>
        subrequests.run(slot, words.map(toBytes)).then(contentOf)
      );
      return await Promise.race([Promise.all(replies), late.promise]);
    } catch (error) {
      if (!(error instanceof OutcomeUnknown)) throw error;
      throw new ClientError("TRYAGAIN The connection to a shard was lost");
    } finally {
      clearTimeout(timer);
      subrequests.close();
    }
  }

  // --------------------------------------------------------------- answering

  #hasForeignKeys(db: number): boolean {
    return this.#node.view.myShard.importing.size > 0 ||
      this.#node.server.core.x.hiddenKeys(db) > 0;
  }

  /** Hides the keys of slots that are arriving or have left; undefined if there are none. */
  keyFilter(db: number): ((key: string) => boolean) | undefined {
    if (!this.#hasForeignKeys(db)) return undefined;
    const { core } = this.#node.server;
    const view = this.#node.view;
    return (key) => {
      const slot = core.slotOf(key);
      return view.ownerOf(slot) === view.myShard ||
        view.myShard.importing.has(slot) &&
          view.ownerOf(slot)?.migrating.has(slot) === true;
    };
  }

  /** Returns a test, for before each slice of a query, that gives an error if it must end. */
  checker(
    db: number,
    scope: string | undefined,
  ): (() => string | undefined) | undefined {
    if (scope === undefined) return undefined;
    const isFiltered = this.#hasForeignKeys(db);
    return () => {
      const isRight = this.#node.shard.isLeading &&
        scopeOf(this.#node.view.myShard) === scope &&
        (isFiltered || !this.#hasForeignKeys(db));
      return isRight ? undefined : OUT_OF_SCOPE;
    };
  }
}
