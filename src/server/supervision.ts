/** A service manager that is told how the server does: systemd, by its datagrams. */

import type { Config } from "../config/mod.ts";
import type { Log } from "../monitoring/log/log.ts";

/** The variables that a service manager sets for the process. */
export interface SupervisionVariables {
  /** Address of the socket that it listens on. */
  readonly notifySocket: string | undefined;
  /** Microseconds after which it takes a silent server for dead. */
  readonly watchdogMicroseconds: string | undefined;
}

/** Dependencies of the supervision. */
export interface SupervisionParts {
  readonly config: Config;
  readonly log: Pick<Log, "notice" | "warning">;
  readonly variables: SupervisionVariables;
  /** Opens a way to the socket; throws if there is none. */
  connect(address: string): (message: string) => Promise<void>;
}

/** Signs of life per watchdog period: one may be late. */
const SIGNS_PER_PERIOD = 2;

/**
 * Tells systemd when the server is loading, ready and ending (`supervised`). Whatever
 * goes wrong with that is logged, and the server goes on.
 */
export class Supervision {
  /** The manager's name for INFO. */
  readonly manager: "no" | "systemd";
  readonly #parts: SupervisionParts;
  readonly #send: ((message: string) => Promise<void>) | undefined;
  #watchdog: ReturnType<typeof setInterval> | undefined = undefined;

  constructor(parts: SupervisionParts) {
    this.#parts = parts;
    this.#send = isWanted(parts) ? connect(parts) : undefined;
    this.manager = this.#send === undefined ? "no" : "systemd";
    if (this.#send === undefined) return;
    parts.log.notice(
      "Supervised by systemd. Please make sure you set appropriate values for TimeoutStartSec and TimeoutStopSec in your service unit.",
    );
    this.#tell("STATUS=AiKv is loading...");
  }

  /** Clients are served from now on, though a replica may have no data yet. */
  noteReady(isReplica: boolean): void {
    this.#tell(
      "READY=1\n" +
        (isReplica
          ? "STATUS=Ready to accept connections in read-only mode, as a replica"
          : "STATUS=Ready to accept connections"),
    );
    const period = Number(this.#parts.variables.watchdogMicroseconds) / 1000;
    if (this.#send === undefined || !(period > 0)) return;
    // A timer runs only while the server has turns: that is what is watched.
    this.#watchdog = setInterval(
      () => this.#tell("WATCHDOG=1"),
      period / SIGNS_PER_PERIOD,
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
      this.#parts.log.warning(`systemd supervision error: ${error}`);
    }
  }
}

/** Whether systemd is to be told. */
function isWanted({ config, log, variables }: SupervisionParts): boolean {
  const { supervised } = config.values;
  if (supervised === "upstart") {
    log.warning(
      "upstart supervision is not supported: it requires the process to stop itself with SIGSTOP, which AiKv cannot do.",
    );
  }
  const isThere = Boolean(variables.notifySocket);
  if (supervised === "systemd" && !isThere) {
    log.warning("systemd supervision error: NOTIFY_SOCKET not found!");
  }
  return isThere && (supervised === "systemd" || supervised === "auto");
}

function connect(
  { log, variables, connect }: SupervisionParts,
): ((message: string) => Promise<void>) | undefined {
  try {
    return connect(variables.notifySocket!);
  } catch (error) {
    log.warning(`systemd supervision error: ${error}`);
    return undefined;
  }
}
