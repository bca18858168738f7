/**
 * The calls of libc that the reactor uses. None of them opens a path, connects or
 * listens, and the kernel reads or writes only within the views that it is given.
 */

/** The most events that one wait reports. */
export const EVENTS_MAX = 1024;
/** `struct epoll_event` in 32-bit words: it is packed on x86-64, and aligned elsewhere. */
const EVENT_WORDS = Deno.build.arch === "x86_64" ? 3 : 4;
const DATA_WORD = EVENT_WORDS - 2;
const O_CLOEXEC = 0x80000;
const O_NONBLOCK = 0x800;
const CLOCK_MONOTONIC = 1;
const EPOLL_CTL_ADD = 1;
const EPOLL_CTL_DEL = 2;
const EPOLL_CTL_MOD = 3;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
const SHUT_WR = 1;
const SOL_SOCKET = 1;
const SO_REUSEADDR = 2;
const SO_KEEPALIVE = 9;
const SO_ACCEPTCONN = 30;
const IPPROTO_TCP = 6;
const TCP_NODELAY = 1;
const ON = Int32Array.of(1);
const EAGAIN = 11;
const EPIPE = 32;
/** Copying so few bytes is quicker than making a view of them. */
const SHORT_BYTES = 96;
/** The size of `struct sockaddr_storage`. */
const ADDRESS_BYTES = 128;

export const EPOLLIN = 1;
export const EPOLLOUT = 4;
export const EPOLLRDHUP = 0x2000;
/** `EPOLLERR` and `EPOLLHUP`, which are reported whatever was asked for. */
export const EPOLL_ENDED = 8 | 16;
export const EPOLLET = 1 << 31;
const POLLIN = 1;

const TRANSFER = {
  parameters: ["i32", "buffer", "usize", "i32"],
  result: "i32",
} as const;
const NAME = {
  parameters: ["i32", "buffer", "buffer"],
  result: "i32",
} as const;

export const SOCKET_SYMBOLS = {
  epoll_create1: { parameters: ["i32"], result: "i32" },
  epoll_ctl: { parameters: ["i32", "i32", "i32", "buffer"], result: "i32" },
  epoll_wait: { parameters: ["i32", "buffer", "i32", "i32"], result: "i32" },
  poll: {
    parameters: ["buffer", "usize", "i32"],
    result: "i32",
    nonblocking: true,
  },
  timerfd_create: { parameters: ["i32", "i32"], result: "i32" },
  timerfd_settime: {
    parameters: ["i32", "i32", "buffer", "buffer"],
    result: "i32",
  },
  accept4: { parameters: ["i32", "buffer", "buffer", "i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  recv: TRANSFER,
  send: TRANSFER,
  shutdown: { parameters: ["i32", "i32"], result: "i32" },
  setsockopt: {
    parameters: ["i32", "i32", "i32", "buffer", "u32"],
    result: "i32",
  },
  getsockopt: {
    parameters: ["i32", "i32", "i32", "buffer", "buffer"],
    result: "i32",
  },
  getsockname: NAME,
  getpeername: NAME,
  __errno_location: { parameters: [], result: "pointer" },
} as const;

type Symbols = Deno.DynamicLibrary<typeof SOCKET_SYMBOLS>["symbols"];

/** One thread's socket calls. Failures are -1 or false. */
export class SocketCalls {
  /** The clock of `setTimer`. */
  readonly monotonicMs: () => number;
  readonly #libc: Symbols;
  readonly #events = new Int32Array(EVENTS_MAX * EVENT_WORDS);
  readonly #event = new Int32Array(EVENT_WORDS);
  /** The little-endian `struct pollfd` of a background wait. */
  readonly #polled = Int32Array.of(-1, POLLIN);
  readonly #address = new Uint8Array(ADDRESS_BYTES);
  readonly #addressLength = new Uint32Array(1);
  readonly #short = new Uint8Array(SHORT_BYTES);
  /** Two little-endian `struct itimerspec`: the new setting, and the former one. */
  readonly #time = new Uint32Array(8);
  readonly #formerTime = new Uint32Array(8);
  readonly #errno: Int32Array;

  /** Needs the FFI permission, to take a view of this thread's `errno`. */
  constructor(libc: Symbols, monotonicMs: () => number) {
    this.monotonicMs = monotonicMs;
    this.#libc = libc;
    this.#errno = new Int32Array(
      Deno.UnsafePointerView.getArrayBuffer(libc.__errno_location()!, 4),
    );
  }

  /** Lets a server listen on the local port of an outgoing connection, as Redis does. */
  shareLocalPort(socket: number): void {
    this.#libc.setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, ON, ON.byteLength);
  }

  isListening(socket: number): boolean {
    const [value, length] = [Int32Array.of(0), Uint32Array.of(4)];
    this.#libc.getsockopt(socket, SOL_SOCKET, SO_ACCEPTCONN, value, length);
    return value[0] !== 0;
  }

  /** Takes a connection from a listener's queue, without waiting; returns its descriptor. */
  accept(listener: number): number {
    this.#addressLength[0] = ADDRESS_BYTES;
    return this.#libc.accept4(
      listener,
      this.#address.fill(0),
      this.#addressLength,
      O_CLOEXEC | O_NONBLOCK,
    );
  }

  /** The peer of the connection that has just been accepted, as from `addressOf`. */
  get acceptedAddress(): Uint8Array {
    return this.#address;
  }

  /** Whether the `accept` that has just failed found an empty queue. */
  get wouldBlock(): boolean {
    return this.#errno[0] === EAGAIN;
  }

  /** Turns off Nagle's algorithm, and turns on probes of an idle peer if they are wanted. */
  tuneTcp(socket: number, isKeptAlive: boolean): void {
    const { setsockopt } = this.#libc;
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, ON, ON.byteLength);
    if (isKeptAlive) {
      setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, ON, ON.byteLength);
    }
  }

  /** Closes a socket that `accept` has returned. */
  close(socket: number): void {
    this.#libc.close(socket);
  }

  /** Creates an epoll set. */
  createSet(): number {
    return this.#libc.epoll_create1(O_CLOEXEC);
  }

  /** Creates a timer, which is readable from its expiry until it is set again. */
  createTimer(): number {
    return this.#libc.timerfd_create(CLOCK_MONOTONIC, O_CLOEXEC);
  }

  /** Sets a timer to expire once, in less than a second; 0 stops it. */
  setTimer(timer: number, afterMs: number): void {
    this.#time[6] = afterMs * 1e6;
    this.#libc.timerfd_settime(timer, 0, this.#time, this.#formerTime);
  }

  /**
   * Changes the events that `set` reports of a descriptor; 0 is none. The kernel also
   * checks the descriptor again, even if the events stay the same.
   */
  watch(set: number, descriptor: number, from: number, to: number): boolean {
    this.#event[0] = to;
    this.#event[DATA_WORD] = descriptor;
    const change = from === 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD;
    const operation = to === 0 ? EPOLL_CTL_DEL : change;
    return this.#libc.epoll_ctl(set, operation, descriptor, this.#event) === 0;
  }

  /** Removes a descriptor from a set; false if it was not there. */
  unwatch(set: number, descriptor: number): boolean {
    return this.watch(set, descriptor, 0, 0);
  }

  /** Adds a descriptor to a set, without events and with the token 0. */
  restore(set: number, descriptor: number): void {
    this.#libc.epoll_ctl(set, EPOLL_CTL_ADD, descriptor, this.#event.fill(0));
  }

  /** Waits for events; returns how many there are for `descriptorAt` and `eventsAt`. */
  wait(set: number, timeoutMs: number): number {
    return this.#libc.epoll_wait(set, this.#events, EVENTS_MAX, timeoutMs);
  }

  descriptorAt(index: number): number {
    return this.#events[index * EVENT_WORDS + DATA_WORD];
  }

  eventsAt(index: number): number {
    return this.#events[index * EVENT_WORDS];
  }

  /** Waits on a thread of the runtime's pool. The events stay for the next `wait`. */
  waitInBackground(set: number, timeoutMs: number): Promise<number> {
    this.#polled[0] = set;
    return this.#libc.poll(this.#polled, 1n, timeoutMs);
  }

  /** Fills at most `bytes` without waiting; returns how many, 0 at the end. */
  receive(descriptor: number, bytes: Uint8Array): number {
    const view = bytes as Uint8Array<ArrayBuffer>;
    return this.#libc.recv(descriptor, view, BigInt(view.length), MSG_DONTWAIT);
  }

  /** Sends at most `count` bytes from `start` on, without waiting; returns how many. */
  send(
    descriptor: number,
    source: Uint8Array,
    start: number,
    count: number,
  ): number {
    let view = this.#short;
    if (start === 0 && count >= 0 && count <= source.length) {
      view = source as Uint8Array<ArrayBuffer>;
    } else if (count >= 0 && count <= SHORT_BYTES) {
      for (let i = 0; i < count; i++) view[i] = source[start + i];
    } else {
      view = source.subarray(start, start + count) as Uint8Array<ArrayBuffer>;
      count = view.length;
    }
    const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
    return this.#libc.send(descriptor, view, BigInt(count), flags);
  }

  /** Whether the `send` that has just failed did so because the peer reads no more. */
  get isPipeBroken(): boolean {
    return this.#errno[0] === EPIPE;
  }

  /** Tells the peer that nothing more will be sent. */
  endOutput(descriptor: number): void {
    this.#libc.shutdown(descriptor, SHUT_WR);
  }

  /** The `struct sockaddr` of one end of a socket, padded with zeros and valid until the next call. */
  addressOf(descriptor: number, end: "local" | "peer"): Uint8Array | undefined {
    const { getsockname, getpeername } = this.#libc;
    const call = end === "local" ? getsockname : getpeername;
    this.#addressLength[0] = ADDRESS_BYTES;
    const status = call(descriptor, this.#address.fill(0), this.#addressLength);
    return status === 0 ? this.#address : undefined;
  }
}
