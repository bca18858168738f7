/** The end of the server: SHUTDOWN, signals, bugs; and who the process is. */

import { EXIT_BUG, EXIT_ENVIRONMENT, EXIT_OK } from "../base/exit_code.ts";
import type { Clock, Files, Random } from "../base/interfaces.ts";
import { randomId } from "../base/random_id.ts";
import { AIKV_VERSION } from "../base/version.ts";
import type { Lifecycle, ShutdownOptions } from "../framework/services.ts";
import type { Config } from "../config/mod.ts";
import type { Log } from "../monitoring/log/log.ts";

/** One that has to be closed before the process ends, which waits for that. */
export interface Closable {
  close(): void | Promise<void>;
}

/** Signals that end the server in an orderly way. */
type EndSignal = "SIGTERM" | "SIGINT";

/**
 * One Ctrl-C may arrive several times: from the terminal, and from each parent that
 * forwards signals, such as `deno task` and `npx`. The shutdown waits so long for these
 * copies; a SIGINT after that is a second Ctrl-C.
 */
const SIGINT_COPIES_MS = 200;
const SIGINT_COPIES_STEPS = 4;

/** Saver of the data before the process ends. */
export interface Saver {
  /** Whether a shutdown saves unless it is told otherwise. */
  readonly hasSavePoints: boolean;
  /** Gives up what is being saved in the background. */
  giveUp(): void;
  /** Saves all data; if it fails, the log says why. */
  saveAtEnd(): boolean;
  /** The same, while signals are heard. */
  saveAtEndLater(): Promise<boolean>;
}

/** Replicas, which are given time to get everything. */
export interface LateReplicas {
  readonly isDone: boolean;
  /** Nothing is written any more, until `end`. */
  begin(): void;
  end(): void;
  /** Tells the log who is left behind. */
  report(): void;
}

/** An end that waits for replicas. */
interface AwaitedEnd {
  readonly options: ShutdownOptions;
  readonly untilMs: number;
}

/** Dependencies of the lifecycle. */
export interface LifecycleParts {
  readonly config: Config;
  readonly log: Log;
  readonly random: Random;
  readonly files: Files;
  readonly clock: Clock;
  readonly startedMs: number;
  readonly processId: number;
  /** Path the server was started by. */
  readonly executable: string;
  /** Service manager that looks after it, or `no`. */
  readonly supervisor: string;
  /** See `Platform.exit`. */
  exit(code: number): void;
}

/** The process as commands see it. */
export class ServerLifecycle implements Lifecycle {
  /** Whether a check will refuse the exit because of work that a final save would abort. */
  isExitPremature: () => boolean = () => false;
  readonly startedMs: number;
  readonly runId: string;
  readonly processId: number;
  readonly executable: string;
  readonly supervisor: string;
  /** The data is loaded and the cron runs. Until then, a signal ends the process at once. */
  isServing = false;
  /** There is none, and nothing to be saved, before the server has loaded its data. */
  saver: Saver | undefined = undefined;
  /** There are none before that, either. */
  replicas: LateReplicas | undefined = undefined;
  /** Stops all commands, or lets them go on. */
  halt: (isHalted: boolean) => void = () => {};
  readonly #parts: LifecycleParts;
  readonly #closables: Closable[] = [];
  readonly #checks: ((isForced: boolean, isSafe: boolean) => boolean)[] = [];
  #isEnding = false;
  /** The signal that asked for the end, which the cron is to begin. */
  #signal: EndSignal | undefined = undefined;
  #isFollowing = false;
  /** Further SIGINTs are copies of the one that asked for the end. */
  #isAwaitingCopies = false;
  #awaited: AwaitedEnd | undefined = undefined;
  #isSavingLater = false;
  /** Called when the end that is waited for does not come. */
  #onFailure: (() => void)[] = [];

  constructor(parts: LifecycleParts) {
    this.#parts = parts;
    this.startedMs = parts.startedMs;
    this.processId = parts.processId;
    this.executable = parts.executable;
    this.supervisor = parts.supervisor;
    this.runId = randomId(parts.random);
  }

  get configFile(): string {
    return this.#parts.config.file ?? "";
  }

  get tcpPort(): number {
    return this.#parts.config.values.port;
  }

  get listenAddresses(): readonly string[] {
    return this.#parts.config.values.bind;
  }

  /**
   * Asks before an orderly end whether the server may end; if not, the log says
   * why. Forced, it ends all the same.
   */
  beforeExit(check: (isForced: boolean, isSafe: boolean) => boolean): void {
    this.#checks.push(check);
  }

  /** Closes this before the process ends, last added first. */
  onExit(closable: Closable): void {
    this.#closables.unshift(closable);
  }

  shutdown(options: ShutdownOptions): "ending" | "waiting" | "failed" {
    if (this.#awaited !== undefined || this.#begin(options)) return "waiting";
    const isSaved = !this.#prepare(options) ||
      this.saver?.saveAtEnd() !== false;
    return this.#finish(options, isSaved) ? "ending" : "failed";
  }

  awaitEnd(onFailure: () => void): void {
    this.#onFailure.push(onFailure);
  }

  /** Whether a shutdown waits for replicas or for its final save. */
  get isStopping(): boolean {
    return this.#awaited !== undefined || this.#isSavingLater;
  }

  get shutdownInMs(): number | undefined {
    return this.#awaited === undefined
      ? undefined
      : this.#awaited.untilMs - this.#parts.clock.nowMs();
  }

  /** Whether the end waits for replicas. */
  #begin(options: ShutdownOptions): boolean {
    const { clock, log, config: { values } } = this.#parts;
    const { replicas } = this;
    log.warning("User requested shutdown...");
    if (
      options.now || values.shutdownTimeout === 0 || replicas === undefined ||
      replicas.isDone
    ) return false;
    const untilMs = clock.nowMs() + values.shutdownTimeout * 1000;
    this.#awaited = { options, untilMs };
    replicas.begin();
    log.notice("Waiting for replicas before shutting down.");
    return true;
  }

  /** To be called by the cron: ends what waits when replicas have everything, or had time. */
  goOn(): void {
    if (this.#awaited === undefined || this.#isSavingLater) return;
    const { options, untilMs } = this.#awaited;
    if (this.#parts.clock.nowMs() < untilMs && !this.replicas!.isDone) return;
    this.#endLater(options);
  }

  /** Whether the data are to be saved. */
  #prepare(options: ShutdownOptions): boolean {
    this.replicas?.report();
    if (!options.force && this.isExitPremature()) return false;
    this.saver?.giveUp();
    return options.save ?? this.saver?.hasSavePoints === true;
  }

  /** Ends the server; false if it must go on, and the log says why. */
  #finish(options: ShutdownOptions, isSaved: boolean): boolean {
    const { log } = this.#parts;
    if (!isSaved) {
      log.warning(
        options.force
          ? "The final snapshot failed, but the shutdown is forced."
          : "Error trying to save the DB, can't exit.",
      );
    }
    if (
      (!isSaved && !options.force) ||
      !this.#checks.every((check) =>
        check(options.force, options.safe === true)
      )
    ) {
      log.warning(
        "Errors trying to shut down, as logged above. The server keeps running.",
      );
      return false;
    }
    this.#end();
    return true;
  }

  /** Saves while no command is run, but signals are heard, and ends the server. */
  async #endLater(options: ShutdownOptions): Promise<boolean> {
    this.#isSavingLater = true;
    const mustSave = this.#prepare(options);
    this.halt(true);
    const isSaved = !mustSave || await this.saver?.saveAtEndLater() !== false;
    this.#isSavingLater = false;
    if (this.#finish(options, isSaved)) return true;
    this.#cancel();
    this.halt(false);
    return false;
  }

  /** The server goes on, whoever wanted it to end. */
  #cancel(): void {
    this.#signal = undefined;
    this.#isFollowing = false;
    if (this.#awaited === undefined) return;
    this.#awaited = undefined;
    this.replicas?.end();
    const listeners = this.#onFailure;
    this.#onFailure = [];
    for (const onFailure of listeners) onFailure();
  }

  /** On SIGTERM or SIGINT: the cron ends the server, unless somebody forbids it before. */
  takeSignal(signal: EndSignal): void {
    const { log, exit } = this.#parts;
    if (!this.isServing) {
      // There is no cron yet, and nothing to be saved.
      log.warning("Received shutdown signal during loading, exiting now.");
      return this.#end();
    }
    if (this.#signal !== undefined && signal === "SIGINT") {
      if (this.#isAwaitingCopies) return;
      log.warning("You insist... exiting now.");
      this.saver?.giveUp();
      return exit(EXIT_ENVIRONMENT);
    }
    log.warning(`Received ${signal} scheduling shutdown...`);
    this.#signal = signal;
    if (signal === "SIGINT") this.#awaitCopies();
  }

  /** Waits in steps: a copy that arrives during a long command is still heard in time. */
  async #awaitCopies(): Promise<void> {
    this.#isAwaitingCopies = true;
    const stepMs = SIGINT_COPIES_MS / SIGINT_COPIES_STEPS;
    for (let step = 0; step < SIGINT_COPIES_STEPS; step++) {
      await new Promise((resolve) => setTimeout(resolve, stepMs));
    }
    this.#isAwaitingCopies = false;
  }

  /** Whether a signal has asked for the end, which has not begun. */
  get isAskedToEnd(): boolean {
    return this.#signal !== undefined && !this.#isFollowing &&
      !this.#isAwaitingCopies;
  }

  /** The value of `shutdown-on-sigint` or `shutdown-on-sigterm`, for the signal that came. */
  get signalWords(): readonly string[] {
    const { values } = this.#parts.config;
    return this.#signal === "SIGINT"
      ? values.shutdownOnSigint
      : values.shutdownOnSigterm;
  }

  /** Ends the server as the options say for the signal that came. */
  async followSignal(): Promise<void> {
    const signal = this.#signal;
    if (signal === undefined) return;
    this.#isFollowing = true;
    const { log } = this.#parts;
    const words = this.signalWords;
    const nosave = words.includes("nosave");
    const options = {
      save: words.includes("save") ? true : nosave ? false : undefined,
      now: words.includes("now"),
      force: words.includes("force"),
      safe: words.includes("safe"),
    };
    // Another end may be under way, which waits for replicas.
    if (this.#awaited !== undefined || this.#begin(options)) return;
    if (await this.#endLater(options)) return;
    log.warning(
      `${signal} received, but the shutdown failed, as logged above`,
    );
  }

  abortShutdown(): boolean {
    if (this.#signal === undefined && this.#awaited === undefined) return false;
    this.#cancel();
    this.#parts.log.notice("Shutdown manually aborted.");
    return true;
  }

  crash(
    headline: string,
    error: unknown,
    facts: readonly string[] = [],
  ): void {
    const { log, config, exit } = this.#parts;
    const what = `AiKv ${AIKV_VERSION} crashed: ${headline}`;
    const report = config.values.crashLogEnabled
      ? [
        "=== AIKV BUG REPORT START ===",
        what,
        ...facts,
        "------ STACK TRACE ------",
        ...stackOf(error),
        "=== AIKV BUG REPORT END: please report all lines of this block ===",
      ]
      : [what];
    for (const line of report) log.warning(line);
    // Nothing is put in order: what is known to be wrong is not to be trusted.
    exit(EXIT_BUG);
  }

  fatal(reason: string): void {
    const { log, exit } = this.#parts;
    log.warning(reason);
    exit(EXIT_ENVIRONMENT);
  }

  /**
   * The process ends when nobody can connect to it any more: who sees its
   * connection end may count on that.
   */
  #end(): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    const { log, files, exit, config: { values: { pidfile } } } = this.#parts;
    if (pidfile) {
      log.notice("Removing the pid file.");
      try {
        files.remove(pidfile);
      } catch {
        // Not there any more.
      }
    }
    this.halt(true);
    const closing = this.#closables.map((closable) => closable.close());
    log.warning("AiKv is now ready to exit, bye bye...");
    log.close();
    Promise.all(closing).then(() => exit(EXIT_OK));
  }
}

/** Stack of an error, and of the errors that caused it. */
function stackOf(error: unknown): string[] {
  if (!(error instanceof Error)) return [String(error)];
  const own = (error.stack ?? String(error)).split("\n");
  return error.cause === undefined
    ? own
    : [...own, "Caused by:", ...stackOf(error.cause)];
}
