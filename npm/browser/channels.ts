/**
 * Streams between the tabs and workers of an origin. Bytes go through a `BroadcastChannel`,
 * and each end holds a Web Lock, by which the other learns that it has ended.
 */

import type { Stream } from "../../src/base/interfaces.ts";
import { Queue } from "../../src/base/queue.ts";
import { PROTOCOL } from "../../src/sharing/transport/wire.ts";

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

/** Has a stream end when the other end's lock is free. */
function endingWith(stream: PortStream, lock: string): PortStream {
  navigator.locks.request(
    lock,
    { mode: "shared", signal: stream.ended },
    () => void setTimeout(() => stream.close(), STRAGGLER_MS),
  ).catch(() => {});
  return stream;
}

/** The addresses of all protocols have this prefix, so that their owners are found. */
const prefixOf = (name: string): string => `aikv-owner 1 ${name} `;
const SUFFIX = ` ${PROTOCOL}`;
const memberLockOf = (name: string): string => `aikv-member ${name}`;

/** Whoever has it may use the files of a directory. */
export const dataLockOf = (name: string): string => `aikv ${name}`;

export function isOfThisProtocol(address: string): boolean {
  return address.endsWith(SUFFIX);
}

/** Counts as a member of a directory's database until the signal aborts. */
export function holdMembership(name: string, signal: AbortSignal): void {
  const untilAborted = (): Promise<unknown> | undefined =>
    signal.aborted
      ? undefined
      : new Promise((release) => signal.addEventListener("abort", release));
  navigator.locks
    .request(memberLockOf(name), { mode: "shared", signal }, untilAborted)
    .catch(() => {});
}

/** Takes the streams of others who open a directory. Resolves to the function that ends that. */
export async function listen(
  name: string,
  take: (stream: Stream) => void,
): Promise<() => void> {
  const address = prefixOf(name) + crypto.randomUUID() + SUFFIX;
  const channel = new BroadcastChannel(address);
  channel.onmessage = ({ data: theirs }) => {
    const stream = endingWith(
      new PortStream(new BroadcastChannel(theirs)),
      theirs,
    );
    stream.write(Uint8Array.of(0));
    take(stream);
  };
  const release = await tryLock(address);
  return () => {
    channel.close();
    release!();
  };
}

/** Who has a directory. `address` is that of an owner that listens. */
export async function survey(name: string): Promise<{
  address: string | undefined;
  isLocked: boolean;
  hasMembers: boolean;
}> {
  const { held = [] } = await navigator.locks.query();
  const has = (wanted: string): boolean =>
    held.some((one) => one.name === wanted);
  return {
    address: held.find((lock) =>
      lock.mode === "exclusive" && lock.name!.startsWith(prefixOf(name))
    )?.name,
    isLocked: has(dataLockOf(name)),
    hasMembers: has(memberLockOf(name)),
  };
}

/** Nothing that is sent before the owner's first byte would arrive, so writes wait for that. */
class CallingStream extends PortStream {
  readonly #answered = super.read(new Uint8Array(1));

  override async read(bytes: Uint8Array): Promise<number> {
    await this.#answered;
    return await super.read(bytes);
  }

  override async write(bytes: Uint8Array): Promise<number> {
    await this.#answered;
    return await super.write(bytes);
  }
}

/** A stream to an owner, which ends when the signal aborts. */
export async function connect(
  address: string,
  signal: AbortSignal,
): Promise<Stream> {
  const own = `aikv-stream ${crypto.randomUUID()}`;
  const release = await tryLock(own);
  const stream = endingWith(
    new CallingStream(new BroadcastChannel(own)),
    address,
  );
  const channel = new BroadcastChannel(address);
  channel.postMessage(own);
  channel.close();
  stream.ended.addEventListener("abort", release!);
  signal.addEventListener("abort", () => stream.close(), {
    signal: stream.ended,
  });
  if (signal.aborted) stream.close();
  return stream;
}
