/// <reference lib="esnext.disposable" />
/**
 * AiKv as a library: a Redis-compatible database inside the application (`open`), or a
 * server beside it (`start`).
 *
 * @module
 */

import type { CommandMethods, TransactionMethods } from "./commands.d.ts";

/**
 * The `code` of an error. That of an error reply is its first word, such as `WRONGTYPE`.
 *
 * - `AIKV_INVALID_ARGUMENT`: a `TypeError` or a `RangeError`. Nothing has run.
 * - `AIKV_OUTCOME_UNKNOWN`: the call may or may not have taken effect, and is not repeated.
 * - `AIKV_CLOSED`: the database or the connection is closed. Calls under way may have run.
 * - `AIKV_LOCKED`: another program has the directory, and does not share it or does not answer.
 * - `AIKV_NOT_STARTED`, `AIKV_NOT_SAVED`, `AIKV_FATAL`: the message ends with the log.
 * - `AIKV_UNSUPPORTED`: this runtime cannot do it.
 * - `AIKV_FAILED`: any other failure.
 */
export type ErrorCode =
  | "AIKV_INVALID_ARGUMENT"
  | "AIKV_OUTCOME_UNKNOWN"
  | "AIKV_CLOSED"
  | "AIKV_LOCKED"
  | "AIKV_NOT_STARTED"
  | "AIKV_NOT_SAVED"
  | "AIKV_FATAL"
  | "AIKV_UNSUPPORTED"
  | "AIKV_FAILED";

/**
 * Options of the configuration file, such as `{ maxmemory: "64mb", appendonly: true }`. A
 * list holds the words of a line, `["127.0.0.1", "::1"]`, or several lines:
 * `["3600 1", "60 100"]`.
 */
export type Config = Readonly<
  Record<
    string,
    string | number | boolean | readonly (string | number)[] | undefined
  >
>;

/** Where clients find a server. */
export interface Address {
  readonly host: string;
  readonly port: number;
  /** `redis://127.0.0.1:PORT`, with the password if `requirepass` is set. */
  readonly url: string;
}

/** Where the server runs, and how it is configured. */
export interface StartOptions {
  /** The port on 127.0.0.1. Default, and for 0: one that is free. */
  readonly port?: number;
  /**
   * `thread`: in a thread of this process, which is quickest to start. `process`: in a
   * process of its own, whose memory and crashes are its own, too. Default: `thread`.
   */
  readonly runAs?: "thread" | "process";
  /** Unless it says otherwise, data are in memory only. */
  readonly config?: Config;
  /** Called with each line of the server's log, warnings only unless `loglevel` says more. */
  readonly onLog?: (line: string) => void;
}

/** A server that was started. */
export interface AiKv extends Address {
  /**
   * Removes all keys and functions. Clients stay connected, and the configuration
   * as it is. Cached scripts stay too, as after `FLUSHALL`: clients such as BullMQ
   * load theirs once per connection.
   */
  clear(): Promise<void>;
  /**
   * Sets the server's clock forward. Whatever expires within that time is gone when it
   * resolves, and clients that wait no longer than that are answered.
   */
  advance(milliseconds: number): Promise<void>;
  /** Ends the server. Data that it was told to keep are saved. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Starts a server. An unknown option causes a process warning. Rejects with a `TypeError`
 * for a wrong type, and with what the server's log says if it cannot start.
 */
export function start(options?: StartOptions): Promise<AiKv>;

/** Text is sent as UTF-8, and a typed array or a `Buffer` as its bytes. */
export type Argument = string | number | bigint | ArrayBufferView;

/** A name and its arguments, such as `["SET", "key", "value"]`. */
export type Command = readonly Argument[];

/**
 * A reply as RESP2 has it: `HGETALL` gives a flat array. An integer beyond
 * `Number.MAX_SAFE_INTEGER` is a `bigint`. An error within an array is an `Error`.
 * A string that is not UTF-8 is a `Buffer`.
 */
export type Reply<Text = string> =
  | Text
  | number
  | bigint
  | null
  | Error
  | Reply<Text>[];

export interface ReplyOptions {
  /** Strings are returned as `Buffer`s. */
  readonly buffers?: boolean;
}

/** Commands run in the order of the calls, whether these are awaited or not. */
export interface Commands {
  /** Rejects with an error named `ReplyError` if that is the reply. */
  call<Result = Reply>(...command: Argument[]): Promise<Result>;
  /** `call`, with strings as `Buffer`s. */
  callBuffer<Result = Reply<Uint8Array>>(
    ...command: Argument[]
  ): Promise<Result>;
  /** Resolves to a reply for each command; that of a failed one is an `Error`. */
  pipeline<Result = Reply[]>(
    commands: readonly Command[],
    options?: ReplyOptions,
  ): Promise<Result>;
  /**
   * `pipeline` within `MULTI` and `EXEC`. Rejects, and runs nothing, if a command cannot be
   * queued. On a connection that watches a key, it resolves to null if that has changed.
   */
  transaction<Result = Reply[]>(
    commands: readonly Command[],
    options?: ReplyOptions,
  ): Promise<Result>;
}

/** A client of its own, for `WATCH`, `SELECT`, `AUTH`, or a blocking call that may be given up. */
export interface Connection
  extends Commands, CommandMethods, TransactionMethods {
  /** Rejects the calls that wait. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/** It keeps the process alive until it is closed. */
export interface Subscription {
  /** Resolves when it has ended, for whatever reason. */
  readonly closed: Promise<void>;
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface LiveOptions {
  /** Keys that begin so count as read, for commands that name no keys, such as `SCAN` and `FT.SEARCH`. */
  readonly prefixes?: readonly string[];
  /** Gets the errors of later runs, after which the query goes on, and `AIKV_CLOSED` if its connection is killed. Default: a warning. */
  readonly onError?: (error: Error) => void;
}

/** Any database of this process can restore it, any number of times. */
export interface Snapshot {
  readonly byteLength: number;
}

export interface OpenOptions {
  /** For a directory, the defaults are `{ appendonly: true, appendfsync: "always" }`. */
  readonly config?: Config;
  /** Called with each line of the log, warnings only unless `loglevel` says more. */
  readonly onLog?: (line: string) => void;
  /** Neither shares the directory with a later `open`, nor joins an earlier one. */
  readonly exclusive?: boolean;
  /**
   * `true` loads Lua, JSONPath and search now, so that no later command needs the network or a
   * file of the package. By default, a browser downloads them in the background for a
   * directory; `false` leaves each until it is needed.
   */
  readonly preload?: boolean;
  /**
   * The milliseconds for which `open` and calls wait for an owner that is silent, or for a lock.
   * Default: 30,000, more on an overloaded machine, or 2,000 for a lock whose holder does not share it.
   */
  readonly timeout?: number;
  /** The milliseconds for which an owner that closes waits for the calls under way. Default: 5,000. */
  readonly closeTimeout?: number;
}

/** An open database. Its calls have all rights. One that blocks on a key holds up no other. */
export interface Database
  extends Commands, CommandMethods, Pick<AiKv, "clear" | "advance"> {
  connect(): Connection;
  /** Resolves when it has subscribed. */
  subscribe(
    channels: string | readonly string[],
    listener: (message: string, channel: string) => void,
  ): Promise<Subscription>;
  /** Passes on every reply to `SUBSCRIBE`, `PSUBSCRIBE`, `SSUBSCRIBE` or `MONITOR`. */
  feed<Result = Reply>(
    command: Command,
    listener: (reply: Result) => void,
    options?: ReplyOptions,
  ): Promise<Subscription>;
  /**
   * Calls back with the result of a read, and again whenever anybody changes a key that it has
   * read. Changes in quick succession may cause one call. Resolves after the first result.
   */
  live<Result>(
    query: (reader: Commands & CommandMethods) => Result | Promise<Result>,
    listener: (result: Result) => void,
    options?: LiveOptions,
  ): Promise<Subscription>;
  live<Result = Reply>(
    query: Command,
    listener: (result: Result) => void,
    options?: LiveOptions,
  ): Promise<Subscription>;

  /** Options for `new Redis()` of ioredis, or for `connection` of BullMQ. */
  // deno-lint-ignore no-explicit-any -- The class is ioredis's, which need not be installed.
  readonly ioredis: { readonly Connector: any };
  /** Opens a Unix socket, or a named pipe, that only this user can use: `socket` for node-redis. */
  socket(): Promise<{ path: string; tls: false }>;
  /**
   * Opens a port, by default a free one on 127.0.0.1. `config` may have any option of
   * `CONFIG SET`, such as `port`, `bind`, `requirepass`, `console-port` and `rest-port`.
   */
  listen(config?: Config): Promise<Address>;

  /** All keys, functions and indexes, as the bytes of an RDB file. */
  export(): Promise<Uint8Array>;
  /** Replaces all data by those of an RDB file. If that is invalid, the data stay. */
  import(data: ArrayBufferView | ArrayBuffer): Promise<void>;

  /** Copies all keys, functions and indexes into memory. */
  snapshot(): Promise<Snapshot>;
  /** Replaces all data by a snapshot, and takes back any `advance` since it was made. */
  restore(snapshot: Snapshot): Promise<void>;
  /** Closes the connections of all other clients, as a network fault would. */
  dropConnections(): Promise<void>;

  /** Resolves when the database has been closed, and rejects after a fatal error. */
  readonly closed: Promise<void>;
  /**
   * Waits for the calls made so far, rejects those that block on a key, and hands the database
   * to another `open` of it, if there is one. Rejects, and stays open, if the data cannot be saved.
   */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens the database in a directory, which is made if it is missing. Without one, the data
 * last until it is closed. All who open a directory share its database: the first owns it,
 * with its options, and another takes over when that one ends.
 */
export function open(
  directory?: string | URL,
  options?: OpenOptions,
): Promise<Database>;
export function open(options: OpenOptions): Promise<Database>;

/**
 * Deletes the database in a directory, and the directory if it has no other files. Rejects with
 * `AIKV_LOCKED` while it is open. `config` is needed if it gave the files other names.
 */
export function destroy(
  directory: string | URL,
  options?: Pick<OpenOptions, "config">,
): Promise<void>;
