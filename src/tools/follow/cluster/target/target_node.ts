/**
 * The connection to a master of the target: commands go out, and news of expired
 * keys come in, in order with the replies.
 *
 * A key may expire at the target before the source's stream tells that it has been
 * given more time. Replicas never delete keys by themselves for that reason; a master
 * does, and says so (`notify-keyspace-events`).
 */

import { fromBytes } from "../../../../base/byte_string.ts";
import type { Clock, Stream } from "../../../../base/interfaces.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import { RespClient, type RespReply } from "../../../../base/resp/client.ts";
import { bulkOf, elementsOf, isError } from "../../../../base/resp/replies.ts";
import { RELAY_CAPABILITY } from "../../../../replication/protocol/mod.ts";
import type { Endpoint } from "../../../common/address.ts";
import { errorIn, Pipeline } from "../../../common/pipeline.ts";
import {
  authenticate,
  byteStringOf,
  Info,
  prepare,
  recordOf,
} from "../../../common/server.ts";
import { type Order, orderOf, ORDERS } from "../orders.ts";
import { type KeyId, keyIdOf } from "../shard/key_id.ts";
import {
  type Command,
  DEFAULT_TARGET_LIMITS,
} from "../../../common/cluster/target_limits.ts";

/**
 * Classes of events: E by their names, x expired keys, h hashes and so expired fields,
 * s sets and so expired members, e evicted keys.
 */
const EVENT_CLASSES = "Exhse";
const EVENT_SETTING = "notify-keyspace-events";
/** Bounds of an argument, and of what is read of a client before it is run. */
const ARGUMENT_SETTING = "proto-max-bulk-len";
const QUERY_SETTING = "client-query-buffer-limit";
const SETTINGS = [EVENT_SETTING, ARGUMENT_SETTING, QUERY_SETTING];
const EVENTS = ["expired", "hexpired", "sexpired", "evicted"];
const EVENT_CHANNEL = /^__keyevent@(\d+)__:(\w+)$/;
/** A node that does not answer for so long is given up, and connected to again. */
const SILENCE_MS_MAX = 10_000;
const DECODING_MS_MAX = 300_000;
const REPLY_BYTES_MAX = 1024 * 1024;
const EMPTY = new Uint8Array();
const CLIENT_NAME = "aikv-follow";

/** The way to the nodes of a target, and the takers of their events. */
export interface TargetContext {
  readonly clock: Clock;
  open(endpoint: Endpoint): Promise<Stream>;
  /** A key, or fields of it, expired at the node. */
  onExpired(slot: number, id: KeyId): void;
  onOrder(order: Order): void;
  /** Nodes are connected, or not any more, or have other slots. */
  onChange(): void;
}

/** A master of the target, with the connection to it and the settings that it had. */
export class TargetNode {
  readonly endpoint: Endpoint;
  readonly #context: TargetContext;
  #pipeline: Pipeline | undefined = undefined;
  #isConnecting = false;
  #isClosed = false;
  /** Id of the last connection at the node, which may have commands of it left. */
  #clientId = "";
  #runId = "";
  #db = 0;
  #heardBytes = 0;
  #heardMs = 0;
  /** A long payload has been sent since the connection was last idle. */
  #isDecoding = false;
  /** Counts the times that data may have been lost, as the node was started anew. */
  restarts = 0;
  /** Keys that the node has deleted for lack of memory. */
  evictedKeys = 0;
  /** Settings that had to be changed, as they were. */
  readonly settingsBefore = new Map<string, string>();
  /** The longest argument that it takes. */
  #argumentBytesMax = 0;
  #queryBytesMax = 0;
  /** The reason why it cannot be reached, if so. */
  problem: string | undefined = undefined;

  constructor(endpoint: Endpoint, context: TargetContext) {
    this.endpoint = endpoint;
    this.#context = context;
  }

  /** Present while the node can be reached. */
  get pipeline(): Pipeline | undefined {
    return this.#pipeline;
  }

  /** To be called now and then: connects if need be, and gives up a silent node. */
  async maintain(): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    const pipeline = this.#pipeline;
    if (pipeline !== undefined) {
      const { receivedBytes, pendingRequests } = pipeline;
      if (pendingRequests === 0) this.#isDecoding = false;
      const silenceMsMax = this.#isDecoding ? DECODING_MS_MAX : SILENCE_MS_MAX;
      if (receivedBytes !== this.#heardBytes || pendingRequests === 0) {
        this.#heardBytes = receivedBytes;
        this.#heardMs = nowMs;
      } else if (nowMs - this.#heardMs > silenceMsMax) {
        pipeline.close("not responding");
      }
      return;
    }
    if (this.#isConnecting || this.#isClosed) return;
    this.#isConnecting = true;
    try {
      await this.#connect();
      this.problem = undefined;
    } catch (error) {
      this.problem = error instanceof Error ? error.message : String(error);
    } finally {
      this.#isConnecting = false;
    }
  }

  async #connect(): Promise<void> {
    const stream = await this.#context.open(this.endpoint);
    const client = new RespClient(stream, SILENCE_MS_MAX, REPLY_BYTES_MAX);
    try {
      await this.#introduce(client);
    } catch (error) {
      client.close();
      throw error;
    }
    if (this.#isClosed) return client.close();
    const pipeline = new Pipeline(stream, {
      onPush: (message) => this.#hear(message),
      onLost: (reason) => {
        this.#pipeline = undefined;
        this.problem = reason;
        this.#context.onChange();
      },
    });
    this.#db = 0;
    this.#heardBytes = 0;
    this.#heardMs = this.#context.clock.monotonicMs();
    const channels = EVENTS.map((name) => `__keyevent@*__:${name}`);
    pipeline.call([
      ["HELLO", "3"],
      ["SUBSCRIBE", ORDERS],
      ["PSUBSCRIBE", ...channels],
    ]);
    this.#pipeline = pipeline;
    this.#context.onChange();
  }

  async #introduce(client: RespClient): Promise<void> {
    const call = (...args: readonly string[]): Promise<RespReply> =>
      prepare(client, args, `${args[0]}: `);
    await authenticate(client, this.endpoint, "AUTH: ");
    const info = new Info(byteStringOf(await call("INFO", "server")));
    const runId = info.get("run_id");
    if (this.#runId !== "" && runId !== this.#runId) {
      this.restarts++;
      this.#clientId = "";
    }
    this.#runId = runId;
    if (this.#clientId !== "") {
      // Commands that the lost connection has left there must not be run any more.
      await prepare(client, ["CLIENT", "KILL", "ID", this.#clientId]);
    }
    this.#clientId = String(await call("CLIENT", "ID"));
    await call("CLIENT", "SETNAME", CLIENT_NAME);
    // Without it, each XADD IDMP is refused for its ID, and its whole stream is copied.
    if (info.isAikv) await client.call("REPLCONF", "capa", RELAY_CAPABILITY);
    const settings = recordOf(await call("CONFIG", "GET", ...SETTINGS));
    this.#argumentBytesMax = Number(settings[ARGUMENT_SETTING]);
    this.#queryBytesMax = Number(settings[QUERY_SETTING]);
    const events = settings[EVENT_SETTING];
    const missing = [...EVENT_CLASSES].filter((one) => !events.includes(one));
    if (missing.length === 0) return;
    this.settingsBefore.getOrInsert(EVENT_SETTING, events);
    await call("CONFIG", "SET", EVENT_SETTING, events + missing.join(""));
  }

  /** A command that builds a key is written next: the node is told to take it, and given time. */
  allow(command: Command): void {
    const pipeline = this.#pipeline;
    const bytes = command.reduce(
      (most, { length }) => Math.max(most, length),
      0,
    );
    this.#isDecoding ||= command[0] === "RESTORE-CHUNKS" ||
      bytes > DEFAULT_TARGET_LIMITS.wholeBytesMax;
    if (bytes <= this.#argumentBytesMax || pipeline === undefined) return;
    this.settingsBefore.getOrInsert(
      ARGUMENT_SETTING,
      String(this.#argumentBytesMax),
    );
    this.settingsBefore.getOrInsert(QUERY_SETTING, String(this.#queryBytesMax));
    this.#argumentBytesMax = 2 * bytes;
    this.#queryBytesMax = Math.max(this.#queryBytesMax, 4 * bytes);
    const raising = [
      ...["CONFIG", "SET", ARGUMENT_SETTING, String(2 * bytes)],
      ...[QUERY_SETTING, String(this.#queryBytesMax)],
    ];
    pipeline.call([raising]);
  }

  #hear(message: Uint8Array): void {
    const parts = (elementsOf(message) ?? []).map(bulkOf);
    const texts = parts.slice(0, 3).map((part) => fromBytes(part ?? EMPTY));
    if (texts[0] === "message") {
      const order = orderOf(texts[2]);
      if (order !== undefined) this.#context.onOrder(order);
    } else if (texts[0] === "pmessage") {
      const match = EVENT_CHANNEL.exec(texts[2]);
      if (match?.[2] === "evicted") this.evictedKeys++;
      if (match === null) return;
      const key = parts[3]!;
      this.#context.onExpired(keySlot(key), keyIdOf(Number(match[1]), key));
    }
  }

  /** The commands that are written next are for a database. */
  select(db: number): void {
    const pipeline = this.#pipeline;
    if (db === this.#db || pipeline === undefined) return;
    this.#db = db;
    pipeline.call([["SELECT", String(db)]], (reply) => {
      // Commands behind it have gone to another database.
      if (errorIn(reply) !== undefined) pipeline.close(errorIn(reply));
    });
  }

  /** The reply to a command in a database; undefined if it is an error, or there is none. */
  async ask(db: number, command: Command): Promise<Uint8Array | undefined> {
    this.select(db);
    const reply = await this.#pipeline?.ask(command);
    return reply && !isError(reply) ? reply : undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#pipeline?.close();
  }
}
