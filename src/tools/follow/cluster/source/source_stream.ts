/**
 * The stream of a master of the source, as its replica gets it: behind a snapshot, or
 * from wherever the master is. In the second case a master that cannot begin there
 * sends a snapshot nevertheless, but only functions are asked for (Redis 7.0).
 */

import { toText } from "../../../../base/byte_string.ts";
import type { Stream } from "../../../../base/interfaces.ts";
import {
  formCapability,
  LinkLost,
  type MasterSession,
  type Position,
  Transfer,
} from "../../../../replication/protocol/mod.ts";
import type { Endpoint } from "../../../common/address.ts";
import { introduce, silentSession } from "../../../common/replica.ts";
import type { CopySettings } from "../shard/context.ts";
import type { Signal } from "../signal.ts";

/** The beginning of a stream. */
export interface Beginning {
  /** Where the next byte stands. */
  readonly position: Position;
  /** It goes on where it was asked to. */
  readonly isContinued: boolean;
  /** All keys as they were there, which come first: `follow` has to be called behind them. */
  readonly snapshot: Transfer | undefined;
}

/** One connection on which a master sends its stream. Methods throw `LinkLost`. */
export class SourceStream {
  readonly #session: MasterSession;
  readonly #signal: Signal;
  #chunk: Uint8Array<ArrayBuffer> | undefined = undefined;
  #onTaken: () => void = () => {};
  /** The reason why nothing more comes. */
  lostReason: string | undefined = undefined;
  /** Bytes that have come so far. */
  receivedBytes = 0;

  /** @param signal told when `take` has something, or the stream is lost */
  constructor(stream: Stream, signal: Signal) {
    this.#signal = signal;
    this.#session = silentSession(
      stream,
      (bytes) => this.receivedBytes += bytes,
    );
  }

  /** Asks for the stream behind a position, for a snapshot, or for the stream from now on. */
  async begin(
    endpoint: Endpoint,
    { isAikv, form }: CopySettings,
    wanted: Position | "snapshot" | undefined,
  ): Promise<Beginning> {
    const session = this.#session;
    await introduce(session, endpoint, !isAikv);
    if (form !== undefined) {
      session.command("REPLCONF", "capa", formCapability(form));
      await session.reply();
    }
    const hasSnapshot = wanted === "snapshot";
    const position = hasSnapshot ? undefined : wanted;
    if (!hasSnapshot) {
      session.command("REPLCONF", "rdb-filter-only", "functions");
      const refusal = await session.reply();
      if (refusal.startsWith("-")) {
        throw new LinkLost(`REPLCONF rdb-filter-only: ${refusal}`, true);
      }
    }
    const answer = await session.request(position, false);
    switch (answer.kind) {
      case "continue": {
        const { id, offset } = position!;
        this.follow(offset);
        return {
          position: { id: answer.id ?? id, offset },
          isContinued: true,
          snapshot: undefined,
        };
      }
      case "full": {
        const transfer = await Transfer.begin(session.input);
        const { position } = answer;
        if (hasSnapshot) {
          return { position, isContinued: false, snapshot: transfer };
        }
        while (await transfer.next() !== undefined);
        this.follow(position.offset);
        return { position, isContinued: false, snapshot: undefined };
      }
      case "later":
        throw new LinkLost("the master is not ready for replication");
      case "refused":
        throw new LinkLost(toText(answer.reply.slice(1)), true);
      default:
        throw new LinkLost("the master refused the replication request", true);
    }
  }

  /** Everything up to an offset is there, and the stream goes on. */
  follow(offset: number): void {
    // The master waits for that behind a snapshot.
    this.acknowledge(offset);
    this.#readAhead();
  }

  /** Reads ahead by one piece. */
  async #readAhead(): Promise<void> {
    try {
      for (;;) {
        this.#chunk = await this.#session.input.next();
        this.#signal.notify();
        await new Promise<void>((resolve) => this.#onTaken = resolve);
      }
    } catch (error) {
      if (!(error instanceof LinkLost)) throw error;
      this.lostReason = error.message;
      this.#signal.notify();
    }
  }

  /** The next piece of the stream, if one is there; valid until `release`. */
  get chunk(): Uint8Array<ArrayBuffer> | undefined {
    return this.#chunk;
  }

  /** The piece is not needed any more. */
  release(): void {
    this.#chunk = undefined;
    this.#onTaken();
  }

  /** Tells the master how much of its stream the target has. */
  acknowledge(offset: number): void {
    this.#session.command("REPLCONF", "ACK", String(offset));
  }

  /** Tells the master that this side is alive, while a snapshot is being taken. */
  beat(): void {
    this.#session.beat();
  }

  close(): void {
    this.#session.close();
    this.#onTaken();
  }
}
