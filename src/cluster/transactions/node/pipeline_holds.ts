/**
 * The locks of pipelines in one shard (T13). Proxy clients run their shares of the pipelines
 * under them, and the last to finish releases them.
 */

import type { Client } from "../../../framework/client.ts";
import type { LockOwner } from "../lock_table.ts";

/** The shares that run under the locks of one `hold`. Their clients have it as `origin.locks`. */
export class PipelineHold {
  /** By proxy client: the bytes of its share that have not reached it. */
  readonly #missingBytes = new Map<Client, number>();
  #enteredCount = 0;
  #expectedCount = Infinity;

  constructor(readonly owner: LockOwner, readonly release: () => void) {}

  /** Lets a client's next bytes pass the locks, as one of `count` shares. The rest of a cut one is another. */
  enter(client: Client, byteCount: number, count: number): void {
    this.#expectedCount = count;
    this.#enteredCount++;
    this.#missingBytes.set(client, 0);
    client.origin!.locks = this;
    this.expect(client, byteCount);
  }

  /** So many more bytes are to reach a client, or fewer. To be called between turns. */
  expect(client: Client, byteCount: number): void {
    this.#missingBytes.set(client, this.#missingBytes.get(client)! + byteCount);
    this.check();
  }

  readonly check = (): void => {
    for (const [client, missingBytes] of this.#missingBytes) {
      const { isClosed, port, wait } = client;
      const isDone = isClosed || missingBytes <= 0 && wait === undefined &&
          port.queryBytes() + port.argumentBytes() === 0;
      if (isDone) this.#leave(client);
    }
    const isOver = this.#enteredCount >= this.#expectedCount;
    if (isOver && this.#missingBytes.size === 0) this.release();
  };

  /** The locks are gone, and what is left runs like any other command. */
  end(): void {
    this.#expectedCount = Infinity;
    for (const client of this.#missingBytes.keys()) this.#leave(client);
  }

  #leave(client: Client): void {
    this.#missingBytes.delete(client);
    if (client.origin!.locks === this) client.origin!.locks = undefined;
  }
}
