/** The surroundings of a server, which a simulation replaces. */

import type { SetTimer } from "../../base/platform.ts";
import type {
  AdjustableClock,
  Files,
  Network,
  Random,
  ReleasePages,
} from "../../base/interfaces.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Log } from "../../monitoring/log/log.ts";
import type { CommandTable } from "../entries.ts";
import type { CommandDefinition } from "../metadata.ts";
import type { Lifecycle, ProcessFigures } from "./process.ts";

/** Everything that exists before the server does. */
export interface Environment<Call> {
  readonly core: Core;
  readonly config: Config;
  readonly table: CommandTable<CommandDefinition<Call>>;
  readonly log: Log;
  readonly clock: AdjustableClock;
  readonly random: Random;
  readonly files: Files;
  readonly network: Network;
  readonly process: ProcessFigures;
  readonly lifecycle: Lifecycle;
  /** Returns pages to the operating system, where that is possible. */
  readonly releasePages: ReleasePages | undefined;
  /** The server is a library in an application. */
  readonly isEmbedded?: boolean | undefined;
  /** Whether reactors serve the plain connections of clients. */
  readonly hasReactor: boolean;
  /** Calls back after the events that are waiting now have had their turn. */
  readonly afterWaitingEvents: (callback: () => void) => void;
  /** The platform's timers, if it has its own. */
  readonly setTimer?: SetTimer | undefined;
  /** Compiles a further module of the program, such as `wasm/aikv_search.wasm`. Throws `CodeUnavailable`. */
  readonly compileModule: (path: string) => WebAssembly.Module;
}
