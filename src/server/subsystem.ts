/**
 * The description of a subsystem: everything that the server knows about it. Each has one
 * in its subsystem.ts, and src/composition/mod.ts lists them. The methods are called in
 * the order of that list, so a subsystem may rely on those before it.
 */

import type { Platform } from "../base/platform.ts";
import type { OptionGroup } from "../config/mod.ts";
import type { Chore } from "../framework/chore.ts";
import type { CommandOwner } from "../framework/entries.ts";
import type { InfoSection } from "../framework/info_text.ts";
import type { CommandSpec } from "../framework/spec.ts";
import type { MetricsText } from "../monitoring/metrics_text.ts";

/** `Server` is a parameter only because the server imports this file; see server.ts. */
export interface SubsystemOf<Server> extends CommandOwner<CommandSpec> {
  /** Its options, which its code reads with `config.of`. */
  readonly options?: readonly OptionGroup[];
  readonly info?: readonly InfoSection[];
  /** Adds its metrics to the page for Prometheus. */
  metrics?(text: MetricsText, server: Server): void;
  /** The reason why `/readyz` must fail, if there is one. */
  unreadiness?(server: Server): string | undefined;

  /**
   * Creates its state and passes that to `server.provide`. It may also add admission
   * rules, listen to `server.events`, and fill a role such as `server.replication`.
   */
  attach?(server: Server): void;
  /** Opens files and connections, before the server listens. False ends the process. */
  open?(server: Server, platform: Platform): Promise<boolean>;
  /** Loads data, while clients are answered LOADING. False ends the process. */
  load?(server: Server): Promise<boolean>;
  /** Opens ports that serve the loaded data. False ends the process. */
  listen?(server: Server, platform: Platform): Promise<boolean>;
  /** All data is loaded, and the cron has started. */
  start?(server: Server): void;

  /** Runs `hz` times per second, also while data is loaded or a script is suspended. */
  cron?(server: Server): void;
  /** Its background work on the data. It is asked once, after `attach`. */
  chores?(server: Server): readonly Chore[];
  /** Whether a signal's shutdown must wait. The cron asks again, and so does `retry`. */
  delaysShutdown?(server: Server, retry: () => void): boolean;
}
