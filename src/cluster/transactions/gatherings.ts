/**
 * The gatherings of one node. While any of them waits for clients, the node is in a batch mode of
 * the system's scheduler too: if it took the core of a client that is still sending, each
 * command would cost a round and two context switches. With a core to spare, nothing changes.
 */

import type { FavorThroughput, SetTimer } from "../../base/platform.ts";
import { Gathering, type GatheringParts } from "./gathering.ts";

/** The mode ends after so long without a wait. */
const QUIET_MS = 50;
/** With more time between arrivals, batches cost too little to be worth a wait. */
const GAP_MS_MAX = { "one round trip": 0.25, "locks": 2 } as const;

/** See the top of the file. */
export class Gatherings implements GatheringParts {
  readonly #favorThroughput: FavorThroughput | undefined;
  #hasWaited = false;
  #cancelTimer: (() => void) | undefined = undefined;

  constructor(
    readonly monotonicMs: () => number,
    readonly setTimer: SetTimer,
    favorThroughput: FavorThroughput | undefined,
  ) {
    this.#favorThroughput = favorThroughput;
  }

  /** A gathering for batches of this cost. */
  create(cost: keyof typeof GAP_MS_MAX): Gathering {
    return new Gathering(this, GAP_MS_MAX[cost]);
  }

  onWait(): void {
    this.#hasWaited = true;
    if (this.#cancelTimer !== undefined || !this.#favorThroughput) return;
    this.#favorThroughput(true);
    this.#check();
  }

  readonly #check = (): void => {
    if (!this.#hasWaited) return this.close();
    this.#hasWaited = false;
    this.#cancelTimer = this.setTimer(this.#check, QUIET_MS);
  };

  close(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#favorThroughput?.(false);
  }
}
