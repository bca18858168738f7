/** Counters behind INFO: of the server, and of each command. */

import { Histogram } from "./histogram.ts";
import { Sanitizations } from "./sanitizations.ts";
import { DETOUR_OFF } from "../../core/mod.ts";

const SAMPLES = 16;

/** Error codes counted apart, as in Redis 7.2: scripts may invent any number. */
const ERROR_CODES_MAX = 128;
const ERRORS_DISABLED = "ERRORSTATS_DISABLED";

/** Where Redis looks for the end of an error's code (afterErrorReply). */
const ERROR_CODE_BYTES_MAX = 30;

/** A rate per second: the mean of the last sixteen samples, as in Redis. */
export class Rate {
  readonly #samples = new Float64Array(SAMPLES);
  #index = 0;
  #lastMs = 0;
  #lastCount = 0;

  /** Takes a sample of a counter that only grows. */
  sample(nowMs: number, count: number): void {
    const elapsedMs = nowMs - this.#lastMs;
    if (this.#lastMs !== 0 && elapsedMs > 0) {
      this.#samples[this.#index] = (count - this.#lastCount) * 1000 / elapsedMs;
      this.#index = (this.#index + 1) % SAMPLES;
    }
    this.#lastMs = nowMs;
    this.#lastCount = count;
  }

  get perSecond(): number {
    return this.#samples.reduce((sum, sample) => sum + sample) / SAMPLES;
  }
}

/** Bytes that came from a client, and went to it. */
export interface ClientTraffic {
  netInputBytes: number;
  netOutputBytes: number;
  /** Times that something came, and those of them that brought a command. */
  readEvents: number;
  pipelines: number;
  /** Commands that it has sent, and those there were when something last came. */
  readonly commandsSent: number;
  commandsBefore: number;
}

/** The counters that CONFIG RESETSTAT replaces with new ones. */
class Counters {
  connectionsReceived = 0;
  connectionsRejected = 0;
  commandsProcessed = 0;
  /** Commands that kernels have run, and by DETOUR_* those that handlers have. */
  laneCommands = 0;
  readonly detours: Float64Array = new Float64Array(DETOUR_OFF + 1);
  /** Times that commands came from a client, and how many they were. */
  pipelines = 0;
  pipelineCommands = 0;
  netInputBytes = 0;
  netOutputBytes = 0;
  /** Of replicas and masters, which the two before leave out. */
  replicationInputBytes = 0;
  replicationOutputBytes = 0;
  /** Snapshots that were saved to disk. */
  saves = 0;
  /** Saves and rewrites that were begun in the background: what Redis forks for. */
  backgroundSaves = 0;
  readsProcessed = 0;
  writesProcessed = 0;
  errorReplies = 0;
  /** Errors for a master, a replica or a log, which expect no replies. */
  unexpectedErrors = 0;
  evictedClients = 0;
  /** Scripts that have made room for others. */
  evictedScripts = 0;
  /** Milliseconds for which `maxmemory` was exceeded; without what still goes on. */
  evictionExceededMs = 0;
  /** Since when it is exceeded, by the monotonic clock; undefined: it is not. */
  evictionExceededSinceMs: number | undefined = undefined;
  /** Milliseconds spent expiring keys in the background. */
  expireCycleMs = 0;
  expireTimeCapReached = 0;
  outputLimitDisconnections = 0;
  queryLimitDisconnections = 0;
  /** Errors by their first word, without the `-`. */
  errors = new Map<string, number>();
  /** Runs of the background work, and what they took. */
  cronRuns = 0;
  cronMicroseconds = 0;
  /** Processor time of the thread that runs the event loop. */
  loopCpuMicroseconds = 0;
  /** Time for which writers have done background work. */
  assistMicroseconds = 0;
  /** Microseconds by which timers of the background work were late. */
  loopDelays = new Histogram();
  readonly commandRate = new Rate();
  /** Turns, and the microseconds that they took. */
  readonly turnRate = new Rate();
  readonly busyRate = new Rate();
  readonly inputRate = new Rate();
  readonly outputRate = new Rate();
  readonly replicationInputRate = new Rate();
  readonly replicationOutputRate = new Rate();
}

/** Counters and other figures of the server. */
export class ServerStats extends Counters {
  /** Replicas that were sent all data, or what they lacked, and what could not be. */
  readonly syncs = { full: 0, partial: 0, partialRefused: 0 };
  /**
   * Active defragmentation: the CPU percentage of the running pass, or 0; its start on
   * the monotonic clock; and the duration of the passes that have ended.
   */
  readonly defrag = { percent: 0, sinceMs: 0, totalMs: 0 };
  /** The core's counts of keys that had changed tier at the last CONFIG RESETSTAT. */
  tierMovesAtReset = { promotions: 0, demotions: 0 };
  readonly sanitizations = new Sanitizations();
  /** Denials of access control. */
  readonly denied = {
    auth: 0,
    "tls-cert": 0,
    command: 0,
    database: 0,
    key: 0,
    channel: 0,
  };
  /** The code of the latest error. */
  lastErrorCode = "";
  /** Called once when there are too many codes, with those counted until then. */
  onTooManyErrors: (codes: readonly string[]) => void = () => {};
  /** The most memory that was in use, and when that was seen. */
  readonly memoryPeak = { bytes: 0, atMs: 0 };

  /** The errors as they were before the first one since `markErrors`. */
  #marked: { replies: number; errors: Map<string, number> } | undefined =
    undefined;
  #isMarked = false;
  /** The thread's processor time when it was noted last. */
  #lastCpuMicroseconds: number | undefined = undefined;

  /** Notes the thread's processor time since the process began. */
  noteLoopCpu(microseconds: number): void {
    const before = this.#lastCpuMicroseconds ?? microseconds;
    this.loopCpuMicroseconds += microseconds - before;
    this.#lastCpuMicroseconds = microseconds;
  }

  /** `restoreErrors` is to forget the errors from now on. */
  markErrors(): void {
    this.#isMarked = true;
    this.#marked = undefined;
  }

  restoreErrors(): void {
    this.#isMarked = false;
    if (this.#marked === undefined) return;
    this.errorReplies = this.#marked.replies;
    this.errors = new Map(this.#marked.errors);
  }

  /** Counts an error reply by its code. */
  countError(text: string): void {
    if (this.#isMarked) {
      this.#marked = {
        replies: this.errorReplies,
        errors: new Map(this.errors),
      };
      this.#isMarked = false;
    }
    this.errorReplies++;
    const { errors } = this;
    const end = text.indexOf(" ");
    const code = end < 0 || end > ERROR_CODE_BYTES_MAX
      ? "ERR"
      : text.slice(0, end);
    this.lastErrorCode = code;
    if (errors.has(ERRORS_DISABLED)) return;
    const count = errors.get(code);
    if (count === undefined && errors.size >= ERROR_CODES_MAX) {
      this.onTooManyErrors([...errors.keys()]);
      errors.clear();
      errors.set(ERRORS_DISABLED, 1);
    } else errors.set(code, (count ?? 0) + 1);
  }

  /** Turns of clients and of the background work. */
  get turns(): number {
    return this.readsProcessed + this.cronRuns;
  }

  /**
   * Time for which the event loop did not wait for events. Reading, writing and
   * collecting garbage take processor time only; commands may also wait for a disk.
   */
  loopMicroseconds(commands: CommandStats): number {
    return Math.max(
      this.loopCpuMicroseconds,
      commands.microseconds + this.cronMicroseconds,
    );
  }

  /** A client has sent bytes. */
  noteRead(client: ClientTraffic, bytes: number): void {
    this.netInputBytes += bytes;
    client.netInputBytes += bytes;
    client.readEvents++;
    const { commandsSent } = client;
    const commands = commandsSent - client.commandsBefore;
    if (commands !== 0) {
      client.pipelines++;
      client.commandsBefore = commandsSent;
      this.pipelines++;
      this.pipelineCommands += commands;
    }
    this.readsProcessed++;
  }

  /** Replies have been sent to a client. */
  noteWrite(client: ClientTraffic, bytes: number): void {
    this.netOutputBytes += bytes;
    client.netOutputBytes += bytes;
    this.writesProcessed++;
  }

  /** Notes the most memory that was in use so far; `nowMs` is a Unix time. */
  noteMemoryPeak(bytes: number, nowMs: number): void {
    if (bytes <= this.memoryPeak.bytes) return;
    this.memoryPeak.bytes = bytes;
    this.memoryPeak.atMs = nowMs;
  }

  /** Notes whether `maxmemory` is exceeded; `nowMs` is the monotonic clock. */
  noteExceeded(isExceeded: boolean, nowMs: number): void {
    if (isExceeded) this.evictionExceededSinceMs ??= nowMs;
    else if (this.evictionExceededSinceMs !== undefined) {
      this.evictionExceededMs += nowMs - this.evictionExceededSinceMs;
      this.evictionExceededSinceMs = undefined;
    }
  }

  reset(): void {
    Object.assign(this, new Counters());
    Object.assign(this.syncs, { full: 0, partial: 0, partialRefused: 0 });
    this.defrag.totalMs = 0;
    this.sanitizations.reset();
  }
}

/** Calls that the slow log has taken, whether it still has them or not. */
export class SlowCalls {
  count = 0;
  sumMs = 0;
  maxMs = 0;

  note(milliseconds: number): void {
    this.count++;
    this.sumMs += milliseconds;
    this.maxMs = Math.max(this.maxMs, milliseconds);
  }
}

/** Figures of one command. */
export class CommandFigures {
  calls = 0;
  microseconds = 0;
  rejectedCalls = 0;
  failedCalls = 0;
  /** Calls that the slow log has taken. */
  readonly slow = new SlowCalls();
  /** Microseconds a call; absent until the first one, or while tracking is off. */
  histogram: Histogram | undefined = undefined;
}

/** Figures by id of the command table. */
export class CommandStats {
  readonly figures: CommandFigures[];
  /** `latency-tracking` */
  isTracking = true;
  /** Time that all calls took together. */
  microseconds = 0;
  /** Calls of all commands that the slow log has taken. */
  slow: SlowCalls = new SlowCalls();

  constructor(commands: number) {
    this.figures = Array.from({ length: commands }, () => new CommandFigures());
  }

  /** Counts calls that took this long together. */
  record(id: number, calls: number, microseconds: number): void {
    const figures = this.figures[id];
    figures.calls += calls;
    figures.microseconds += microseconds;
    this.microseconds += microseconds;
    if (this.isTracking) {
      (figures.histogram ??= new Histogram()).add(microseconds / calls, calls);
    }
  }

  /** Counts a call that the slow log has taken. */
  recordSlow(id: number, milliseconds: number): void {
    this.figures[id].slow.note(milliseconds);
    this.slow.note(milliseconds);
  }

  reset(): void {
    this.microseconds = 0;
    this.slow = new SlowCalls();
    for (let id = 0; id < this.figures.length; id++) {
      this.figures[id] = new CommandFigures();
    }
  }
}
