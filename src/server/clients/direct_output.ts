/** Bytes that go to a client as they are, behind its replies: a replica's data. */

import type {
  ClientTraffic,
  ServerStats,
} from "../../monitoring/stats/stats.ts";
import type { Stream } from "../../base/interfaces.ts";

export class DirectOutput {
  readonly #stream: Stream;
  readonly #stats: ServerStats;
  readonly #client: ClientTraffic;
  readonly #isSendingReplies: () => boolean;
  #waiting: (() => void)[] = [];

  constructor(
    stream: Stream,
    stats: ServerStats,
    client: ClientTraffic,
    isSendingReplies: () => boolean,
  ) {
    this.#stream = stream;
    this.#stats = stats;
    this.#client = client;
    this.#isSendingReplies = isSendingReplies;
  }

  /** Sends at least one byte; resolves to how many. */
  async send(bytes: Uint8Array<ArrayBuffer>): Promise<number> {
    while (this.#isSendingReplies()) await this.whenSent();
    return this.#count(await this.#stream.write(bytes));
  }

  /** Sends what can be sent at once; returns how many bytes. */
  trySend(bytes: Uint8Array<ArrayBuffer>): number {
    if (this.#isSendingReplies()) return 0;
    return this.#count(this.#stream.tryWrite?.(bytes, bytes.length) ?? 0);
  }

  #count(sent: number): number {
    this.#stats.replicationOutputBytes += sent;
    this.#client.netOutputBytes += sent;
    return sent;
  }

  /** Resolves when replies have been sent, or never will be. */
  whenSent(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** All replies are sent, or never will be. */
  repliesSent(): void {
    if (this.#waiting.length === 0) return;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
