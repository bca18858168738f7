/**
 * The calls of libc that the reactor uses. None of them opens a path, connects or
 * listens, and the kernel reads or writes only within the views that it is given.
 */

/** The most events that one wait reports. */
export const EVENTS_MAX = 1024;
/** `struct epoll_event` in 32-bit words: it is packed on x86-64, and aligned elsewhere. */
const EVENT_WORDS = Deno.build.arch === "x86_64" ? 3 : 4;
const DATA_WORD = EVENT_WORDS - 2;
export const O_CLOEXEC = 0x80000;
export const O_NONBLOCK = 0x800;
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
/** `READ_BYTES_MAX`, which this module may not import: it runs with the FFI permission. */
const INPUT_BYTES = 64 * 1024;
const TRANSFER_BYTES_MAX = 2 ** 30 - 1;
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
/** The same for a buffer of this module. The runtime passes a pointer without a call into V8. */
const OWN_TRANSFER = {
  parameters: ["i32", "pointer", "usize", "i32"],
  result: "i32",
} as const;
const NAME = {
  parameters: ["i32", "pointer", "pointer"],
  result: "i32",
} as const;

export const SOCKET_SYMBOLS = {
  epoll_create1: { parameters: ["i32"], result: "i32" },
  epoll_ctl: { parameters: ["i32", "i32", "i32", "buffer"], result: "i32" },
  epoll_wait: { parameters: ["i32", "pointer", "i32", "i32"], result: "i32" },
  poll: {
    parameters: ["buffer", "usize", "i32"],
    result: "i32",
    nonblocking: true,
  },
  timerfd_create: { parameters: ["i32", "i32"], result: "i32" },
  timerfd_settime: {
    parameters: ["i32", "i32", "pointer", "pointer"],
    result: "i32",
  },
  accept4: { parameters: ["i32", "pointer", "pointer", "i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  recv: TRANSFER,
  send: TRANSFER,
  recvOwn: { ...OWN_TRANSFER, name: "recv" },
  sendOwn: { ...OWN_TRANSFER, name: "send" },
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

/** A `size_t` that is at most `count`. V8 converts only a 32-bit number without a call. */
export function sizeOf(count: number): bigint {
  return BigInt(Math.min(count, TRANSFER_BYTES_MAX) | 0);
}

/** Needs the FFI permission. The view must outlive the pointer. */
export function pointerTo(view: ArrayBufferView): Deno.PointerValue {
  return Deno.UnsafePointer.of(view as Uint8Array<ArrayBuffer>);
}

/** One thread's socket calls. Failures are -1 or false. */
export class SocketCalls {
  /** The calls of `wait`, `receive` and `send`. */
  callCount = 0;
  /** The clock of `setTimer`. */
  readonly monotonicMs: () => number;
  /** The buffer for reads whose reader offers no other. */
  readonly input: Uint8Array = new Uint8Array(INPUT_BYTES);
  /** A `struct sockaddr` and a zero each, from the last `accept` or `read…Address`. */
  readonly localAddress: Uint8Array = new Uint8Array(ADDRESS_BYTES + 1);
  readonly peerAddress: Uint8Array = new Uint8Array(ADDRESS_BYTES + 1);
  readonly #libc: Symbols;
  readonly #events = new Int32Array(EVENTS_MAX * EVENT_WORDS);
  readonly #event = new Int32Array(EVENT_WORDS);
  /** The little-endian `struct pollfd` of a background wait. */
  readonly #polled = Int32Array.of(-1, POLLIN);
  readonly #addressLength = new Uint32Array(1);
  readonly #short = new Uint8Array(SHORT_BYTES);
  /** A little-endian `struct itimerspec`. */
  readonly #time = new Uint32Array(8);
  readonly #inputAt = pointerTo(this.input);
  readonly #localAt = pointerTo(this.localAddress);
  readonly #peerAt = pointerTo(this.peerAddress);
  readonly #eventsAt = pointerTo(this.#events);
  readonly #addressLengthAt = pointerTo(this.#addressLength);
  readonly #shortAt = pointerTo(this.#short);
  readonly #timeAt = pointerTo(this.#time);
  readonly #errno: Int32Array;

  /** Needs the FFI permission, for its pointers and a view of this thread's `errno`. */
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
    const socket = this.#libc.accept4(
      listener,
      this.#peerAt,
      this.#addressLengthAt,
      O_CLOEXEC | O_NONBLOCK,
    );
    this.#endAddress(this.peerAddress);
    return socket;
  }

  #endAddress(address: Uint8Array): void {
    address[this.#addressLength[0]] = 0;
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
    this.#libc.timerfd_settime(timer, 0, this.#timeAt, null);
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
    this.callCount++;
    return this.#libc.epoll_wait(set, this.#eventsAt, EVENTS_MAX, timeoutMs);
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
    const count = sizeOf(view.length);
    this.callCount++;
    return bytes === this.input
      ? this.#libc.recvOwn(descriptor, this.#inputAt, count, MSG_DONTWAIT)
      : this.#libc.recv(descriptor, view, count, MSG_DONTWAIT);
  }

  /** Sends at most `count` bytes from `start` on, without waiting; returns how many. */
  send(
    descriptor: number,
    source: Uint8Array,
    start: number,
    count: number,
  ): number {
    const flags = MSG_DONTWAIT | MSG_NOSIGNAL;
    this.callCount++;
    if (count >= 0 && count <= SHORT_BYTES) {
      const short = this.#short;
      for (let i = 0; i < count; i++) short[i] = source[start + i];
      const at = this.#shortAt;
      return this.#libc.sendOwn(descriptor, at, sizeOf(count), flags);
    }
    let view = source as Uint8Array<ArrayBuffer>;
    if (start !== 0 || !(count >= 0 && count <= source.length)) {
      view = view.subarray(start, start + count);
      count = view.length;
    }
    return this.#libc.send(descriptor, view, sizeOf(count), flags);
  }

  /** Whether the `send` that has just failed did so because the peer reads no more. */
  get isPipeBroken(): boolean {
    return this.#errno[0] === EPIPE;
  }

  /** Tells the peer that nothing more will be sent. */
  endOutput(descriptor: number): void {
    this.#libc.shutdown(descriptor, SHUT_WR);
  }

  /** Sets `localAddress` to that of a socket. */
  readLocalAddress(socket: number): boolean {
    this.#addressLength[0] = ADDRESS_BYTES;
    const length = this.#addressLengthAt;
    const status = this.#libc.getsockname(socket, this.#localAt, length);
    this.#endAddress(this.localAddress);
    return status === 0;
  }

  /** The same for `peerAddress`. A call site that both shared would take V8's slow path. */
  readPeerAddress(socket: number): boolean {
    this.#addressLength[0] = ADDRESS_BYTES;
    const length = this.#addressLengthAt;
    const status = this.#libc.getpeername(socket, this.#peerAt, length);
    this.#endAddress(this.peerAddress);
    return status === 0;
  }
}
