/**
 * The locks of pipelines in one shard (T13). Proxy clients run their shares of the pipelines
 * under them, and the last to finish releases them.
 */

import type { Client } from "../../../framework/client.ts";
import type { LockOwner } from "../lock_table.ts";

/** A proxy client's share of the pipelines. */
export interface HeldShare {
  readonly client: Client;
  /** Bytes of its commands that have not reached the client. */
  missingBytes: number;
}

function isDone({ client, missingBytes }: HeldShare): boolean {
  const { port } = client;
  return client.isClosed || missingBytes <= 0 && client.wait === undefined &&
      port.queryBytes() + port.argumentBytes() === 0;
}

/** The shares that run under the locks of one `hold`. */
export class PipelineHold {
  #running: HeldShare[] = [];
  #enteredCount = 0;
  #expectedCount = Infinity;

  constructor(readonly owner: LockOwner, readonly release: () => void) {}

  /**
   * The rest of a share that was cut takes its place.
   * @param count how many shares there are in all
   */
  enter(share: HeldShare, count: number): void {
    this.#expectedCount = count;
    this.#enteredCount++;
    this.#running = this.#running.filter((one) => one.client !== share.client);
    this.#running.push(share);
    share.client.origin!.locks = this.owner;
  }

  /** To be called between turns, when a share may have been executed. */
  check(): void {
    const running: HeldShare[] = [];
    for (const share of this.#running) {
      if (isDone(share)) this.#leave(share);
      else running.push(share);
    }
    this.#running = running;
    if (running.length > 0 || this.#enteredCount < this.#expectedCount) return;
    this.#expectedCount = Infinity;
    this.release();
  }

  /** The locks are gone, and what is left runs like any other command. */
  end(): void {
    this.#expectedCount = Infinity;
    for (const share of this.#running.splice(0)) this.#leave(share);
  }

  #leave({ client: { origin } }: HeldShare): void {
    if (origin!.locks === this.owner) origin!.locks = undefined;
  }
}
