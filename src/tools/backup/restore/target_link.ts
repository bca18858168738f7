/** A pipelined connection to one master of the target. The first failure ends the restore. */

import type { Stream } from "../../../base/interfaces.ts";
import { RespClient } from "../../../base/resp/client.ts";
import { lineOf } from "../../../base/resp/replies.ts";
import { RELAY_CAPABILITY } from "../../../replication/protocol/mod.ts";
import { addressText, type Endpoint } from "../../common/address.ts";
import { errorIn, Pipeline } from "../../common/pipeline.ts";
import { authenticate, ServerError } from "../../common/server.ts";
import type { Command } from "../../common/cluster/target_limits.ts";
import type { BackupParts } from "../parts.ts";

/** A flush of a large data set, or a stall of the LSM engine, can take minutes. */
const SILENCE_MS_MAX = 300_000;
/** An idle link sends PING this often, which is well within the shortest `timeout`. */
const TICK_MS = 250;
const LOGIN_MS_MAX = 10_000;
const PENDING_BYTES_MAX = 4 * 1024 * 1024;

/** Commands in order, without waiting for each reply. */
export class TargetLink {
  /** The keys that `RESTORE` has left alone because they exist. */
  existingKeys = 0;
  readonly name: string;
  readonly #pipeline: Pipeline;
  readonly #watchdog: ReturnType<typeof setInterval>;
  #problem: string | undefined = undefined;
  #db = 0;

  private constructor(stream: Stream, name: string) {
    this.name = name;
    const pipeline = this.#pipeline = new Pipeline(stream, {
      onLost: (reason) => this.#problem ??= `cannot be reached: ${reason}`,
    });
    let [heardBytes, silentMs] = [0, 0];
    this.#watchdog = setInterval(() => {
      const { receivedBytes, pendingRequests } = pipeline;
      silentMs = receivedBytes === heardBytes ? silentMs + TICK_MS : 0;
      heardBytes = receivedBytes;
      if (pendingRequests === 0) this.errorOf(["PING"]);
      else if (silentMs > SILENCE_MS_MAX) pipeline.close("not responding");
    }, TICK_MS);
  }

  /** Connects and authenticates. */
  static async open(
    parts: BackupParts,
    endpoint: Endpoint,
  ): Promise<TargetLink> {
    const name = addressText(endpoint);
    const client = new RespClient(await parts.open(endpoint), LOGIN_MS_MAX);
    await authenticate(client, endpoint, `${name} replied: `);
    // With it, AiKv takes the commands that rebuild a large stream, as it does from a log.
    await client.call("REPLCONF", "capa", RELAY_CAPABILITY);
    return new TargetLink(client.stream, name);
  }

  /** Chooses the database of the next commands. */
  select(db: number): void {
    if (db === this.#db) return;
    this.#db = db;
    this.send(db, ["SELECT", String(db)]);
  }

  /** Queues a command, whose bytes are copied. */
  send(
    db: number,
    command: Command,
    onReply: (reply: Uint8Array | undefined) => void = () => {},
  ): void {
    this.select(db);
    const [name] = command;
    this.#pipeline.call([command], (reply) => {
      const error = errorIn(reply);
      if (error?.startsWith("BUSYKEY")) this.existingKeys++;
      else if (error !== undefined) {
        this.#problem ??= `replied to ${name} with: ${error}`;
      }
      onReply(reply);
    });
  }

  /** The error that a command gets, if any. It does not end the restore, unless the link is lost. */
  async errorOf(command: Command): Promise<string | undefined> {
    return errorIn(await this.#pipeline.ask(command));
  }

  /** Whether a key exists. */
  exists(db: number, key: Uint8Array): Promise<boolean> {
    return new Promise((resolve) =>
      this.send(
        db,
        ["EXISTS", key],
        (reply) => resolve(reply !== undefined && lineOf(reply) === "1"),
      )
    );
  }

  /** Waits until few bytes are unanswered, or none. Rejects with `ServerError`. */
  async drain(bytesMax = PENDING_BYTES_MAX): Promise<void> {
    await this.#pipeline.drain(bytesMax);
    if (this.#problem === undefined) return;
    throw new ServerError(`${this.name} ${this.#problem}`);
  }

  close(): void {
    clearInterval(this.#watchdog);
    this.#pipeline.close();
  }
}
