/** Loopback TCP connections and an epoll set. */

import { checked, libc, NANOSECONDS_WORD } from "./libc.ts";
import { TlsSession } from "./tls.ts";

const AF_INET = 2;
const SOCK_STREAM = 1;
const CLOSE_ON_EXEC = 0x80000;
const SOL_SOCKET = 1;
const SO_RCVTIMEO = 20;
const SO_SNDTIMEO = 21;
const IPPROTO_TCP = 6;
const TCP_NODELAY = 1;
const MSG_NOSIGNAL = 0x4000;
const EPOLL_CTL_ADD = 1;
const EPOLLIN = 1;
const PR_SET_TIMERSLACK = 29;
const SOCKADDR_BYTES = 16;
const LOOPBACK = [127, 0, 0, 1];

/** 32-bit words of `struct epoll_event`, which is packed on x86-64. The last two are its data. */
const EVENT_WORDS = Deno.build.arch === "x86_64" ? 3 : 4;
const DATA_WORD = EVENT_WORDS - 2;
const CLOSED = -1;
const SOCKETS_MAX = 2048;
/** The longest that one wait for replies lasts. */
export const WAIT_MS_MAX = 100;

/** The longest that a server may take to read or to answer before the run fails. */
export const STALL_MS_MAX = 30_000;

/** A `struct timespec` as 32-bit words, of which only the nanoseconds are set. */
const waitTime = new Int32Array(4);
const waitTimeBytes = new Uint8Array(waitTime.buffer);

function setOption(
  fd: number,
  level: number,
  name: number,
  value: Int32Array<ArrayBuffer> | BigInt64Array<ArrayBuffer>,
): void {
  const result = libc.setsockopt(fd, level, name, value, value.byteLength);
  checked(result, "setsockopt");
}

/** Blocking connections to loopback ports, numbered from 0 in the order of {@linkcode connect}. */
export class Sockets {
  readonly #epoll = checked(libc.epoll_create1(CLOSE_ON_EXEC), "epoll_create1");
  readonly #fds: number[] = [];
  readonly #usesTls: boolean;
  readonly #sessions: (TlsSession | undefined)[] = [];
  readonly #events = new Int32Array(SOCKETS_MAX * EVENT_WORDS);
  readonly #eventBytes = new Uint8Array(this.#events.buffer);

  constructor(usesTls: boolean) {
    this.#usesTls = usesTls;
    // By default, Linux may end a wait of this thread 50 µs late.
    checked(libc.prctl(PR_SET_TIMERSLACK, 1n), "prctl");
  }

  /** Opens one more connection and returns its number. */
  connect(port: number): number {
    const index = this.#fds.length;
    this.open(index, port);
    return index;
  }

  /** Opens a connection under a number that is new or has been closed. */
  open(index: number, port: number): void {
    const fd = libc.socket(AF_INET, SOCK_STREAM | CLOSE_ON_EXEC, 0);
    checked(fd, "socket (is `ulimit -n` too low?)");
    this.#fds[index] = fd;
    const timeout = BigInt64Array.of(BigInt(STALL_MS_MAX / 1000), 0n);
    setOption(fd, SOL_SOCKET, SO_RCVTIMEO, timeout);
    setOption(fd, SOL_SOCKET, SO_SNDTIMEO, timeout);
    setOption(fd, IPPROTO_TCP, TCP_NODELAY, Int32Array.of(1));
    const address = new Uint8Array(SOCKADDR_BYTES);
    address.set([AF_INET, 0, port >> 8, port & 0xff, ...LOOPBACK]);
    checked(libc.connect(fd, address, address.length), `connect to ${port}`);
    this.#sessions[index] = this.#usesTls ? new TlsSession(fd) : undefined;
    const event = new Int32Array(EVENT_WORDS);
    event[0] = EPOLLIN;
    event[DATA_WORD] = index;
    checked(libc.epoll_ctl(this.#epoll, EPOLL_CTL_ADD, fd, event), "epoll_ctl");
  }

  /** Closes a connection, unless it is closed. */
  close(index: number): void {
    if (this.#fds[index] === CLOSED) return;
    this.#sessions[index]?.free();
    this.#sessions[index] = undefined;
    libc.close(this.#fds[index]);
    this.#fds[index] = CLOSED;
  }

  /**
   * Waits until connections are readable, for at most 100 ms, and returns how many are.
   * The result is 0 after a timeout or a signal.
   */
  wait(timeoutMs: number): number {
    waitTime[NANOSECONDS_WORD] = Math.max(0, Math.min(timeoutMs, WAIT_MS_MAX)) *
      1e6;
    return Math.max(
      0,
      libc.epoll_pwait2(
        this.#epoll,
        this.#eventBytes,
        SOCKETS_MAX,
        waitTimeBytes,
        null,
      ),
    );
  }

  /** The number of a connection that the last {@linkcode wait} found readable. */
  readable(position: number): number {
    return this.#events[position * EVENT_WORDS + DATA_WORD];
  }

  /** Sends the first `length` bytes. */
  send(
    index: number,
    bytes: Uint8Array<ArrayBuffer>,
    length: number = bytes.length,
  ): void {
    const sent = this.#sessions[index]?.send(bytes, length) ??
      libc.send(this.#fds[index], bytes, length, MSG_NOSIGNAL);
    if (sent === length) return;
    if (sent <= 0) throw new Error("the server does not read requests");
    this.send(index, bytes.subarray(sent, length));
  }

  /** Reads at least one byte and returns how many. */
  receive(index: number, into: Uint8Array<ArrayBuffer>): number {
    const length = this.#sessions[index]?.receive(into) ??
      libc.recv(this.#fds[index], into, into.length, 0);
    if (length > 0) return length;
    throw new Error("the server closed a connection or does not answer");
  }

  [Symbol.dispose](): void {
    for (const index of this.#fds.keys()) this.close(index);
    libc.close(this.#epoll);
  }
}
