/** A client of a simulated server. Waiting for a reply lets the world's time pass. */

import type { Network, Stream } from "../../../src/base/interfaces.ts";
import {
  type Argument,
  ConnectionClosedError,
  encodeCommand,
} from "../resp_client.ts";
import {
  type PlainValue,
  ReplyError,
  RespDecoder,
  type RespValue,
  toPlain,
} from "../resp_value.ts";
import type { VirtualTime } from "./time.ts";

/** Virtual milliseconds that a reply may take. */
const REPLY_MS_MAX = 60_000;

export class SimulatedClient {
  readonly #time: VirtualTime;
  readonly #stream: Stream;
  readonly #decoder = new RespDecoder();
  #bytes = new Uint8Array(0);
  #length = 0;
  #sent: Promise<void> = Promise.resolve();
  /** Replies that came, and how many of them somebody waits for. */
  readonly #replies: RespValue[] = [];
  #takenCount = 0;
  isClosed = false;
  /** Set to false, it leaves what comes to its socket. */
  isReading = true;

  private constructor(time: VirtualTime, stream: Stream) {
    this.#time = time;
    this.#stream = stream;
    this.#listen();
  }

  static async connect(
    time: VirtualTime,
    network: Network,
    host: string,
    port: number,
  ): Promise<SimulatedClient> {
    let isSettled = false;
    const connecting = network.connect({ kind: "tcp", host, port }, 10_000);
    connecting.then(() => isSettled = true, () => isSettled = true);
    await time.runUntil(() => isSettled, REPLY_MS_MAX);
    return new SimulatedClient(time, await connecting);
  }

  async #listen(): Promise<void> {
    const piece = new Uint8Array(64 * 1024);
    try {
      for (;;) {
        const count = await this.#stream.read(piece);
        if (count === 0) break;
        this.#take(piece.subarray(0, count));
        await this.#time.runUntil(() => this.isReading, Infinity);
      }
    } catch {
      // Broken is closed, too.
    }
    this.isClosed = true;
  }

  #take(piece: Uint8Array): void {
    if (this.#length + piece.length > this.#bytes.length) {
      const { position } = this.#decoder;
      const unread = this.#bytes.subarray(position, this.#length);
      this.#bytes = new Uint8Array(2 * (unread.length + piece.length) + 1024);
      this.#bytes.set(unread);
      this.#length = unread.length;
      this.#decoder.discard(position);
    }
    this.#bytes.set(piece, this.#length);
    this.#length += piece.length;
    const bytes = this.#bytes.subarray(0, this.#length);
    for (;;) {
      const value = this.#decoder.next(bytes);
      if (value === undefined) return;
      this.#replies.push(value);
    }
  }

  /** Sends a command behind those before it, and waits for nothing. */
  post(...command: Argument[]): void {
    this.postBytes(encodeCommand(command));
  }

  /** Sends bytes as they are. */
  postBytes(text: string | Uint8Array): void {
    const bytes = typeof text === "string"
      ? new TextEncoder().encode(text)
      : text;
    this.#sent = this.#sent.then(async () => {
      for (let start = 0; start < bytes.length;) {
        start += await this.#stream.write(bytes.subarray(start));
      }
    }).catch(() => {
      this.isClosed = true;
    });
  }

  /**
   * The next reply that nobody has waited for yet, errors as values.
   * @throws {ConnectionClosedError} when none will come.
   */
  async reply(): Promise<PlainValue> {
    return toPlain(await this.typedReply());
  }

  /** The same, with its exact bytes and RESP types. */
  async typedReply(): Promise<RespValue> {
    const index = this.#takenCount++;
    const isThere = () => this.#replies.length > index;
    const isOver = await this.#time.runUntil(
      () => isThere() || this.isClosed,
      REPLY_MS_MAX,
    );
    if (!isOver) throw new Error(`no reply within ${REPLY_MS_MAX} ms`);
    if (!isThere()) throw new ConnectionClosedError("closed without a reply");
    return this.#replies[index];
  }

  /** The next `count` replies, which the client then forgets. Nobody else may wait for one. */
  async takeReplies(count: number): Promise<PlainValue[]> {
    const isThere = () => this.#replies.length >= this.#takenCount + count;
    await this.#time.runUntil(() => isThere() || this.isClosed, REPLY_MS_MAX);
    if (!isThere()) throw new Error(`fewer than ${count} replies`);
    return this.#replies.splice(this.#takenCount, count).map(toPlain);
  }

  /** Runs a command; throws its error. */
  async call(...command: Argument[]): Promise<PlainValue> {
    this.post(...command);
    const reply = await this.reply();
    if (reply instanceof ReplyError) throw reply;
    return reply;
  }

  close(): void {
    this.#stream.close();
  }
}
