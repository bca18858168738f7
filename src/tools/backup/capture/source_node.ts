/** The `ARCHIVE` command as a client sees it (src/backup/commands/archive.ts). */

import { SLOTS } from "../../../base/key_slot.ts";
import { RespError, type RespReply } from "../../../base/resp/client.ts";
import { addressText, type Endpoint } from "../../common/address.ts";
import {
  byteStringOf,
  byteStringsOf,
  type Connect,
  ifRefused,
  Server,
  ServerError,
} from "../../common/server.ts";
import {
  decodeMarks,
  type Definitions,
  type Point,
  type Slots,
  type SnapshotFile,
} from "../archive/objects.ts";
import type { Ancestor, Candidate } from "../archive/ownership.ts";
import { encodeName } from "../archive/stored_names.ts";

type Replies = readonly RespReply[];

/** A point in the history with this replication ID. */
export interface Position extends Point {
  readonly id: string;
}

/** The reply to `ARCHIVE STATUS`. */
export interface Status {
  readonly nowMs: number;
  readonly engine: "memory" | "lsm";
  readonly databases: number;
  /** Undefined for a master. */
  readonly master: Endpoint | undefined;
  readonly replicas: readonly Endpoint[];
  /** Each shard's ID, its master's and its replicas'; empty outside a cluster. */
  readonly shards: readonly (readonly string[])[];
}

/** The reply to `ARCHIVE READ`. */
export interface Piece {
  readonly end: Position;
  readonly remainingBytes: number;
  readonly stream: Uint8Array;
  readonly marks: readonly Point[];
  /** The slots at its start, and their changes. */
  readonly slots: readonly Slots[];
  /** The changes of a cluster's search definitions. */
  readonly definitions?: readonly Definitions[];
}

/** The reply to `ARCHIVE CHECKPOINT`. */
export interface Checkpoint {
  readonly position: Position;
  readonly files: readonly Omit<SnapshotFile, "chunks">[];
}

/** The slots of a server that is not in a cluster. */
const ALL_SLOTS: Slots = {
  timeMs: 0,
  offset: 0,
  owned: `0-${SLOTS - 1}`,
  importing: "",
  unassigned: "",
};

function positionOf(reply: RespReply): Position {
  const [id, offset, timeMs] = byteStringsOf(reply);
  return { id, offset: Number(offset), timeMs: Number(timeMs) };
}

function slotsOf(reply: RespReply): Slots {
  const [timeMs, offset, owned, importing, unassigned] = byteStringsOf(reply);
  const point = { timeMs: Number(timeMs), offset: Number(offset) };
  return { ...point, owned, importing, unassigned };
}

function definitionsIn(reply: RespReply): Definitions {
  const [timeMs, ...commands] = reply as Replies;
  return {
    timeMs: Number(timeMs),
    commands: commands.map((words) => byteStringsOf(words).map(encodeName)),
  };
}

/** For `catch`: undefined if the server lacks a subcommand. */
const ifUnknown = ifRefused(undefined, /unknown subcommand/i);

/** One connection to a node, for one call at a time. Methods reject with `ServerError`. */
export class SourceNode extends Server {
  async #call(...args: readonly (string | number)[]): Promise<RespReply> {
    try {
      return await this.call("ARCHIVE", ...args.map(String));
    } catch (error) {
      if (!/unknown command/.test((error as Error).message)) throw error;
      throw new ServerError(
        `${this.name} is not AiKv, so use redis-cli --rdb.`,
      );
    }
  }

  async status(): Promise<Status> {
    const [now, engine, databases, master, replicas, shards] = await this.#call(
      "STATUS",
    ) as Replies;
    const endpointOf = ([host, port]: readonly string[]): Endpoint => (
      { ...this.endpoint, host, port: Number(port) }
    );
    const address = byteStringsOf(master);
    return {
      nowMs: Number(now),
      engine: byteStringOf(engine) === "lsm" ? "lsm" : "memory",
      databases: Number(databases),
      master: address.length === 0 ? undefined : endpointOf(address),
      replicas: (replicas as Replies).map(byteStringsOf).map(endpointOf),
      shards: (shards as Replies).map(byteStringsOf),
    };
  }

  /** What identifies the node, and whether it descends from a backup. */
  async candidate(
    ancestor: Ancestor,
  ): Promise<Candidate> {
    const address = addressText(this.endpoint);
    const shards = (await this.status()).shards.map(([id]) => id);
    const reply = await this.#call(
      "LINEAGE",
      ancestor.id,
      ancestor.offset,
      ancestor.cluster,
    ).catch(ifUnknown);
    if (reply === undefined) return { address, shards, lineage: undefined };
    const [ownId, isDescendant, cluster, receipts] = reply as Replies;
    const lineage = {
      id: byteStringOf(ownId),
      isDescendant: isDescendant === 1n,
      cluster: byteStringOf(cluster),
      receipts: new Map(
        (receipts as Replies).map(byteStringsOf).map((
          [name, ...own],
        ) => [name, own]),
      ),
    };
    return { address, shards, lineage };
  }

  /**
   * Has the node keep a receipt. Resolves to false if its data do not come from the history
   * of `id`, and to undefined for a release without receipts.
   */
  async giveReceipt(
    archiveId: string,
    receipt: string,
    id = "*",
  ): Promise<boolean | undefined> {
    const reply = await this.#call("RECEIPT", archiveId, receipt, id).catch(
      ifUnknown,
    );
    return reply === undefined ? undefined : reply === 1n;
  }

  async begin(archiveId: string): Promise<Position> {
    return positionOf(await this.#call("BEGIN", archiveId));
  }

  async hold(archiveId: string, offset: number): Promise<void> {
    await this.#call("HOLD", archiveId, offset);
  }

  async release(archiveId: string): Promise<void> {
    await this.#call("RELEASE", archiveId);
  }

  async report(timeMs: number, isContinuous: boolean): Promise<void> {
    await this.#call("REPORT", timeMs, isContinuous ? "CONTINUOUS" : "ONCE");
  }

  /** The stream after a position, or the reason why the server cannot continue there. */
  async read({ id, offset, timeMs }: Position): Promise<Piece | string> {
    const reply = await this.#call("READ", id, offset, timeMs);
    if (reply instanceof Uint8Array) return byteStringOf(reply);
    const [end, remainingBytes, stream, marks, slots, definitions = []] =
      reply as Replies;
    if (stream instanceof RespError || marks instanceof RespError) {
      throw new ServerError(`${this.name} is out of memory`);
    }
    const changes = (slots as Replies).map(slotsOf);
    return {
      end: positionOf(end),
      remainingBytes: Number(remainingBytes),
      stream: stream as Uint8Array,
      marks: decodeMarks(marks as Uint8Array),
      slots: changes.length === 0 ? [ALL_SLOTS] : changes,
      definitions: (definitions as Replies).map(definitionsIn),
    };
  }

  /** Undefined until the checkpoint, which the first call starts, is complete. */
  async checkpoint(): Promise<Checkpoint | undefined> {
    const reply = await this.#call("CHECKPOINT") as Replies | null;
    if (reply === null) return undefined;
    const files = (reply[1] as Replies).map(byteStringsOf)
      .map(([name, size, identity]) => (
        { name, sizeBytes: Number(size), identity }
      ));
    return { position: positionOf(reply[0]), files };
  }

  /** A piece of a file of the checkpoint; undefined while the server reads it. */
  async file(name: string, offset: number): Promise<Uint8Array | undefined> {
    return await this.#call("FILE", name, offset) as Uint8Array ?? undefined;
  }
}

/** The node in use if it is at the endpoint. Otherwise closes it, and returns one that is. */
export function nodeAt(
  endpoint: Endpoint,
  connect: Connect,
  inUse: SourceNode | undefined,
): SourceNode {
  if (inUse && addressText(inUse.endpoint) === addressText(endpoint)) {
    return inUse;
  }
  inUse?.close();
  return new SourceNode(endpoint, connect);
}

/** Asks a node over a connection of its own, and again if that is dropped. */
export async function askNode<Answer>(
  endpoint: Endpoint,
  connect: Connect,
  ask: (node: SourceNode) => Promise<Answer>,
): Promise<Answer> {
  using node = new SourceNode(endpoint, connect);
  return await node.retry(() => ask(node));
}
