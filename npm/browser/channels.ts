/**
 * Streams between the tabs and workers of an origin. Bytes go through a `BroadcastChannel`,
 * and each end holds a Web Lock, by which the other learns that it has ended.
 */

import type { Stream } from "../../src/base/interfaces.ts";
import { Queue } from "../../src/base/queue.ts";
import { WIRE_VERSION } from "../sharing/wire.ts";

/** The last messages of an end may arrive after the news of its lock. */
const STRAGGLER_MS = 20;

type Port = Pick<MessagePort, "close"> & {
  postMessage(message: Uint8Array | null): void;
  // deno-lint-ignore no-explicit-any -- Both kinds of port have their own `this`.
  onmessage: ((this: any, event: MessageEvent) => unknown) | null;
};

/** A stream of the messages of a port. `null` is its end. */
export class PortStream implements Stream {
  readonly descriptor = -1;
  readonly remoteAddress = "127.0.0.1:0";
  readonly localAddress = "127.0.0.1:0";
  readonly isUnix = false;
  readonly isLoopback = true;
  /** Aborts when either end has closed it. */
  readonly ended: AbortSignal;
  readonly #port: Port;
  readonly #pieces = new Queue<Uint8Array>();
  readonly #end = new AbortController();
  #taken = 0;
  #wake: () => void = () => {};

  constructor(port: Port) {
    this.ended = this.#end.signal;
    this.#port = port;
    port.onmessage = ({ data }) => {
      if (data === null) return this.close();
      this.#pieces.push(data);
      this.#wake();
    };
  }

  async read(bytes: Uint8Array): Promise<number> {
    while (this.#pieces.isEmpty) {
      if (this.ended.aborted) return 0;
      await new Promise<void>((wake) => this.#wake = wake);
    }
    const whole = this.#pieces.first!;
    const piece = whole.subarray(this.#taken, this.#taken + bytes.length);
    bytes.set(piece);
    this.#taken = (this.#taken + piece.length) % whole.length;
    if (this.#taken === 0) this.#pieces.shift();
    return piece.length;
  }

  write(bytes: Uint8Array): Promise<number> {
    if (this.ended.aborted) return Promise.reject(new Error("Broken pipe"));
    // A view would be sent with all of its buffer.
    this.#port.postMessage(new Uint8Array(bytes));
    return Promise.resolve(bytes.length);
  }

  close(): void {
    if (this.ended.aborted) return;
    this.#port.postMessage(null);
    this.#port.close();
    this.#end.abort();
    this.#wake();
  }
}

/** Takes a lock, and resolves to the function that releases it; undefined if another has it. */
export function tryLock(name: string): Promise<(() => void) | undefined> {
  return new Promise((resolve, reject) => {
    navigator.locks.request(
      name,
      { ifAvailable: true },
      (lock) =>
        lock === null
          ? resolve(undefined)
          : new Promise<void>((release) => resolve(release)),
    ).catch(reject);
  });
}

/** A stream on a channel, which ends when the other end's lock is free. */
function streamUntil(channel: string, lock: string): PortStream {
  const stream = new PortStream(new BroadcastChannel(channel));
  navigator.locks.request(
    lock,
    { mode: "shared", signal: stream.ended },
    () => void setTimeout(() => stream.close(), STRAGGLER_MS),
  ).catch(() => {});
  return stream;
}

const prefixOf = (name: string): string =>
  `aikv-owner ${WIRE_VERSION} ${name} `;

/** Takes the streams of others who open a directory. Resolves to the function that ends that. */
export async function listen(
  name: string,
  take: (stream: Stream) => void,
): Promise<() => void> {
  const address = prefixOf(name) + crypto.randomUUID();
  const channel = new BroadcastChannel(address);
  channel.onmessage = ({ data: theirs }) => {
    const stream = streamUntil(theirs, theirs);
    // Nothing that was sent before now would have arrived.
    stream.write(Uint8Array.of(0));
    take(stream);
  };
  const release = await tryLock(address);
  return () => {
    channel.close();
    release!();
  };
}

/** The address of a directory's owner, if there is one that listens. */
export async function findOwner(name: string): Promise<string | undefined> {
  const { held = [] } = await navigator.locks.query();
  return held.find((lock) =>
    lock.mode === "exclusive" && lock.name!.startsWith(prefixOf(name))
  )?.name;
}

/** Undefined if the owner has ended. */
export async function connect(address: string): Promise<Stream | undefined> {
  const own = `aikv-stream ${crypto.randomUUID()}`;
  const release = await tryLock(own);
  const stream = streamUntil(own, address);
  stream.ended.addEventListener("abort", release!);
  const channel = new BroadcastChannel(address);
  channel.postMessage(own);
  const count = await stream.read(new Uint8Array(1));
  channel.close();
  return count === 0 ? undefined : stream;
}
