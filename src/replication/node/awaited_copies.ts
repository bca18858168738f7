/** Clients that wait until others have what they wrote: WAIT and WAITAOF. */

import type { Client } from "../../framework/client.ts";
import type { Blocked } from "../../framework/wait.ts";

/** A command that waits, and when that is over. */
interface Wait {
  readonly blocked: Blocked;
  readonly isDone: () => boolean;
}

/** The clients that are blocked in WAIT or WAITAOF, with one wait per client. */
export class AwaitedCopies {
  readonly #waits = new Map<Client, Wait>();

  /** The client's command, which waits, ends as after its timeout when `isDone` holds. */
  add(client: Client, isDone: () => boolean): void {
    const { wait } = client;
    if (wait?.state === "blocked") {
      this.#waits.set(client, { blocked: wait, isDone });
    }
  }

  remove(client: Client): void {
    this.#waits.delete(client);
  }

  /** As `check`, but not within the command that is being run. */
  checkSoon(): void {
    if (this.#waits.size > 0) queueMicrotask(() => this.check());
  }

  /** To be called when replicas or the disk may have got further. */
  check(): void {
    if (this.#waits.size === 0) return;
    for (const [client, { blocked, isDone }] of [...this.#waits]) {
      if (client.wait === blocked && !isDone()) continue;
      this.#waits.delete(client);
      // Its time may have been up before.
      if (client.wait === blocked) blocked.unblock("timeout");
    }
  }
}
