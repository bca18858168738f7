/**
 * Interfaces to the world outside: files, time and randomness. Everything
 * but `src/platform` sees only these, so the same code runs in a seeded
 * simulation with faults.
 */

import type { CertificateNames } from "./certificate_names.ts";
import type { ListenError } from "./listen_error.ts";

/** Facts about a file, from {@linkcode Files.stat}. */
export interface FileStat {
  readonly isFile: boolean;
  readonly isDirectory: boolean;
  readonly sizeBytes: number;
  /** With {@linkcode inode}, the identity of the file behind a name. */
  readonly device: number;
  /** 0 where the platform has no inodes. */
  readonly inode: number;
  /** Milliseconds since the Unix epoch at which its bytes changed last, if that is known. */
  readonly modifiedMs?: number;
}

/** A file open for reading at any place. Every method throws `FileError`. */
export interface PositionedFile {
  /** Fills `bytes` from `offset` on; returns how many, fewer only at the end of the file. */
  readAt(bytes: Uint8Array, offset: number): number;
  /** {@linkcode readAt} while the process goes on; any number at a time. */
  readAtInBackground(bytes: Uint8Array, offset: number): Promise<number>;
  /**
   * Fills `length` bytes of `target`, from `at` on, from the page cache. False if that needs a device, or fails for
   * any other reason, which {@linkcode readAt} reports. Absent where the system cannot tell.
   */
  readCachedAt?(
    target: Uint8Array,
    at: number,
    length: number,
    offset: number,
  ): boolean;
  /** Has the device begin to read a range into the page cache. */
  readAhead?(offset: number, length: number): void;
  /**
   * Starts a read from the device that needs no thread, and leaves the page cache as it is.
   * False if it cannot. The reader is called later, and the file must be open until then.
   */
  readDirect?(offset: number, length: number, reader: DirectReader): boolean;
  stat(): FileStat;
  close(): void;
}

/** Takes the result of {@linkcode PositionedFile.readDirect}. */
export interface DirectReader {
  /**
   * @param bytes valid during the call, with the wanted ones from `start` on; undefined if the read has
   * failed, for a reason that `readAt` reports
   */
  readonly onRead: (
    reader: DirectReader,
    bytes: Uint8Array | undefined,
    start: number,
  ) => void;
}

/**
 * Returns the memory of whole WASM pages to the operating system. They stay usable, but
 * lose their contents. False if the system refuses.
 */
export type ReleasePages = (pages: Uint8Array<ArrayBuffer>) => boolean;

/** How {@linkcode Files.open} opens a file for writing. */
export interface OpenOptions {
  /**
   * `append`: create if absent. `append-existing`: fail with `ENOENT` if absent.
   * `create-new`: fail with `EEXIST` if present. `truncate`: create or empty.
   */
  readonly mode: "append" | "append-existing" | "create-new" | "truncate";
  /**
   * Permission bits of a file that is created, before the umask. By default it is for its
   * owner alone, and in a setgid directory also for the group.
   */
  readonly permissions?: number;
  /**
   * Other processes append to the file, too, such as to a log for people: what a
   * failed write has left there stays, since what is behind it may be theirs.
   */
  readonly isShared?: boolean;
  /** It gets many short writes, for which a platform may spend a second descriptor. */
  readonly isBusy?: boolean;
}

/** Writes some of the bytes to a file descriptor, and returns how many; less than 1 if that fails. */
export type DirectWrite = (descriptor: number, bytes: Uint8Array) => number;

/**
 * A file that grows at its end, and nowhere else. A write that fails leaves
 * nothing of itself behind: what follows stands where it would have stood. Where
 * that cannot be made so, everything that follows fails, too. Every method throws
 * `FileError`.
 */
export interface OpenFile {
  /** Appends all of `bytes`. Returns when the kernel has them. */
  write(bytes: Uint8Array): void;
  /**
   * `write` while the process goes on; resolves when the kernel has the bytes,
   * which must stay as they are until then. One at a time.
   */
  writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<void>;
  /**
   * Takes the file's advisory lock for this process, until it is closed or the
   * process ends, however it does; `false` if another holds it.
   */
  tryLock(): boolean;
  /** Returns when what was written is on the disk. */
  sync(): void;
  /** Resolves when what was written before the call is on the disk; the process goes on meanwhile. */
  syncInBackground(): Promise<void>;
  stat(): FileStat;
  close(): void;
}

/** A file open for reading. Every method throws `FileError`. */
export interface ReadableFile {
  /** Fills at most `bytes` with what comes next; how many, 0 at the end. */
  read(bytes: Uint8Array): number;
  /** Offset of the next bytes. */
  seek(offset: number): void;
  stat(): FileStat;
  close(): void;
}

/** Disk space that nothing else can take until this is closed. Methods throw `FileError`. */
export interface SpaceClaim {
  /** Makes it at least so large. */
  extend(bytes: number): void;
  close(): void;
}

/** Tells of changes until it is closed. */
export interface DirectoryWatch {
  close(): void;
}

/** Synchronous access to the file system. Every method throws `FileError`. */
export interface Files {
  /** `stat` is sure to report a deletion from outside only after a `syncInBackground`. */
  readonly findsDeletionsLater?: boolean;
  readFile(path: string): Uint8Array;
  /** Names in a directory, unsorted, without `.` and `..`. */
  readDirectory(path: string): string[];
  /** Follows symbolic links; `null` if nothing is there. */
  stat(path: string): FileStat | null;
  open(path: string, options: OpenOptions): OpenFile;
  openToRead(path: string): ReadableFile;
  openPositioned(path: string): PositionedFile;
  /** Has the system read what it needs to open a file, so that this waits for no device. It never rejects. */
  prepareOpen?(path: string): Promise<unknown>;
  /** A file that replaces another gets its mode, and its owner and group if that is permitted. */
  rename(from: string, to: string): void;
  /** The file that a symbolic link finally leads to; undefined if the path is no such link. */
  linkTarget?(path: string): string | undefined;
  /** `rename` while the process goes on: giving up a large file takes its time. */
  renameInBackground(from: string, to: string): Promise<void>;
  /** Another name for a file; fails with `EXDEV` on another file system. */
  link(existing: string, name: string): void;
  remove(path: string): void;
  /** `remove` while the process goes on: that of a large file takes its time. */
  removeInBackground(path: string): Promise<void>;
  /** The bytes that this user can still write to the file system of a path, if that is known. */
  freeBytes?(path: string): number | undefined;
  /** Present where space can be claimed without writing to it, as under a browser's quota. */
  claimSpace?(): SpaceClaim;
  /** Present where removed files and closed claims keep their space until this has resolved. */
  reclaimSpace?(): Promise<void>;
  /** Cuts a file off at a length. */
  truncate(path: string, bytes: number): void;
  /** Makes a directory, unless it is there. It is as private as a new file. */
  makeDirectory(path: string): void;
  /**
   * Makes a directory that is this user's alone, unless it is there; fails with
   * `EPERM` if what is there belongs to somebody else, or others may use it.
   */
  makeOwnDirectory(path: string): void;
  /**
   * Calls `onChange` soon after entries of a directory, or files in it, have changed,
   * and at other times; `undefined` where the system does not tell. Some changes may
   * go unnoticed, such as that of the directory being replaced.
   */
  watchDirectory(
    path: string,
    onChange: () => void,
  ): DirectoryWatch | undefined;
  /** Returns when the entries of a directory are on the disk. */
  syncDirectory(path: string): void;
  /** `syncDirectory` while the process goes on. */
  syncDirectoryInBackground(path: string): Promise<void>;
  currentDirectory(): string;
  changeDirectory(path: string): void;
}

/** Time. */
export interface Clock {
  /** Wall-clock milliseconds since the Unix epoch; may be set back by the administrator. */
  nowMs(): number;
  /** Milliseconds from an arbitrary start, with a fraction; never goes back. */
  monotonicMs(): number;
}

/** Time that can be set forward, as tests want it. */
export interface AdjustableClock extends Clock {
  /** Moves the wall clock on; the monotonic one stays. */
  advance(durationMs: number): void;
}

/** Randomness. */
export interface Random {
  /** Fills `bytes`. Unpredictable in production; seeded in simulation. */
  fill(bytes: Uint8Array<ArrayBuffer>): void;
  /** A number in `[0, 1)`, fast, not for secrets. */
  fraction(): number;
}

/** One that is handed the bytes of a stream; see {@linkcode Stream.receive}. */
export interface ByteReader {
  /**
   * Takes `count` bytes, all of them, from `start` on; 0 is the end.
   * @param isAlone no other stream is read in this round, so waiting for those gains nothing
   * @returns true if the call was _quiet_: it made no promise, timer or operation of the
   *   runtime, so that an event loop need not look for any
   */
  take(
    source: Uint8Array,
    start: number,
    count: number,
    isAlone?: boolean,
  ): boolean | void;
  /** Memory that the stream may read into right now and pass to `take`, to save a copy. */
  target?(): Uint8Array | undefined;
}

/** A connected byte stream. */
export interface Stream {
  /** Fills at most `bytes`; resolves to how many, 0 at the end. */
  read(bytes: Uint8Array): Promise<number>;
  /** Sends at least one byte; resolves to how many. `bytes` must stay as they are. */
  write(bytes: Uint8Array): Promise<number>;
  /**
   * Sends as many of the first `count` bytes as the system takes at once, and returns how
   * many. A failure is 0, and shows at the next `write`.
   */
  tryWrite?(bytes: Uint8Array, count: number): number;
  /**
   * `read` and `write` without promises and views, where the stream knows itself when
   * bytes come and go. They call back, once and never before they have returned; instead
   * of errors there is the end of the stream. Streams have both or neither. `source` must stay
   * as it is until `done` or `close`, unless it is detached. A count of 0 means to try again.
   */
  receive?(reader: ByteReader): void;
  send?(
    source: Uint8Array,
    start: number,
    count: number,
    done: (count: number) => void,
  ): void;
  /**
   * Whether a stream that holds sent bytes itself has many that the peer is yet to take,
   * and that `close` would soon give up. If so, `done` is called when that is over.
   */
  mustDrain?(done: () => void): boolean;
  /** Called when the commands of this stream may have run out or begun to wait, possibly within a turn. */
  readonly onPause?: () => void;
  /** Whether a send waits although the peer has not stalled. */
  readonly isDelayed?: () => boolean;
  close(): void;
  /** A number for `fd=`: it is not the real descriptor. */
  readonly descriptor: number;
  /** `ip:port`, `[ip6]:port` or `path:0`. */
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  /** The peer is on this machine: a Unix socket, 127.0.0.1 or ::1. */
  readonly isLoopback: boolean;
  /** Absent where there is no TLS. */
  readonly isTls?: boolean;
  /** Of a certificate that the peer was asked for, and that an authority has signed. */
  readonly certificate?: CertificateNames;
  /** With TLS, while it is open: the peer's certificate and its issuers, as DER. */
  readonly peerChain?: readonly Uint8Array[];
  /** With TLS: has the next read return bytes that have been read already. */
  unread?(bytes: Uint8Array): void;
  /** Number of the thread that has the socket, from 1 on; absent where none has it. */
  readonly ioThread?: number;
}

/** Where a connection comes from. */
export type Peer = Pick<
  Stream,
  "remoteAddress" | "localAddress" | "isLoopback" | "isTls"
>;

/** Where and how to listen. */
export type ListenTarget =
  | {
    readonly kind: "tcp";
    readonly host: string;
    readonly port: number;
    /** Connections the kernel queues; 0 leaves that to the platform. */
    readonly backlog: number;
    /** Other threads listen there, too, and each gets its share of the clients. */
    readonly isShared?: boolean;
  }
  | {
    readonly kind: "unix";
    readonly path: string;
    /** Permission bits of the socket; 0 leaves them to the umask. */
    readonly permissions: number;
  }
  | {
    readonly kind: "tls";
    readonly host: string;
    readonly port: number;
    readonly backlog: number;
    readonly isShared?: boolean;
    /** PEM texts. */
    readonly certificate: string;
    readonly key: string;
    /** Whether clients may or must show a certificate that an authority signed. */
    readonly clientCertificates: "no" | "optional" | "yes";
    /** PEM texts. */
    readonly authorities: readonly string[];
  };

/** An address to connect to. */
export type ConnectTarget =
  | { readonly kind: "tcp"; readonly host: string; readonly port: number }
  | { readonly kind: "unix"; readonly path: string }
  | (
    & { readonly kind: "tls"; readonly host: string; readonly port: number }
    & TlsTrust
  );

/** The certificates of an outgoing TLS connection. */
export interface TlsTrust {
  /** PEM texts: one of these must have signed for the peer. If empty, a public root must. */
  readonly authorities: readonly string[];
  /** PEM texts that this side shows if it is asked for a certificate. */
  readonly own?: { readonly certificate: string; readonly key: string };
  /** The peer's certificate must name the host, unless this option turns that off. */
  readonly hostNameCheck?: { readonly option: string; readonly isOn: boolean };
}

/** A listening socket. */
export interface Listener {
  readonly target: ListenTarget;
  /** Resolves when clients can connect, or never will; absent if they can at once. */
  readonly whenListening?: Promise<void>;
  /**
   * Serves those who connect from now on as `target` says, without closing the
   * socket; false, and nothing happens, if that takes a new listener.
   */
  adopt?(target: ListenTarget): boolean;
  /** It does not keep the process alive. */
  unref?(): void;
  /** Resolves when nobody can connect to it any more. */
  close(): Promise<void>;
}

/** Callbacks of a listener. */
export interface ListenerHooks {
  onStream(stream: Stream): void;
  /** Whether to probe idle peers (`tcp-keepalive`). */
  keepAlive(): boolean;
  /** While false, a listener that is able to leaves clients in the kernel's queue. */
  hasRoom?(): boolean;
  /** The address was to be had a little later, and then was not. */
  onFailure(error: ListenError): void;
  /** A client's TLS handshake has failed, or its certificate is refused. */
  onRefused(reason: string, address: string): void;
}

/** Sockets. */
export interface Network {
  /** Why no connection can ever be made, if that is so. */
  readonly refusal?: string | undefined;
  /**
   * Listens, and accepts until closed; errors of single connections are passed
   * over. If the address is still held by a listener of this network that was
   * closed just now, it listens as soon as that has let go. Throws `ListenError`.
   */
  listen(target: ListenTarget, hooks: ListenerHooks): Listener;
  /** Connects; rejects with `ConnectError`, at the latest after `timeoutMs`. */
  connect(target: ConnectTarget, timeoutMs: number): Promise<Stream>;
}

/** The machine's own sockets. */
export interface MachineNetwork extends Network {
  /** Throws the `ListenError` that `listen` would throw now, and does nothing else. */
  probe(target: ListenTarget): void;
  /** Unfinished TLS handshakes of all listeners may use `limit()` descriptors. */
  limitHandshakes(limit: () => number): void;
}

/** TLS of an HTTP client. */
export type HttpTrust = TlsTrust;

/** A POST request. */
export interface HttpRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** Gives up the request, or the body of its response. */
  readonly signal: AbortSignal;
}

/** The head of a response, and its body as it comes. */
export interface HttpResponse {
  readonly status: number;
  /** To be read to its end, or given up by the request's signal. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Requests to HTTP servers. */
export interface HttpClient {
  /**
   * Sends a request once. Rejects with `ConnectError` if nobody can have got it, and
   * with another error if somebody may have.
   */
  post(request: HttpRequest): Promise<HttpResponse>;
  close(): void;
}

/** An HTTP server that listens. */
export interface HttpServer {
  /** `ip:port` or `[ip6]:port`. */
  readonly address: string;
  /** It does not keep the process alive. */
  unref?(): void;
  /** Ends all requests but those that were upgraded; resolves when its address is free. */
  close(): Promise<void>;
}

/** The certificates of a listener. */
export type TlsMaterial = Pick<
  Extract<ListenTarget, { readonly kind: "tls" }>,
  "certificate" | "key" | "clientCertificates" | "authorities"
>;

/** An address for an HTTP server. */
export interface HttpPlace {
  readonly hostname: string;
  readonly port: number;
  /** It serves HTTPS with these. */
  readonly tls?: TlsMaterial | undefined;
}

/** A connection to an HTTP server. All of its requests have the same object. */
export interface HttpConnection {
  readonly peer: Peer;
  readonly isClosed: boolean;
  /** Resolves when it has been closed. */
  readonly closed: Promise<void>;
  /** It has become a client, and no longer counts among those that wait. */
  admit(): void;
  /** Closes it when what was written has been sent. */
  close(): void;
}

export type HttpHeaders = Readonly<Record<string, string>>;

/** A request and its response, without the cost of `Request` and `Response`. */
export interface HttpExchange {
  readonly connection: HttpConnection;
  readonly method: string;
  /** The path and the query, as they were sent. */
  readonly target: string;
  /** By its name in lower case. */
  header(name: string): string | undefined;
  /** Undefined if it is too long, or the connection is lost. Reading a long one waits for `whenRoom`, and rejects as that does. A long one has a buffer of its own. */
  body(
    bytesMax: number,
    whenRoom: (bytes: number) => Promise<unknown>,
  ): Promise<Uint8Array | undefined>;
  /** Sends the whole response. Text is sent as UTF-8. */
  respond(
    status: number,
    headers: HttpHeaders,
    body: string | Uint8Array,
  ): void;
  /** Begins a response of unknown length. */
  stream(status: number, headers: HttpHeaders): HttpBody;
}

/** The body of a response that has begun. Text is sent as UTF-8. */
export interface HttpBody {
  /** Returns a promise while the peer has much to read. */
  write(piece: string | Uint8Array): Promise<void> | undefined;
  end(piece: string | Uint8Array): void;
}

/** HTTP servers. */
export interface HttpServers {
  /**
   * Rejects with `ListenError`. Port 0 is any that is free. A handler that throws
   * has the status 500 answered, and nothing of the error told.
   */
  listen(
    place: HttpPlace,
    handler: (request: Request) => Response | Promise<Response>,
  ): Promise<HttpServer>;
  /**
   * `listen` for an API. A handler may take its time; if it rejects, the connection is closed.
   * `waitingMax` limits the connections that have not been admitted.
   */
  serve(
    place: HttpPlace,
    handler: (exchange: HttpExchange) => Promise<void>,
    waitingMax: () => number,
  ): Promise<HttpServer>;
  /** The reason why `listen` would fail now, at once. */
  problemOf(
    place: HttpPlace,
  ): string | undefined;
  /**
   * Makes a WebSocket of a request that a handler was given, and asks for one. Its
   * binary messages are a byte stream as of a socket, wherever they begin and end.
   * Browsers let every page open one: the caller has looked at `Origin`.
   */
  upgrade(
    request: Request,
  ): { readonly response: Response; readonly stream: Stream };
}

/** End of a program. */
export interface ProgramEnd {
  readonly code: number;
  /** The signal that ended it, such as `SIGKILL`. */
  readonly signal: string | undefined;
  /** The last that it wrote to standard error. */
  readonly errorText: string;
}

/** A program that was started. */
export interface RunningProgram {
  /** Its process id. */
  readonly id: number;
  /** Resolves when it has ended. */
  readonly end: Promise<ProgramEnd>;
  /** Nothing happens if it has ended. */
  signal(name: "SIGTERM" | "SIGINT" | "SIGKILL"): void;
}

/** Circumstances of a program. */
export interface ProgramSettings {
  readonly args: readonly string[];
  /** Its working directory. */
  readonly directory: string;
  /** Whether its standard output goes where this program's does, or nowhere. */
  readonly hasOutput: boolean;
  /** It is not one of AiKv's programs, and may be given by a name on `PATH`. */
  readonly isForeign?: boolean;
  /** Environment variables besides those that it inherits. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** Other programs. They go on when this one ends. */
export interface Programs {
  /** One that cannot be started has ended with an error. */
  start(path: string, settings: ProgramSettings): RunningProgram;
}
