/** The parts of the world that moving is given, and the exit codes that it ends with. */

import type { Clock, Stream } from "../../base/interfaces.ts";
import type { Endpoint } from "../common/address.ts";
import type { Screen } from "../common/screen.ts";
import type { Connect } from "../common/server.ts";
import type { MovingOptions } from "./options.ts";

/** Exit codes of the program; scripts know them. */
export const EXIT = {
  done: 0,
  unusable: 1,
  usage: 2,
  checkFailed: 3,
  notSwitched: 4,
  interrupted: 130,
} as const;

/** The dependencies of a migration. */
export interface MovingParts {
  readonly connect: Connect;
  /** Rejects with `ConnectError`. */
  open(endpoint: Endpoint): Promise<Stream>;
  /** The contents of `wasm/aikv.wasm`, which reads the snapshots of a cluster. */
  readCore(): Uint8Array<ArrayBuffer>;
  readonly clock: Clock;
  readonly screen: Screen;
  sleep(durationMs: number): Promise<void>;
  /** The user wants to end the program. */
  isInterrupted(): boolean;
}

/** A migration between two servers, or two clusters. */
export interface Move<Side> extends MovingParts {
  readonly options: MovingOptions;
  readonly from: Side;
  readonly to: Side;
}
