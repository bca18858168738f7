/** A service manager that is told how the server does: systemd, by its datagrams. */

import type { Config } from "../config/mod.ts";
import type { Log } from "../monitoring/log/log.ts";
import type { Platform } from "../base/platform.ts";

/** Sends a message to the service manager. */
type Send = (message: string) => Promise<void>;

/** Signs of life per watchdog period: one may be late. */
const SIGNS_PER_PERIOD = 2;

/**
 * Tells systemd when the server is loading, ready and ending (`supervised`). Whatever
 * goes wrong with that is logged, and the server goes on.
 */
export class Supervision {
  /** The manager's name for INFO. */
  readonly manager: "no" | "systemd";
  readonly #log: Log;
  readonly #send: Send | undefined;
  /** The time after which the manager takes a silent server for dead; NaN if there is none. */
  readonly #periodMs: number;
  #watchdog: ReturnType<typeof setInterval> | undefined = undefined;

  constructor(platform: Platform, config: Config, log: Log) {
    const address = platform.environment("NOTIFY_SOCKET");
    this.#log = log;
    this.#periodMs = Number(platform.environment("WATCHDOG_USEC")) / 1000;
    this.#send = isWanted(config, log, Boolean(address))
      ? connect(platform, log, address!)
      : undefined;
    this.manager = this.#send === undefined ? "no" : "systemd";
    if (this.#send === undefined) return;
    log.notice(
      "Supervised by systemd. The unit's TimeoutStartSec must allow for loading the data, and its TimeoutStopSec for saving it.",
    );
    this.#tell("STATUS=AiKv is loading...");
  }

  /** Clients are served from now on, though a replica may have no data yet. */
  noteReady(isReplica: boolean): void {
    this.#tell(
      "READY=1\n" +
        (isReplica
          ? "STATUS=Ready to accept connections, as a read-only replica"
          : "STATUS=Ready to accept connections"),
    );
    if (this.#send === undefined || !(this.#periodMs > 0)) return;
    // A timer runs only while the server has turns: that is what is watched.
    this.#watchdog = setInterval(
      () => this.#tell("WATCHDOG=1"),
      this.#periodMs / SIGNS_PER_PERIOD,
    );
  }

  /**
   * The server ends for certain. Earlier would be wrong: systemd kills what has said
   * so and does not end in time, and an end that waits for replicas can be called off.
   */
  async close(): Promise<void> {
    clearInterval(this.#watchdog);
    await this.#tell("STOPPING=1\nSTATUS=Ending");
  }

  async #tell(message: string): Promise<void> {
    try {
      await this.#send?.(message);
    } catch (error) {
      this.#log.warning(`systemd supervision error: ${error}`);
    }
  }
}

/** Whether systemd is to be told. */
function isWanted(config: Config, log: Log, isThere: boolean): boolean {
  const { supervised } = config.values;
  if (supervised === "upstart") {
    log.warning(
      "upstart supervision is not supported: it requires the process to stop itself with SIGSTOP, which AiKv cannot do.",
    );
  }
  if (supervised === "systemd" && !isThere) {
    log.warning("systemd supervision error: NOTIFY_SOCKET not found!");
  }
  return isThere && (supervised === "systemd" || supervised === "auto");
}

function connect(
  platform: Platform,
  log: Log,
  address: string,
): Send | undefined {
  try {
    return platform.openNotifySocket(address);
  } catch (error) {
    log.warning(`systemd supervision error: ${error}`);
    return undefined;
  }
}
