/**
 * The runtime that a server runs on, Deno or Node.js, as the server needs it.
 *
 * @module
 */

import type {
  AdjustableClock,
  Files,
  HttpClient,
  HttpServers,
  HttpTrust,
  MachineNetwork,
  Network,
  Random,
  ReleasePages,
} from "./interfaces.ts";

/** CPU time in user mode and in the kernel. */
export interface CpuSeconds {
  readonly user: number;
  readonly system: number;
}

/** Process figures for INFO and MEMORY, all true and read when asked. */
export interface ProcessFigures {
  /** Bytes V8's heap may grow to; beyond, V8 ends the process. */
  heapLimitBytes(): number;
  /** Bytes in V8's heap, garbage included. */
  heapUsedBytes(): number;
  /** The bytes of objects alone, where `heapUsedBytes` includes the memory of WASM. */
  readonly objectBytes?: (() => number) | undefined;
  /** Collects all garbage now, which may take seconds. */
  collectGarbage(): void;
  residentBytes(): number;
  /** Releases the free pages of libc's heaps, where that is possible. */
  readonly trimMalloc?: (() => void) | undefined;
  cpuSeconds(): {
    user: number;
    system: number;
    childrenUser: number;
    childrenSystem: number;
  };
  /** Of the thread that executes commands. */
  mainThreadCpuSeconds(): CpuSeconds;
  /** Blocks read from storage devices, not from the page cache; 0 where they are not counted. */
  blocksRead(): number;
  /** How often the reactor has waited, received or sent. */
  readonly socketCallCount?: (() => number) | undefined;
  /** The cores that the process may use. */
  readonly coreCount: number;
  totalSystemMemoryBytes(): number;
  /** The same, or the limit of the process's cgroup if that is lower. */
  memoryLimitBytes(): number;
  operatingSystem(): string;
  /** Means by which the runtime waits for sockets: `epoll`, `kqueue`, `iocp`. */
  readonly multiplexing: string;
}

/** Either end of a line of messages to a thread of this process. */
export interface WorkerLine {
  send(message: unknown, transfer?: ArrayBuffer[]): void;
  listen(
    hear: (message: unknown) => void,
    failed: (reason: string) => void,
  ): void;
  close(): void;
}

/** Calls back after the events that are waiting now have had their turn. */
export type Yield = (callback: () => void) => void;

/** Calls back after a delay, unless the result is called before. */
export type SetTimer = (callback: () => void, delayMs: number) => () => void;

/** A thread's sockets, and the way to let them have their turn. */
export interface Sockets {
  readonly network: MachineNetwork;
  readonly afterWaitingEvents: Yield;
}

/** Sockets with an event loop of their own. */
export interface EventLoop extends Sockets {
  readonly setTimer: SetTimer;
}

/** Everything that a server takes from its runtime and its process. */
export interface Platform {
  readonly clock: AdjustableClock;
  readonly files: Files;
  readonly random: Random;
  readonly network: MachineNetwork;
  readonly http: HttpServers;
  readonly process: ProcessFigures & {
    readonly id: number;
    /** Home directory of the user that this runs as. */
    readonly homePath: string;
  };
  /** Undefined where the system call is not available. */
  readonly releasePages?: ReleasePages;
  /** It connects through the platform's own network, unless another is given. */
  openHttpClient(trust: HttpTrust, network?: Network): HttpClient;
  /**
   * A sender of datagrams to a Unix socket: `/path`, or `@name` for an abstract one.
   * Throws where there is none.
   */
  openNotifySocket(address: string): (message: string) => Promise<void>;
  /**
   * Starts the thread that works on the LSM store's tables, sends it a first message,
   * and resolves when it has answered; rejects if it fails before.
   */
  startTablesThread(beginning: unknown): Promise<WorkerLine>;
  /** The same with a thread for clients' sockets; undefined where they cannot share a port. */
  readonly startIoThread?: (beginning: unknown) => Promise<WorkerLine>;
  /** The same with the heartbeat thread of a cluster node. */
  startHeartbeatThread(beginning: unknown): Promise<WorkerLine>;
  makeYield(): Promise<Yield>;
  /**
   * Sockets to be used instead of `network` and `makeYield`; undefined if there is no reactor.
   * `hasBell` says that I/O threads will wake this one.
   */
  readonly openReactor?: (hasBell: boolean) => Promise<EventLoop | undefined>;
  /** What it needs, in words; present with `openReactor`. */
  readonly reactorNeeds?: () => string;
  /** How many I/O threads can have a reactor, too. */
  readonly reactorThreads?: number;
  /** Files that the process may open; infinite if nobody knows. */
  openFilesMax(): number;
  /** The environment variable of this name, if it may be read. */
  environment(name: string): string | undefined;
  /** A file that is part of the program, by its path from the repository's root. */
  readProgramFile(path: string): Uint8Array<ArrayBuffer>;
  /** Everything standard input holds, until its end. */
  readStandardInput(): Uint8Array;
  /** Returns when the kernel has the bytes. */
  writeStandardOutput(bytes: Uint8Array): void;
  writeStandardError(bytes: Uint8Array): void;
  /** Calls `listener` on a signal; false where the platform has no such signal. */
  onSignal(
    signal: "SIGTERM" | "SIGINT" | "SIGHUP",
    listener: () => void,
  ): boolean;
  /** Calls `listener` on what nobody caught, in a callback or a promise, instead of the runtime. */
  onUncaught(listener: (error: unknown) => void): void;
  /**
   * Ends the server. An embedded one shares its process, so there this returns, but nothing
   * that the server does afterwards reaches a file or a client.
   */
  exit(code: number): void;
  /** The server is a library in an application: it needs no port, and sends no telemetry. */
  readonly isEmbedded?: boolean;
  /** Replaces `setTimeout` for work that goes on for as long as the server does. */
  readonly setTimer?: SetTimer;
}
